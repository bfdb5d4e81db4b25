using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>Finds the servers whose clients wait, whatever the cause.</summary>
internal static class StallConditions
{
    private const double LongMs = 2000;

    /// <summary>Shorter stalls count if there are this many, if they add up to a long one, and if they span a minute.</summary>
    private const int LeastStalls = 4;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>A stall is judged when the counters of its time have arrived, or after this long.</summary>
    private static readonly TimeSpan EvidenceWait = TimeSpan.FromSeconds(20);

    /// <param name="now">Real time.</param>
    public static Condition? Of(
        FleetNode node, FleetState state, IEnumerable<ProbeWait> waits, IReadOnlyList<ClientSample> samples, DateTimeOffset now)
    {
        var latest = samples.Count > 0 ? samples[^1] : null;
        var stalls = waits.Where(wait => latest?.To >= wait.To || now - wait.To > EvidenceWait)
            .Select(wait => ServerStall.Of(wait, samples)).Where(stall => !stall.WasUnused && Counts(stall, node, state)).ToList();
        var (recent, name) = (stalls.FindAll(stall => now - stall.Wait.To < Minute), node.Member.Name);
        if (recent.Count == 0)
        {
            return null;
        }

        var (total, span) = (stalls.Sum(stall => stall.Wait.Ms), stalls[^1].Wait.To - stalls[0].Wait.To);
        if (stalls.Count >= LeastStalls && total >= LongMs && span > Minute)
        {
            var evidence = $"Clients waited at least {stalls.Count} times in {Show.Duration(span)}: {Words.Milliseconds(total)} in all, "
                + $"and up to {Words.Milliseconds(stalls.Max(stall => stall.Wait.Ms))} at once.";
            return ConditionTable.Stalls.On(name, $"{name} keeps stalling", evidence) with { Cause = StallText.CauseOf(stalls, node) };
        }

        if (recent.MaxBy(stall => stall.Wait.Ms) is not { Wait: { Ms: >= LongMs } wait } longest)
        {
            return null;
        }

        // It is over, so it leaves the status alone.
        var at = FormattableString.Invariant($"{wait.To.UtcDateTime:HH:mm:ss}");
        return ConditionTable.Stalls.On(name, $"{name} stalled", $"Clients waited {Words.Milliseconds(wait.Ms)}, until {at} UTC.") with
        {
            Cause = StallText.CauseOf([longest], node),
            Impact = Impact.None,
            IsPast = true,
        };
    }

    private static bool Counts(ServerStall stall, FleetNode node, FleetState state)
    {
        // A plan announces the stalls of its moves, and has its own guard for them.
        var (from, to) = (stall.Wait.From.ToUnixTimeMilliseconds(), stall.Wait.To.ToUnixTimeMilliseconds());
        if (stall.Blockers.Any(blocker => blocker is { Kind: BlockerKind.Migration, Ms: > 0 })
            && state.Migrations.Any(move => move.Log[0].UnixMs <= to && (!move.Phase.IsEnded() || move.Log[^1].UnixMs >= from)))
        {
            return false;
        }

        // The queue of a saturated server has its own condition.
        if (stall.Millicores >= PlanLimits.Full * node.Member.Capacity.CpuMillicores)
        {
            return stall is { Cause: not null, Wait.Ms: >= LongMs };
        }

        return stall.Wait.HasWitness || stall.Cause is not null;
    }
}
