using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Follows one server from poll to poll. Not safe for concurrent use.</summary>
/// <param name="meanSeconds">The time constant of its moving means.</param>
internal sealed class ServerMeter(double meanSeconds)
{
    private readonly RoundTripFit fit = new();
    private NodeSnapshot? last;
    private RequestSample? sample;

    /// <summary>The latest one; null before the first, as are the next two.</summary>
    public LoadReport? Report { get; private set; }

    public CpuAccount? Cpu { get; private set; }

    public LoadSplit? Split { get; private set; }

    public ScriptShare Scripts { get; private set; }

    public CpuPlateau Plateau { get; } = new();

    /// <summary>The report since the previous poll, without its cluster id, boot and sequence. Null if the interval is a gap.</summary>
    /// <param name="isDisturbed">The server's CPU includes a copy of slots.</param>
    public LoadReport? Take(Server server, RedisShard shard, ClusterView view, SlotHints hints, bool isDisturbed)
    {
        var (before, now) = (last, last = server.Now!);
        var deltas = before is null || isDisturbed ? null : LoadReports.Deltas(before, now);
        Plateau.Add(now, deltas is not null && !before!.Info.HasFork && !now.Info.HasFork);
        if (deltas is null)
        {
            return null;
        }

        var hasCounters = now.Setup.Stats == SlotStats.Enabled;
        var cpu = CpuSplit.Of(before!.Info, now.Info, hasCounters ? deltas : null, fit);
        var isSampled = !hasCounters && hints.Sample is { } window && deltas.Any(slot => window.Weights.ContainsKey(slot.Slot));
        var report = LoadReports.Of(before, server, shard, view, isSampled ? hints : hints with { Sample = null }, deltas, cpu);
        var isResplit = Split == LoadSplit.Learning || (isSampled && !ReferenceEquals(hints.Sample, sample));
        report = report with { Polled = report.Polled! with { IsResplit = isResplit } };

        var read = cpu.Slots.Sum() is > 0 and var all ? 1 - (cpu.Replication / all) : 0;
        var readSlots = deltas.Zip(cpu.Slots, (slot, micros) => (slot.Slot, Micros: read * micros))
            .Where(slot => hasCounters && !server.Line.IsPrimary && slot.Micros > 0);
        Cpu = CpuAccount.After(Cpu, cpu, readSlots, report.BucketMs, 1 - Math.Exp(-report.BucketMs / 1000.0 / meanSeconds));
        Split = hasCounters ? fit.IsLearning ? LoadSplit.Learning : LoadSplit.Counters
            : isSampled && hints.Sample!.Covers(server, now.At) ? LoadSplit.Sample : LoadSplit.Guess;
        Scripts = Scripts.After(report.Status.Use.CpuMillicores, cpu.Keyless[CommandLoad.Scripts] / report.BucketMs);
        sample = hints.Sample;
        return Report = report;
    }
}
