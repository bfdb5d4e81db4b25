using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Decides when an incident is announced: when it opens, becomes more severe, reaches another server, or returns.</summary>
internal sealed class Announcements(ConditionTimers timers, Observation seen)
{
    /// <summary>News of the same severity is collected for this long after the first announcement, and after later ones.</summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1), LaterPause = TimeSpan.FromMinutes(4);

    /// <summary>The same for conditions that are known to keep returning.</summary>
    private static readonly TimeSpan FlappingPause = TimeSpan.FromMinutes(30);

    /// <summary>Returns the incident with its next revision if an announcement is due.</summary>
    public Incident Decide(Incident incident)
    {
        var pending = incident.Active.Where(c => c is { Announced: false, Silenced: false, GoneAt: null }).ToHashSet();
        if (pending.Count == 0)
        {
            return incident;
        }

        var conditions = incident.Conditions.Select(c => pending.Contains(c) ? c with { Announced = true } : c);
        var covered = incident with { Conditions = [.. conditions] };
        var news = pending.Where(condition => IsNews(condition, incident)).ToList();
        if (news.Count == 0)
        {
            return covered;
        }

        if (incident.AnnouncedAt is { } last && seen.Age(last) < news.Min(condition => PauseFor(condition, incident)))
        {
            return incident;
        }

        return covered with
        {
            Revision = incident.Revision + 1,
            AnnouncedAt = seen.Now,
            AnnouncedSeverity = incident.Lead.Severity,
            AnnouncedKey = news.MinBy(c => (!c.Outage, -(int)c.Severity, ConditionTable.RankOf(c.Kind)))!.Key,
        };
    }

    private bool IsNews(IncidentCondition condition, Incident incident)
    {
        var rule = ConditionTable.Of(condition.Kind);
        if (rule == ConditionTable.PlanWaiting || rule.Group == CauseGroup.Other || IsUrgent(condition, incident))
        {
            return true;
        }

        // An announced outage explains it.
        if (condition.Outage)
        {
            return false;
        }

        // It is expected to reach other servers.
        static bool IsWandering(IncidentCondition told) => told.Subject.Length == 0 && told.Kind == ConditionTable.Saturated.Kind;

        // A failure covers only its effects, which the table lists after it.
        bool Explains(IncidentCondition told) => incident.Group != CauseGroup.Availability
            || ConditionTable.RankOf(told.Kind) <= ConditionTable.RankOf(condition.Kind);
        return !incident.Active.Any(told => told.Announced && told.Severity >= condition.Severity && Explains(told)
            && (told.Subject == condition.Subject || condition.Subject.Length == 0 || IsWandering(told)));
    }

    // An outage or a loss that no announced one explains.
    private bool IsUrgent(IncidentCondition condition, Incident incident)
    {
        if (incident.NeedsAcknowledgement)
        {
            return !incident.Active.Any(told => told.Announced && told.Subject == condition.Subject);
        }

        return condition.Outage && !incident.Active.Any(told => told is { Announced: true, Outage: true } && Covers(told, condition));
    }

    private bool Covers(IncidentCondition told, IncidentCondition outage)
    {
        // An outage that a failover has ended covers no later one, although its server is still down.
        if (!(timers.Find(told.Key)?.OutageSince <= told.JoinedAt))
        {
            return false;
        }

        if (outage.Kind == ConditionTable.ShardsUnavailable.Kind)
        {
            return true;
        }

        // Every server reports these, and the first report is news: the outage has spread.
        var isOfCluster = outage.Subject.Length == 0
            || outage.Kind == ConditionTable.ClusterFail.Kind || outage.Kind == ConditionTable.SlotsUnowned.Kind;
        return isOfCluster ? told.Kind == outage.Kind : told.Subject == outage.Subject;
    }

    private TimeSpan PauseFor(IncidentCondition condition, Incident incident)
    {
        if (condition.Severity > incident.AnnouncedSeverity || IsUrgent(condition, incident))
        {
            return TimeSpan.Zero;
        }

        if (condition.Returns > 1 && condition.Since < incident.AnnouncedAt)
        {
            return FlappingPause;
        }

        return incident.Revision == 1 ? FirstPause : LaterPause;
    }
}
