using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.NodeAgent.Coordination.AntiEntropy;

/// <summary>
/// Carries a consistency check across a change of leader. The leader announces its open check to the replicas, and the next leader
/// repeats it. That leader may have missed the announcement, so followers remind it. A late or lost message costs one extra check.
/// </summary>
internal sealed class CheckSuccession(GroupId group)
{
    private const string Reason = "The shard's leader changed during the check. The next leader repeats it";
    private const int ReminderMs = 3000;

    /// <summary>A leader of an older version ignores reminders.</summary>
    private const int MaxReminders = 1000;

    private long remindAt;
    private int reminders;

    /// <summary>The requester of the open check, as last announced by or to this replica. Null if there is none.</summary>
    public string? OpenFor { get; private set; }

    /// <summary>The report of a check that this node could not finish. Null once a leader has finished it.</summary>
    public CheckReport? Interrupted { get; private set; }

    /// <summary>Records another node's announcement.</summary>
    public void OnAnnounced(string? by, long nowMs)
    {
        (OpenFor, remindAt, reminders) = (by, nowMs + ReminderMs, 0);
        if (by is null)
        {
            Interrupted = null;
        }
    }

    /// <summary>Records the leader's own state. Returns the announcement to send, or null if nothing changed.</summary>
    public OpenCheck? OnLeading(string? by)
    {
        Interrupted = null;
        if (by == OpenFor)
        {
            return null;
        }

        OpenFor = by;
        return new OpenCheck(group, by);
    }

    /// <summary>Records that this node's term ended with an open check.</summary>
    public void OnDeposed(string by, long nowMs, long unixMs)
    {
        OnAnnounced(by, nowMs);
        Interrupted = new CheckReport(0, unixMs, unixMs, by, CheckOutcome.Incomplete, Reason, [], [], 0, 0, 0, 0, 0, 0, []);
    }

    /// <summary>Returns the reminder that a follower owes its leader, or null.</summary>
    public OpenCheck? OnFollowing(long nowMs)
    {
        if (OpenFor is null || nowMs < remindAt || reminders == MaxReminders)
        {
            return null;
        }

        remindAt = nowMs + ReminderMs;
        reminders++;
        return new OpenCheck(group, OpenFor);
    }
}
