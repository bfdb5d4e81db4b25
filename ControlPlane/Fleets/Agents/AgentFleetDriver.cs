using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>Looks at the nodes in turn, and opens the intake when the cluster is known.</summary>
internal sealed partial class AgentFleetDriver(
    AgentFleet fleet, AgentMeters meters, ILoadSink intake, FleetOptions options, IHostApplicationLifetime lifetime,
    TimeProvider realTime, ILogger<AgentFleetDriver> log) : BackgroundService
{
    private readonly SemaphoreSlim wanted = new(0, 1);

    /// <summary>How long nobody may answer before it is said.</summary>
    private static readonly TimeSpan SilentFor = TimeSpan.FromSeconds(30);

    /// <inheritdoc/>
    public override void Dispose()
    {
        wanted.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        intake.Taken += OnReport;
        fleet.PollWanted += OnWanted;
        try
        {
            await PollAsync(stopping);
        }
        finally
        {
            intake.Taken -= OnReport;
            fleet.PollWanted -= OnWanted;
        }
    }

    private async Task PollAsync(CancellationToken stopping)
    {
        var started = realTime.GetTimestamp();
        var (warned, served) = (false, false);
        while (true)
        {
            if (await fleet.PollAsync(stopping) is { } problem)
            {
                WrongFolder(log, problem);
                Environment.ExitCode = StartupException.ExitCode;
                lifetime.StopApplication();
                return;
            }

            if (!intake.IsStarted && fleet.State.Map.SegmentCount > 0)
            {
                await intake.StartAsync(fleet.State.Map.SegmentCount, reportSeconds: 1, stopping);
                Known(log, fleet.State.ClusterId, fleet.State.Nodes.Count, fleet.State.Map.Shards.Length);
            }

            if (!served && fleet.State is { Map.SegmentCount: > 0 } state && state.Map.Shards.All(s => state.ClaimedLeaderOf(s.Id) is not null))
            {
                served = true;
                var (host, port) = (state.Nodes[0].Member.Addresses.Host, state.Nodes[0].Member.Addresses.ClientPort);
                Serves(log, host, port);
            }

            if (!warned && fleet.State.ClusterId.Length == 0 && realTime.GetElapsedTime(started) > SilentFor)
            {
                warned = true;
                NobodyAnswers(log, SilentFor.TotalSeconds);
            }

            await wanted.WaitAsync(TimeSpan.FromMilliseconds(options.PollMs), stopping);
        }
    }

    private void OnReport(LoadReport report) => fleet.Reported(report, meters.Take(report));

    private void OnWanted()
    {
        try
        {
            wanted.Release();
        }
        catch (SemaphoreFullException)
        {
            // Somebody wanted it already.
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Cluster {ClusterId}: {Nodes} nodes, {Shards} shards")]
    private static partial void Known(ILogger logger, string clusterId, int nodes, int shards);

    [LoggerMessage(Level = LogLevel.Information, Message = "Every shard has a leader: Redis Cluster clients can read and write, for example at {Host}:{Port}")]
    private static partial void Serves(ILogger logger, string host, int port);

    [LoggerMessage(Level = LogLevel.Warning, Message = "No node of a bootstrapped cluster has responded for {Seconds} s; check the nodes' logs, --seed-admin and the cluster key")]
    private static partial void NobodyAnswers(ILogger logger, double seconds);

    [LoggerMessage(Level = LogLevel.Critical, Message = "{Problem}")]
    private static partial void WrongFolder(ILogger logger, string problem);
}
