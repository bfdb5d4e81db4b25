using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>Judges a job's stall: the expected one before the job, and the measured one after its handover.</summary>
internal static class StallRules
{
    /// <summary>Hosts and clients' commands cause shorter stalls without any move.</summary>
    private const double LeastHarmMs = 2000;

    /// <summary>The poll that sees a handover can end this long after the stall.</summary>
    private const long PollLagMs = 5000;

    public static IEnumerable<Objection?> NoFailoverRisk(SlotsCase slots) =>
        [slots.Stall?.WhyRefused() is { } reason ? new Objection(slots.Source.Primary, $"{reason}.") : null];

    public static IEnumerable<Objection?> Accepted(SlotsCase slots) =>
    [
        Objection.If(slots.Stall is { NeedsPerson: true } stall && stall.LongestMs > slots.AcceptedStallMs, slots.Source.Primary, () =>
            $"{slots.Stall!.Describe()}, which is longer than approved. Create a new plan, and approve it manually."),
    ];

    /// <summary>Records the stall of a job that has handed over, learns from it, and halts after harm or a failed check.</summary>
    /// <param name="moves">The job's moves after this poll.</param>
    /// <param name="silenceMs">The longest silence of a server, by id, that ended after a moment or still lasts.</param>
    public static Ledger Review(
        Ledger ledger, ImmutableArray<SlotMove> moves, ClusterView view, Func<string, DateTimeOffset, double?> silenceMs)
    {
        if (moves[0].Job is not { HandedOverUnixMs: > 0, Expected: { } expected } before)
        {
            return ledger.With(moves) with { Record = moves[0].IsRunning ? ledger.Record : LearnHold(ledger.Record, moves[0].Job!, view) };
        }

        var since = DateTimeOffset.FromUnixTimeMilliseconds(Math.Max(before.SentUnixMs, before.HandedOverUnixMs - PollLagMs));
        var job = before with { StallMs = new[] { before.StallMs, before.Report?.HeldMs, silenceMs(before.Source, since) }.Max() };
        job = job with { Harm = HarmOf(job, moves[0], view) ?? job.Harm };

        var record = ledger.Record;
        if (record.Halt is null && WhyHalt(moves[0], isNewHarm: before.Harm is null, job) is { } reason)
        {
            record = record with { Halt = new Halt(SlotMove.System, reason, view.At) { IsAutomatic = true } };
        }

        record = moves[0].IsRunning ? record : Learn(record, job, view);
        return ledger.With(moves.Select(move => move with { Job = job })) with { Record = record };
    }

    private static string? WhyHalt(SlotMove move, bool isNewHarm, SlotJob job)
    {
        if (move.Phase == MigrationPhase.Aborted)
        {
            return $"Slots {job.Slots.Brief()} moved, but a check failed. {move.Log[^1].Reason} Resume when you have checked the data.";
        }

        return isNewHarm && job.Harm is not null ? $"{job.Harm} Check the servers and their hosts, then resume." : null;
    }

    private static ImmutableDictionary<string, double> Set(
        ImmutableDictionary<string, double> known, SlotJob job, ClusterView view, double value) =>
        known.RemoveRange(known.Keys.Except(view.Servers.Select(server => server.Id))).SetItem(job.Source, value);

    private static ClusterRecord LearnHold(ClusterRecord record, SlotJob job, ClusterView view)
    {
        if (job is not { Hold: not null, Report: { } report, Expected: { } expected })
        {
            return record;
        }

        var factor = HoldRules.Learn(record.HoldFactors.GetValueOrDefault(job.Source, 1), expected, report);
        return record with { HoldFactors = Set(record.HoldFactors, job, view, factor) };
    }

    private static ClusterRecord Learn(ClusterRecord record, SlotJob job, ClusterView view)
    {
        record = record with { CopyRates = Set(record.CopyRates, job, view, CopyRate.Learn(CopyRate.Of(record, job.Source), job)) };
        if (job.Hold is not null)
        {
            return LearnHold(record, job, view);
        }

        if (job.StallMs is not { } measured)
        {
            return record;
        }

        var factor = record.DeletionFactors.GetValueOrDefault(job.Source, 1);
        factor = StallRates.Learn(factor, job.Expected!, measured - (2 * job.UsualRoundTripMs));
        return record with { DeletionFactors = Set(record.DeletionFactors, job, view, factor) };
    }

    private static string? HarmOf(SlotJob job, SlotMove move, ClusterView view)
    {
        string? Failover(ShardId shard, string former) => view.Find(shard)?.Primary is { } primary && primary.Id != former
            ? $"{primary.Name} took over as primary during the move of slots {job.Slots.Brief()}. Acknowledged writes may be lost."
            : null;

        var expected = job.Expected!;
        var isFarAbove = job.StallMs > Math.Max(LeastHarmMs, MoveStall.SlowHost * (expected.LongestMs + (2 * job.UsualRoundTripMs)));
        var symptom = job.StallMs == job.Report?.HeldMs ? "held its writes" : "did not answer";
        string?[] harms =
        [
            isFarAbove
                ? $"{expected.Server} {symptom} for {Words.Milliseconds(job.StallMs!.Value)} at the handover of slots "
                    + $"{job.Slots.Brief()}, against an expected {Words.Milliseconds(expected.LongestMs)}."
                : null,
            view.SlotCountOf(move.From) > 0 ? Failover(move.From, job.Source) : null,
            Failover(move.To, job.Target),
        ];
        return string.Join(' ', harms.OfType<string>()) is { Length: > 0 } harm ? harm : null;
    }
}
