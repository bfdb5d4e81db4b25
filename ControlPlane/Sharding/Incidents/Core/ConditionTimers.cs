using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>How long one condition has held. Moments are model time, and durations are real time.</summary>
internal sealed class ConditionTimer(Condition condition, DateTimeOffset since)
{
    /// <summary>Longer than two polls, so that a figure near its limit does not make an item blink.</summary>
    private static readonly TimeSpan Flicker = TimeSpan.FromSeconds(15);

    /// <summary>As last seen.</summary>
    public Condition Condition { get; set; } = condition;

    public DateTimeOffset Since { get; set; } = since;

    /// <summary>Its latest absence; null if it has held throughout.</summary>
    public TimelineGap? Absence { get; set; }

    /// <summary>When it last became an outage; null once the keys have been served for the rule's clearing time.</summary>
    public DateTimeOffset? OutageSince { get; set; }

    /// <summary>The time since it was last an outage.</summary>
    public TimeSpan Served { get; set; }

    public bool IsOutage => Gone == TimeSpan.Zero && Condition.Impact == Impact.Outage;

    public DateTimeOffset SeenAt { get; set; } = since;

    public TimeSpan Held { get; set; }

    public TimeSpan Gone { get; set; }

    public int Returns { get; set; }

    public bool HasLasted { get; set; }

    /// <summary>It was stored before a restart, and has not been seen since.</summary>
    public bool IsResumed { get; set; }

    /// <summary>It holds, or is expected back.</summary>
    public bool IsPresent => !IsResumed && Gone < (Returns > 1 ? Condition.Rule.Clear : Flicker);
}

/// <summary>
/// Decides which conditions have lasted. The time held drains slowly while a condition is gone, so one that keeps returning lasts too.
/// Not thread-safe.
/// </summary>
internal sealed class ConditionTimers
{
    /// <summary>Each return adds the rule's clearing time once more, up to this often.</summary>
    private const int MaxExtensions = 4;

    /// <summary>Load is noisy, so a shorter dip is no absence.</summary>
    private static readonly TimeSpan LoadDip = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, ConditionTimer> timers = [];

    public IEnumerable<ConditionTimer> Lasting => timers.Values.Where(timer => timer.HasLasted);

    public IEnumerable<ConditionTimer> Holding => timers.Values.Where(timer => timer is { IsResumed: false, Gone.Ticks: 0 });

    public ConditionTimer? Find(string key) => timers.GetValueOrDefault(key);

    /// <summary>Continues a stored condition after a restart.</summary>
    public void Resume(IncidentCondition stored, CauseGroup group, DateTimeOffset now)
    {
        var condition = ConditionTable.Of(stored.Kind).On(stored.Subject, stored.Title, stored.Evidence);
        timers[stored.Key] = new ConditionTimer(condition with { Key = stored.Key, Cause = stored.Cause, Group = group }, stored.Since)
        {
            HasLasted = true,
            IsResumed = true,
            SeenAt = now,
            Returns = stored.Returns,
            OutageSince = stored.Severity == IncidentSeverity.Critical ? stored.JoinedAt : null,
        };
    }

    /// <summary>Returns the lasting conditions that have ended.</summary>
    public List<ConditionTimer> Advance(Observation seen)
    {
        var holding = seen.Conditions.DistinctBy(c => c.Key).ToDictionary(c => c.Key);
        foreach (var (key, condition) in holding)
        {
            if (!timers.TryAdd(key, new ConditionTimer(condition, seen.Now)))
            {
                Hold(timers[key], condition, seen);
            }
        }

        var ended = new List<ConditionTimer>();
        foreach (var (key, timer) in timers.ToList())
        {
            if (!holding.ContainsKey(key) && seen.IsUnknown(timer.Condition))
            {
                continue;
            }

            if (!holding.ContainsKey(key) && Fade(timer, seen.Elapsed))
            {
                timers.Remove(key);
                ended.Add(timer);
            }

            FollowOutage(timer, seen);
        }

        MarkLasting();
        return ended.FindAll(timer => timer.HasLasted);
    }

    private static void Hold(ConditionTimer timer, Condition condition, Observation seen)
    {
        // After a restart, the first polls may not show a condition that has held throughout.
        if (!timer.IsResumed && timer.Gone > (condition.Group == CauseGroup.Availability ? TimeSpan.Zero : LoadDip))
        {
            timer.Returns++;
            timer.Absence = new TimelineGap(timer.SeenAt, seen.Now);
        }

        // The time as a replica's fault says nothing about an outage.
        timer.Held = condition.Severity > timer.Condition.Severity ? TimeSpan.Zero : timer.Held + seen.Elapsed;
        (timer.Condition, timer.SeenAt, timer.Gone, timer.IsResumed) = (condition, seen.Now, TimeSpan.Zero, false);
    }

    private static void FollowOutage(ConditionTimer timer, Observation seen)
    {
        if (timer.IsOutage)
        {
            (timer.OutageSince, timer.Served) = (timer.OutageSince ?? seen.Now, TimeSpan.Zero);
            return;
        }

        timer.Served += seen.Elapsed;
        if (timer.Served >= timer.Condition.Rule.Clear)
        {
            timer.OutageSince = null;
        }
    }

    /// <summary>Returns true if the condition is over.</summary>
    private static bool Fade(ConditionTimer timer, TimeSpan elapsed)
    {
        timer.Gone += elapsed;
        if (timer.HasLasted)
        {
            return timer.Gone >= timer.Condition.Rule.Clear * (1 + Math.Min(timer.Returns, MaxExtensions));
        }

        // A server that is down for a tenth of the time is in trouble. Short peaks of load are normal up to a third of it.
        timer.Held -= elapsed / (timer.Condition.Group == CauseGroup.Availability ? 10 : 2);
        return timer.Held <= TimeSpan.Zero;
    }

    // Servers reach a limit seconds apart. Those that are halfway go with the first, so that one message names them all.
    private void MarkLasting()
    {
        var waiting = timers.Values.Where(timer => !timer.HasLasted && timer.Gone == TimeSpan.Zero).ToList();
        var due = waiting.Where(timer => timer.Held >= timer.Condition.Hold).Select(timer => timer.Condition.Rule.Kind).ToHashSet();
        var lasting = Lasting.Select(timer => timer.Condition.Rule).ToHashSet();
        foreach (var timer in waiting)
        {
            // Load that has lasted on one server and then wanders has served its hold time. A second would give a false all-clear.
            var goesOn = timer.Condition is { Subject: "", Group: CauseGroup.Load, Instance: "" } && lasting.Contains(timer.Condition.Rule);
            timer.HasLasted = goesOn || (due.Contains(timer.Condition.Rule.Kind) && timer.Held >= timer.Condition.Hold / 2);
        }
    }
}
