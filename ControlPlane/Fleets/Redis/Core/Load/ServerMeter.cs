using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Follows one server from poll to poll. Not safe for concurrent use.</summary>
/// <param name="meanSeconds">The time constant of its moving means.</param>
internal sealed class ServerMeter(double meanSeconds)
{
    /// <summary>After a restart or a failover, clients take this long to return. Until then no load is usual.</summary>
    private static readonly TimeSpan Reconnecting = TimeSpan.FromSeconds(15);

    private readonly RoundTripFit fit = new(), scriptFit = new();
    private RequestPrice price = new();
    private NodeSnapshot? last, counted;
    private Interval? pending;
    private Division? latest;
    private RequestSample? sample;
    private DateTimeOffset reconnectedAt, accountedAt;

    /// <summary>The latest one; null before the first, as are the next two.</summary>
    public LoadReport? Report { get; private set; }

    public CpuAccount? Cpu { get; private set; }

    public LoadSplit? Split { get; private set; }

    /// <summary>The last reading of the slots' counters; empty after a gap.</summary>
    public IReadOnlyList<SlotCounters> Counters => counted?.Counters ?? [];

    public CpuPlateau Plateau { get; } = new();

    public MemoryMeter Memory { get; } = new();

    /// <summary>For judging its peers; null if its last interval says nothing about the price of a request.</summary>
    public PriceQuote? Quote { get; private set; }

    /// <summary>The slots that stood out at the last reading of the counters, the hottest first.</summary>
    public IReadOnlyList<BusySlot> Busiest { get; private set; } = [];

    /// <summary>Takes a poll. All servers do that before any is <see cref="Settle"/>d, so that each can be judged by the others.</summary>
    /// <param name="isDisturbed">The server's CPU includes a copy of slots.</param>
    public void Measure(NodeSnapshot now, bool isDisturbed)
    {
        var (before, start) = (last, counted);
        var isMeasured = before is not null && !isDisturbed && SlotDeltas.IsReportable(before, now);
        var hadFork = before?.Info.HasFork == true || now.Info.HasFork || before?.Info["total_forks"] != now.Info["total_forks"];
        Plateau.Add(now, isMeasured && !hadFork);
        if (before is not null && (before.Self.PrimaryId != now.Self.PrimaryId || before.Info["run_id"] != now.Info["run_id"]))
        {
            (price, reconnectedAt) = (new RequestPrice(), now.At + Reconnecting);
        }

        pending = isMeasured && start is not null ? IntervalOf(start, before!, now) : null;
        last = now;
        if (now.Counters is not null || pending is null)
        {
            counted = now;
            Quote = pending?.Reading is { } reading ? price.Quote(reading.Work) : null;
            latest = null;
        }
    }

    /// <summary>The slots' load since the previous poll, before it is settled. Empty if their counters were not read.</summary>
    public IEnumerable<SlotLoad> Preview(Func<SlotCounters, long> bytesOf, IReadOnlyList<PriceQuote> peers)
    {
        if (pending?.Reading is not { } reading)
        {
            return [];
        }

        var micros = last!.Setup.Stats == SlotStats.Enabled ? SplitOf(reading, peers).Slots : new double[reading.Deltas.Length];
        return reading.Deltas.Zip(
            micros, (slot, own) => new SlotLoad(slot.Slot, own / 1000 / reading.Work.Seconds, slot.Keys, bytesOf(slot), false, false));
    }

    /// <summary>The report since the previous poll, without its cluster id, boot and sequence. Null if the interval is a gap.</summary>
    /// <param name="peers">The quotes of the other servers in its role.</param>
    public LoadReport? Settle(Server server, RedisShard shard, ClusterView view, SlotHints hints, IReadOnlyList<PriceQuote> peers)
    {
        var interval = pending;
        pending = null;
        if (interval?.Reading is { } reading)
        {
            var report = Divide(reading, server, shard, view, hints, peers);
            latest = new Division(report with { Polled = report.Polled! with { Slots = [], IsResplit = false } }, reading.Deltas);
            var coversOnePoll = ReferenceEquals(reading.From, interval.Before);
            return Report = coversOnePoll ? report : LoadReports.Like(report, interval.Before, server, shard, view);
        }

        // A new map may have regrouped the slots.
        if (interval is null || latest?.Report.Status.Epoch != view.Map.Epoch)
        {
            return null;
        }

        return Report = LoadReports.Like(latest.Report, interval.Before, server, shard, view);
    }

