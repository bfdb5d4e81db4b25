using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>Debounces the status, so that an election or one late report raises no alarm. Not thread-safe.</summary>
/// <param name="isNew">The cluster has never been up, so its nodes may still have to bootstrap it.</param>
internal sealed class HealthHistory(bool isNew = false)
{
    /// <summary>How long the status must differ from the published one before it is published.</summary>
    public static readonly TimeSpan Hold = TimeSpan.FromSeconds(2);

    /// <summary>How long after the control plane's start the nodes may still be starting or undiscovered.</summary>
    public static readonly TimeSpan StartupGrace = TimeSpan.FromSeconds(30);

    /// <summary>The same for a new cluster, as long as it is down.</summary>
    public static readonly TimeSpan FirstStartGrace = TimeSpan.FromMinutes(5);

    private TimeSpan? differsSince;
    private int notifiedNodesDown;

    public ClusterHealth Current { get; private set; } = ClusterHealth.Unknown;

    /// <summary>The time since the start at which the grace ends.</summary>
    public TimeSpan GraceEnd { get; private set; } = isNew ? FirstStartGrace : StartupGrace;

    /// <summary>False until the cluster was ok once or the startup grace has ended. Until then nobody is notified.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Takes an observation. Returns true if operators should be notified of <see cref="Current"/>.</summary>
    /// <param name="now">Time since the control plane started.</param>
    public bool Observe(ClusterHealth seen, TimeSpan now)
    {
        if (!IsSettled)
        {
            GraceEnd = seen.Status != ClusterStatus.Down && now + StartupGrace < GraceEnd ? now + StartupGrace : GraceEnd;
            (Current, IsSettled) = (seen, seen.Status == ClusterStatus.Ok || now >= GraceEnd);
            notifiedNodesDown = seen.NodesDown;
            return IsSettled && seen.Status != ClusterStatus.Ok;
        }

        var differs = seen.Status != Current.Status;
        differsSince = differs ? differsSince ?? now : null;
        if (now - differsSince < Hold)
        {
            return false;
        }

        (Current, differsSince) = (seen, null);

        // Shards lose their leaders some seconds before the nodes count as down, so the first notice may not name those.
        if (!differs && seen.NodesDown <= notifiedNodesDown)
        {
            return false;
        }

        notifiedNodesDown = seen.NodesDown;
        return true;
    }
}
