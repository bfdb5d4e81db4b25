using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>Finds the problems of a cluster that need an operator.</summary>
internal static class FleetAlerts
{
    /// <summary>Nodes that are listed per kind of problem. The doctor lists all.</summary>
    private const int MostPerKind = 3;

    private static readonly TimeSpan RecentFor = TimeSpan.FromHours(1);
    private static readonly TimeSpan SilentFor = TimeSpan.FromSeconds(8);

    public static FleetAlert Unreachable(string reason) =>
        Alert(ConditionTable.ClusterUnreachable, "", "The cluster does not respond", reason);

    /// <summary>The ledger in memory is ahead of the journal.</summary>
    public static FleetAlert Unsaved(string reason) => Alert(
        ConditionTable.MovesHindered, "", "The journal of moves cannot be written",
        $"{reason} Until then no job starts, and a restart of the control plane forgets a new pause.");

    /// <summary>The worst first.</summary>
    /// <param name="nodes">With the problems of each server.</param>
    public static IEnumerable<FleetAlert> Of(ClusterView view, IReadOnlyList<FleetNode> nodes, Ledger ledger, MovePolicy policy) =>
        view.Servers.All(s => s is { Now: null, PollError: PollError.None })
            ? [Unreachable($"{view.Servers[0].Name}: {view.Servers[0].Error}")]
            : OfSilent(view).Concat(NodeAlerts.Of(nodes)).Concat(OfMoves(view, ledger, policy)).OrderByDescending(alert => alert.Impact);

    private static FleetAlert Alert(ConditionRule rule, string subject, string title, string detail, bool ownsSlots = false) =>
        new(title, detail, rule.ImpactOn(ownsSlots)) { Rule = rule, Subject = subject };

    // One lost poll raises no alert.
    private static IEnumerable<FleetAlert> OfSilent(ClusterView view) => view.Servers
        .Where(s => s is { Now: null, PollError: PollError.None } && (s.HasFailed || !(view.At - s.Earlier?.At < SilentFor)))
        .Select(s => Alert(
            ConditionTable.ServerDown, s.Name, s.HasFailed ? $"{s.Name} has failed" : $"ShardConsole cannot poll {s.Name}",
            $"{s.Name}: {s.Error}", view.Topology.Owners.Contains(s.Id)))
        .OrderByDescending(alert => alert.Impact).Take(MostPerKind);

    private static IEnumerable<FleetAlert> OfMoves(ClusterView view, Ledger ledger, MovePolicy policy)
    {
        IEnumerable<FleetAlert> PerNode(string title, Func<Server, Finding?> find) => view.Servers
            .Select(s => find(s) is { } finding
                ? Alert(ConditionTable.MovesHindered, s.Name, $"{title} {s.Name}", Diagnosis.Describe(s, finding)) : null)
            .OfType<FleetAlert>().Take(MostPerKind);
        IEnumerable<SlotMove> Recent(Func<SlotMove, bool> matches) => ledger.Moves.Values
            .Where(m => matches(m) && m.Log[^1].UnixMs > (view.At - RecentFor).ToUnixTimeMilliseconds())
            .DistinctBy(m => m.Job!.Slots).TakeLast(MostPerKind);

        var willMove = MoveChecks.WhyNeverMoved(view, policy) is null;
        return
        [
            .. Recent(m => m is { Phase: MigrationPhase.Aborted, Job.HandedOverUnixMs: > 0 })
                .Select(m =>
                    Alert(ConditionTable.MoveHarm, "", $"Slots {m.Job!.Slots.Brief()} moved, but a check failed", m.Log[^1].Reason)),
            .. Recent(m => m.Job?.Harm is not null).Select(m => Alert(
                ConditionTable.MoveHarm, m.Job!.Expected!.Server, $"Clients were affected while slots {m.Job.Slots.Brief()} moved",
                m.Job.Harm!)),
            .. Recent(m => m.Job is { Evicted: > 0, MayEvict: 0 }).Select(m => Alert(
                ConditionTable.MoveHarm, view.NameOf(m.To),
                $"{view.NameOf(m.To)} evicted keys during the move of slots {m.Job!.Slots.Brief()}",
                $"{view.NameOf(m.To)} evicted {m.Job.Evicted} keys. Check its data, and raise its maxmemory before another move.")),
            .. ledger.Record.Halt is { IsAutomatic: true } halt
                ? new[] { Alert(ConditionTable.MovesPaused, "", "Rebalancing was paused automatically", halt.Reason) } : [],
            .. PerNode("A slot is open on", s => !policy.HasOwner || StaysOpen(s) ? Diagnosis.OpenSlot(s) : null),
            .. PerNode("A migration's fork is stuck on", StuckFork),
            .. PerNode("Slots cannot move from", s =>
                willMove && s.Line.IsPrimary ? Diagnosis.Start(s, policy.User) ?? Diagnosis.Link(s, view.Topology) : null),
            .. PerNode("Moves are risky from", s => willMove ? IoThreads(s, view, policy) : null),
        ];
    }

    // The operator's consent allows such moves, but does not remove their risk.
    private static Finding? IoThreads(Server server, ClusterView view, MovePolicy policy) =>
        server.Now is not null && view.Shards.FirstOrDefault(shard => shard.Primary.Id == server.Id) is { } own
            ? EngineDefects.IoThreads.Objections(new PairCase(view.Topology, policy with { AllowIoThreads = false }, own, own))
                .FirstOrDefault()?.Finding
            : null;

    // An owner that moves key by key always has some slot open.
    private static bool StaysOpen(Server server) =>
        server is { Now: { } now, Earlier: { } earlier } && now.Self.OpenSlots.Intersect(earlier.Self.OpenSlots).Any();

    // A fork outlives its job for a moment, so it has to be seen twice.
    private static Finding? StuckFork(Server server) =>
        server is { Now.Info.HasMigrationFork: true, Earlier.Info.HasMigrationFork: true } && !server.LiveJobs.Any()
            && !server.Earlier.Jobs.Any(job => job.IsLive)
        ? new(FindingLevel.Moves, "The fork of an ended migration is still running. It blocks BGSAVE, full syncs and further moves. "
            + $"Kill the child of process {server.Now.Info["process_id"]} on that machine.")
        : null;
}
