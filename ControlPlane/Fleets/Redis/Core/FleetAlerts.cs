using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>Finds the problems of a cluster that need an operator.</summary>
internal static class FleetAlerts
{
    /// <summary>Nodes that are listed per kind of problem. The doctor lists all.</summary>
    private const int MostPerKind = 3;

    private static readonly TimeSpan UnconfirmedFor = TimeSpan.FromHours(1);

    public static FleetAlert Unreachable(string reason) => new("The cluster does not respond", reason);

    public static IEnumerable<FleetAlert> Of(ClusterView view, Ledger ledger, MovePolicy policy)
    {
        if (view.Servers.All(s => s.Now is null))
        {
            return [Unreachable($"{view.Servers[0].Name}: {view.Servers[0].Error}")];
        }

        IEnumerable<FleetAlert> PerNode(string title, Func<Server, Finding?> find) => view.Servers
            .Select(s => find(s) is { } finding ? new FleetAlert($"{title} {s.Name}", MoveChecks.Describe(s, finding)) : null)
            .OfType<FleetAlert>().Take(MostPerKind);

        var willMove = MoveChecks.AdviceOnly(view, policy) is null;
        return
        [
            .. ledger.Record.Halt is { IsAutomatic: true } halt
                ? new[] { new FleetAlert("Rebalancing was paused automatically", halt.Reason) } : [],
            .. PerNode("ShardConsole cannot poll", s =>
                s.HealthAt(view.At) == NodeHealth.Unknown ? new(FindingLevel.Watching, s.Error) : null),
            .. PerNode("The cluster state is \"fail\" on", s => s.Now is { IsClusterOk: false } && s.Earlier is { IsClusterOk: false }
                ? new(FindingLevel.Moves, "The server refuses commands.", $"{s.Now.Info.Cli} --cluster check {s.Now.Address}") : null),
            .. PerNode("A slot is open on", Diagnosis.OpenSlot),
            .. PerNode("A migration's fork is stuck on", StuckFork),
            .. PerNode("Slots cannot move from", s => willMove && s.Line.IsPrimary ? Diagnosis.Link(s, view.Topology) : null),
            .. PerNode("Moves are risky from", s => willMove && s.Line.IsPrimary ? Diagnosis.IoThreads(s) : null),
            .. ledger.Moves.Values.Where(m => m is { Phase: MigrationPhase.Aborted, Job.HandedOverUnixMs: > 0 })
                .Where(m => m.Log[^1].UnixMs > (view.At - UnconfirmedFor).ToUnixTimeMilliseconds()).DistinctBy(m => m.Job!.Slots)
                .TakeLast(MostPerKind).Select(m =>
                new FleetAlert($"Slots {m.Job!.Slots.Brief()} moved, but a check failed", m.Log[^1].Reason)),
        ];
    }

    // A fork outlives its job for a moment, so it has to be seen twice.
    private static Finding? StuckFork(Server server) =>
        server is { Now.Info.HasMigrationFork: true, Earlier.Info.HasMigrationFork: true } && !server.LiveJobs.Any()
            && !server.Earlier.Jobs.Any(job => job.IsLive)
        ? new(FindingLevel.Moves, "The fork of an ended migration is still running. It blocks BGSAVE, full syncs and further moves. "
            + $"Kill the child of process {server.Now.Info["process_id"]} on that machine.")
        : null;
}
