using System.Threading.Channels;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Prediction.Scores;

/// <summary>Derives the default sharding threshold from the cluster's members. Runs unless the configuration sets a threshold.</summary>
internal sealed partial class ThresholdDriver(IFleet fleet, SettingsStore settings, TimeProvider realTime, ILogger<ThresholdDriver> log)
    : BackgroundService
{
    private readonly ThresholdSettler settler = new();

    /// <summary>Looks at the cluster once.</summary>
    internal async Task UpdateAsync(CancellationToken cancellation)
    {
        // Measured capacity varies with the load. Valkey and Redis have at least as many servers as shards, which gives one shard each.
        var state = fleet.State;
        var sizes = state.Nodes.Select(node => (node.ConfiguredCapacity ?? node.Member.Capacity).CpuMillicores);

        // A smaller server is held to its own comfort zone. A larger one must not be held to the others' size.
        sizes = fleet.Capabilities.HasPrimaries ? Enumerable.Repeat(sizes.DefaultIfEmpty().Max(), state.Nodes.Count) : sizes;
        if (settler.Next(DerivedThreshold.Of(sizes, state.Map.Shards.Length), realTime.GetUtcNow()) is { } threshold)
        {
            await settings.DeriveThresholdAsync(threshold, cancellation);
            Derived(log, threshold.Millicores, threshold.Basis);
        }
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        var changed = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        void OnChanged() => changed.Writer.TryWrite(true);
        fleet.Changed += OnChanged;
        try
        {
            while (true)
            {
                await UpdateAsync(stopping);
                await changed.Reader.ReadAsync(stopping);
            }
        }
        finally
        {
            fleet.Changed -= OnChanged;
        }
    }

    [LoggerMessage(LogLevel.Information, "The default sharding threshold is {Millicores} millicores: {Basis}")]
    private static partial void Derived(ILogger logger, double millicores, string basis);
}
