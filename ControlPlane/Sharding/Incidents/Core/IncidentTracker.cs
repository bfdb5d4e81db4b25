using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Groups lasting conditions into incidents, and follows those to their end. Not thread-safe.</summary>
internal sealed class IncidentTracker
{
    /// <summary>A condition that returns within this real time reopens its incident.</summary>
    public static readonly TimeSpan Recent = TimeSpan.FromHours(1);

    private const int MaxEndedConditions = 200;

    /// <summary>An incident that has reopened twice stays open for this long after its conditions have ended.</summary>
    private static readonly TimeSpan Probation = TimeSpan.FromMinutes(30);

    private readonly ConditionTimers timers = new();
    private readonly SortedDictionary<long, Incident> incidents = [];
    private long lastId;

    /// <param name="stored">The open and the recent incidents.</param>
    public IncidentTracker(IEnumerable<Incident> stored, long lastId, DateTimeOffset now)
    {
        this.lastId = lastId;
        foreach (var incident in stored)
        {
            incidents[incident.Id] = incident;
            foreach (var condition in incident.Active)
            {
                timers.Resume(condition, incident.Group, now);
            }
        }
    }

    /// <summary>The open and the recent ones. An incident that has not changed stays the same instance.</summary>
    public IEnumerable<Incident> Incidents => incidents.Values;

    public IEnumerable<Incident> Open => Incidents.Where(incident => incident.ResolvedAt is null);

    public void Observe(Observation seen)
    {
        var ended = timers.Advance(seen).ToDictionary(timer => timer.Condition.Key, timer => timer.SeenAt);

        Open.ToList().ForEach(incident => DetachNewOutages(incident, seen));

        // An acknowledged loss may still be reported, and must not open again.
        var known = Incidents.SelectMany(i => i.AcknowledgedBy is null ? i.Active : i.Conditions).Select(c => c.Key).ToHashSet();

        // The table lists causes before their effects, which then find them.
        var opening = timers.Lasting.Where(t => t.Condition.Rule.OpensIncident).OrderBy(t => ConditionTable.RankOf(t.Condition.Rule.Kind));
        foreach (var timer in opening)
        {
            if (!known.Contains(timer.Condition.Key) && timer.Gone == TimeSpan.Zero)
            {
                Admit(timer, seen);
            }
        }

        foreach (var incident in Incidents.ToList())
        {
            if (incident.ResolvedAt is not { } resolved)
            {
                incidents[incident.Id] = MaybeResolve(new Announcements(timers, seen).Decide(Refresh(incident, ended, seen)), seen);
            }
            else if (seen.Age(resolved) > Recent)
            {
                incidents.Remove(incident.Id);
            }
        }
    }

    /// <summary>The real time for which each condition has held without a break, by its key.</summary>
    public Dictionary<string, TimeSpan> Durations(Observation seen) =>
        timers.Holding.ToDictionary(timer => timer.Condition.Key, timer => seen.Age(timer.Absence?.To ?? timer.Since));

    public void Replace(Incident incident) => incidents[incident.Id] = incident;

    /// <summary>One item for each incident that needs a person now, and the notices. Waiting plans are listed elsewhere.</summary>
    public List<NeedsYou> ActionItems(Observation seen) =>
    [
        .. Open.OrderByDescending(incident => incident.Severity).Select(ItemOf).OfType<NeedsYou>(),
        .. timers.Lasting.Where(timer => timer.IsPresent).Select(timer => timer.Condition)
            .Where(condition => condition.Rule.Consequence == Consequence.Notice && !seen.IsSilenced(condition))
            .GroupBy(condition => (condition.Rule.Kind, condition.Instance), (_, same) => ItemOf([.. same])),
    ];

    /// <summary>The conditions of the open incidents, and the lasting ones that open none. Silenced ones are left out.</summary>
    public List<LastingCondition> Lasting(Observation seen) =>
    [
        .. Open.SelectMany(incident => incident.Active).Where(condition => !condition.Silenced).Select(AsLasting),
        .. timers.Lasting.Select(timer => timer.Condition).Where(c => !c.Rule.OpensIncident && !seen.IsSilenced(c))
            .Select(c => new LastingCondition(c.Rule.Kind, c.Subject, c.Instance, c.Impact, Severity: null)),
    ];

    private static NeedsYou ItemOf(List<Condition> conditions) => conditions[0].ToItem() with
    {
        Title = IncidentText.Title(conditions[0].Title, conditions[0].Subject, conditions.Select(condition => condition.Subject)),
    };

    private static IncidentCondition Snapshot(ConditionTimer timer, DateTimeOffset now)
    {
        var c = timer.Condition;
        return new IncidentCondition(c.Key, c.Rule.Kind, c.Subject, c.Severity, c.Title, c.Evidence, c.Cause, timer.Since)
        {
            JoinedAt = now,
            UsualShare = c.UsualShare,
            Outage = c.Impact == Impact.Outage,
            IsLocal = c.IsLocal,
        };
    }

    private static Incident MaybeResolve(Incident incident, Observation seen)
    {
        if (incident.Active.Any())
        {
            return incident;
        }

        var end = incident.Conditions.Max(condition => condition.EndedAt!.Value);
        return incident.Reopenings > 1 && seen.Age(end) < Probation ? incident : incident with { ResolvedAt = end };
    }

    private LastingCondition AsLasting(IncidentCondition stored)
    {
        var current = timers.Find(stored.Key)?.Condition;
        return new LastingCondition(stored.Kind, stored.Subject, current?.Instance ?? "", current?.Impact ?? Impact.None, stored.Severity);
    }