    private Interval? IntervalOf(NodeSnapshot start, NodeSnapshot before, NodeSnapshot now)
    {
        if (now.Counters is null)
        {
            return new Interval(before, null);
        }

        if (SlotDeltas.Between(start, now) is not { } deltas)
        {
            return null;
        }

        var from = start;
        if (!now.IsCalm && before.At > start.At && latest is not null)
        {
            deltas = SlotDeltas.AfterCalm(deltas, latest.Deltas, (before.At - start.At).TotalMilliseconds / latest.Report.BucketMs);
            from = before;
        }

        var slots = now.Setup.Stats == SlotStats.Enabled ? deltas : null;
        var work = new CpuWork(
            from.Info, now.Info, (now.At - from.At).TotalSeconds, slots, fit, isExact: ReferenceEquals(from, start), scriptFit);
        return new Interval(before, new Reading(start, from, deltas, work));
    }

    // The price learns from each reading once.
    private CpuSplit SplitOf(Reading reading, IReadOnlyList<PriceQuote> peers) =>
        reading.Cpu ??= CpuSplit.Of(reading.Work, price.Settle(reading.Work, peers, last!.At));

    private LoadReport Divide(
        Reading reading, Server server, RedisShard shard, ClusterView view, SlotHints hints, IReadOnlyList<PriceQuote> peers)
    {
        var (now, deltas) = (server.Now!, reading.Deltas);
        var hasCounters = now.Setup.Stats == SlotStats.Enabled;
        var cpu = SplitOf(reading, peers);
        var isSampled = !hasCounters && hints.Sample is { } window && deltas.Any(slot => window.Weights.ContainsKey(slot.Slot));
        var report = LoadReports.Of(
            reading.From, server, shard, view, isSampled ? hints : hints with { Sample = null }, deltas, cpu, reading.Start.Counters!);
        var isResplit = Split == LoadSplit.Learning || (isSampled && !ReferenceEquals(hints.Sample, sample));

        var read = cpu.Slots.Sum() is > 0 and var all ? 1 - (cpu.Replication / all) : 0;
        var readSlots = deltas.Zip(cpu.Slots, (slot, micros) => (slot.Slot, Micros: read * micros))
            .Where(slot => hasCounters && !server.Line.IsPrimary && slot.Micros > 0);
        var seconds = (now.At - reading.Start.At).TotalSeconds;
        var earlier = accountedAt < reconnectedAt ? null : Cpu;
        accountedAt = now.At;
        Cpu = CpuAccount.After(earlier, cpu.Interval, readSlots, report.BucketMs, 1 - Math.Exp(-seconds / meanSeconds))
            .WithBaselines(earlier, seconds, now.At);
        Split = hasCounters ? fit.IsLearning ? LoadSplit.Learning : LoadSplit.Counters
            : isSampled && hints.Sample!.Covers(server, now.At) ? LoadSplit.Sample : LoadSplit.Guess;
        Busiest = hasCounters ? BusySlot.Of(deltas, reading.Work, cpu) : [];
        sample = hints.Sample;
        return report with { Polled = report.Polled! with { IsResplit = isResplit } };
    }

    /// <param name="Reading">Null if the counters were not read.</param>
    private sealed record Interval(NodeSnapshot Before, Reading? Reading);

    /// <param name="Start">The previous poll with counters.</param>
    /// <param name="From">The poll from which the deltas count.</param>
    private sealed record Reading(NodeSnapshot Start, NodeSnapshot From, SlotCounters[] Deltas, CpuWork Work)
    {
        public CpuSplit? Cpu { get; set; }
    }

    private sealed record Division(LoadReport Report, SlotCounters[] Deltas);
}
