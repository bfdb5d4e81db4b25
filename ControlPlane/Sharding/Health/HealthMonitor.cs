using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Health.Core;

namespace ShardConsole.ControlPlane.Sharding.Health;

/// <summary>Publishes the cluster's health and logs each change. It needs no database, so it works while the disk is full.</summary>
internal sealed partial class HealthMonitor(
    IFleet fleet, ClientHistory clients, FleetOptions options, TimeProvider time, ILogger<HealthMonitor> log,
    Punctuality? punctuality = null, DataFolder? folder = null) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    // A Valkey or Redis Cluster was up before it was first watched.
    private readonly HealthHistory history = new(isNew: folder is { ClusterId: "" } && !fleet.Capabilities.HasPrimaries);
    private readonly DateTimeOffset createdAt = time.GetUtcNow();
    private long? started;
    private volatile ClusterHealth current = ClusterHealth.Unknown;
    private volatile bool isSettled;
    private volatile IReadOnlyList<Condition> conditions = [];

    /// <summary>Raised when the status or its reason has changed. Handlers must not block.</summary>
    public event Action? Changed;

    public ClusterHealth Current => current;

    /// <summary>Those of the latest check, without the delay of the status.</summary>
    public IReadOnlyList<Condition> Conditions => conditions;

    /// <summary>Says when the control plane itself is the cause of a silence.</summary>
    public IReadOnlyList<FleetAlert> Alerts => punctuality?.HasExcused != true ? [] :
    [
        new("The control plane is running late", "It was short of CPU or paused, so it missed the servers' replies, and its figures may be "
            + "old. That says nothing about the servers. Give it more CPU."),
    ];

    /// <summary>The health to notify others of; null while the cluster may still be starting.</summary>
    public ClusterHealth? Settled => isSettled ? current : null;

    /// <summary>When the startup grace ends, in real time; null once it has.</summary>
    public DateTimeOffset? GraceEndsAt => isSettled ? null : createdAt + history.GraceEnd;

    /// <summary>Checks the fleet once. One caller at a time.</summary>
    public void Check()
    {
        var (state, before) = (fleet.State, current);
        var isResponding = time.GetUtcNow() - state.AnsweredAt <= TimeSpan.FromSeconds(options.AliveSeconds)
            || (!before.IsTotalOutage && before.IsKnown && punctuality?.Excuses() == true);
        var seen = HealthCheck.Of(state, fleet.Capabilities, isResponding, StallsOf(state));
        var notifies = history.Observe(seen, time.GetElapsedTime(started ??= time.GetTimestamp()));
        conditions = seen.Conditions;
        current = history.Current;
        isSettled = history.IsSettled;
        if (notifies)
        {
            StatusChanged(log, Show.Word(seen.Status), seen.Status == ClusterStatus.Ok ? ClusterHealth.Recovered : seen.Reason);
        }

        if (current.Reason != before.Reason)
        {
            Changed?.Invoke();
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private List<Condition> StallsOf(FleetState state)
    {
        var waits = clients.Waits();
        var found = state.Nodes.Where(node => waits.Contains(node.Id))
            .Select(node => StallConditions.Of(node, state, waits[node.Id], clients.Of(node.Id), time.GetUtcNow()));
        return [.. found.OfType<Condition>()];
    }

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            Check();
        }
    }

    // The recovery is a warning too: a log that keeps only warnings must show where an outage ended.
    [LoggerMessage(Level = LogLevel.Warning, Message = "Cluster status is {Status}. {Reason}")]
    private static partial void StatusChanged(ILogger logger, string status, string reason);
}