    private NeedsYou? ItemOf(Incident incident)
    {
        if (incident.NeedsAcknowledgement)
        {
            return new NeedsYou("data-loss", incident.Title, incident.Detail, Urls.Incident(incident.Id), "View incident", null)
            {
                Incident = incident.Id,
            };
        }

        var present = incident.Current.Where(c => c is { EndedAt: null, Silenced: false } && c.Kind != ConditionTable.PlanWaiting.Kind)
            .Select(c => timers.Find(c.Key)).OfType<ConditionTimer>().Where(timer => timer.IsPresent).Select(t => t.Condition).ToList();
        if (present.Count == 0)
        {
            return null;
        }

        var item = ItemOf(present);
        var others = present[0].Key == incident.Lead.Key ? IncidentText.Others(incident, incident.Lead) : "";
        return item with { Incident = incident.Id, Detail = IncidentText.Join(item.Detail, others, IncidentText.Recurrence(incident)) };
    }

    // A server that had recovered, and then takes part in an outage, begins another story.
    private void DetachNewOutages(Incident incident, Observation seen)
    {
        foreach (var stored in incident.Active.Where(_ => incident.Severity < IncidentSeverity.Critical).ToList())
        {
            if (timers.Find(stored.Key) is { IsOutage: true, Absence: { } gap } timer && seen.Age(gap.To) <= ConditionRule.OutageHold)
            {
                (timer.Since, timer.Returns, timer.Absence) = (gap.To, 0, null);
                var conditions = incidents[incident.Id].Conditions.Select(c => c == stored ? c with { EndedAt = gap.From } : c);
                incidents[incident.Id] = incident with { Conditions = [.. conditions] };
            }
        }
    }

    private void Admit(ConditionTimer timer, Observation seen)
    {
        var joining = Snapshot(timer, seen.Now);
        if (new IncidentMatcher(timer, timers, seen).Find(Incidents) is not { } incident)
        {
            lastId++;
            incidents[lastId] = new Incident(lastId, timer.Condition.Group, seen.Now, [joining]) { Severity = joining.Severity };
            return;
        }

        if (incident.Conditions.FirstOrDefault(condition => condition.Key == joining.Key) is { } earlier)
        {
            timer.Returns += earlier.Returns + 1;
            joining = joining with { Since = earlier.Since };
        }

        if (incident.ResolvedAt is not null)
        {
            incident = incident with { ResolvedAt = null, AnnouncedAt = null, Severity = default, Reopenings = incident.Reopenings + 1 };
        }

        var past = incident.Conditions.Where(c => c.EndedAt is not null && c.Key != joining.Key).TakeLast(MaxEndedConditions);

        // Losses never end by themselves, so only the first and the latest are kept.
        var later = incident.Active.Skip(1).TakeLast(incident.NeedsAcknowledgement ? MaxEndedConditions : int.MaxValue);
        incidents[incident.Id] = incident with { Conditions = [.. past, .. incident.Active.Take(1), .. later, joining] };
    }

    private Incident Refresh(Incident incident, Dictionary<string, DateTimeOffset> ended, Observation seen)
    {
        if (incident.NeedsAcknowledgement)
        {
            return incident;
        }

        var conditions = incident.Conditions.Select(c => c.EndedAt is null ? Refresh(c, ended, seen) : c).ToList();
        var severity = conditions.Where(c => c.EndedAt is null).Select(c => c.Severity).Append(incident.Severity).Max();
        var isSame = severity == incident.Severity && conditions.SequenceEqual(incident.Conditions);
        return isSame ? incident : incident with { Conditions = conditions, Severity = severity };
    }

    private IncidentCondition Refresh(IncidentCondition condition, Dictionary<string, DateTimeOffset> ended, Observation seen)
    {
        if (timers.Find(condition.Key) is not { } timer)
        {
            return condition with { EndedAt = ended.GetValueOrDefault(condition.Key, seen.Now) };
        }

        var isNewOutage = timer is { IsOutage: true, OutageSince: { } began } && began > condition.JoinedAt
            && seen.Age(began) >= ConditionRule.OutageHold;
        if (timer.Condition.Severity > condition.Severity || isNewOutage)
        {
            condition = Snapshot(timer, seen.Now) with { Since = condition.Since };
        }

        // A single stall may turn out to be the first of many, whose cause is clearer. A waiting plan may be replaced.
        if (timer.Condition is { IsPast: false } now && now.Title != condition.Title
            && (now.Rule == ConditionTable.Stalls || now.Rule == ConditionTable.PlanWaiting))
        {
            condition = condition with { Title = now.Title, Evidence = now.Evidence, Cause = now.Cause };
        }

        // What went away during a silence is not announced when the silence ends.
        var isSilenced = seen.IsSilenced(timer.Condition) || (condition.Silenced && (timer.Gone > TimeSpan.Zero || timer.Condition.IsPast));
        var cause = condition.Cause.Length > 0 ? condition.Cause : timer.Condition.Cause;
        return condition with
        {
            Returns = timer.Returns,
            Silenced = isSilenced,
            Cause = cause,
            Progress = timer.Condition.Progress,
            GoneAt = GoneAtOf(condition, timer),
        };
    }

    // After a restart, the first polls may miss a condition that still holds. Plans are stored, so their absence is certain.
    private static DateTimeOffset? GoneAtOf(IncidentCondition stored, ConditionTimer timer)
    {
        if (timer.IsResumed && stored.GoneAt is not null)
        {
            return stored.GoneAt;
        }

        var isKnown = !timer.IsResumed || timer.Condition.Rule == ConditionTable.PlanWaiting;
        return isKnown && timer.Gone >= ConditionRule.OutageHold ? timer.SeenAt : null;
    }
}
