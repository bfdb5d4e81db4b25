using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>Why a job cannot start.</summary>
/// <param name="IsFinal">Waiting will not help.</param>
internal sealed record Obstacle(string Reason, bool IsFinal = false);

/// <summary>The checks that come before every job.</summary>
internal static class MoveChecks
{
    /// <summary>Why ShardConsole does not move slots in this cluster; null if it does.</summary>
    public static string? AdviceOnly(ClusterView view, MovePolicy policy)
    {
        var primaries = view.Shards.Select(s => s.Primary).Where(p => p.Latest is not null).ToList();
        if (primaries.Find(p => p.Latest!.Setup.Dialect == MigrationDialect.None) is { } old)
        {
            return $"{old.Name} runs {old.Latest!.Info.Version}, which has no atomic slot migration (Valkey 9, Redis 8.4 or later).";
        }

        if (primaries.Find(p => p.Latest!.Setup.Dialect != primaries[0].Latest!.Setup.Dialect) is { } other)
        {
            return $"{primaries[0].Name} runs {primaries[0].Latest!.Info.Version} and {other.Name} runs {other.Latest!.Info.Version}. "
                + "Slots cannot move atomically between the two.";
        }

        if (!policy.AllowMoves)
        {
            return "ShardConsole only watches this cluster. Start it with --allow-moves to let it move slots.";
        }

        return primaries.Find(p => p.Latest!.Setup.DeniedJobList is not null) is { } denied
            ? Describe(denied, Diagnosis.Right(denied, policy.User, denied.Latest!.Setup.DeniedJobList!, FindingLevel.Moves)) : null;
    }

    /// <summary>What keeps any job from starting; null if the cluster is healthy and stable.</summary>
    /// <param name="ours">The slots of each of our running jobs.</param>
    public static Obstacle? OfCluster(ClusterView view, MovePolicy policy, IReadOnlySet<SlotSet> ours)
    {
        // A failed node without slots holds nothing that could interfere. The target's replicas are checked with the target.
        var silent = view.Servers.Where(s => s.Now is null && (!s.HasFailed || view.Topology.SlotOwners.Contains(s.Id)));
        var answered = view.Servers.Where(s => s.Now is not null).ToList();
        var reason = AdviceOnly(view, policy)
            ?? silent.Select(s => $"{s.Name} does not respond: {s.Error}").FirstOrDefault()
            ?? answered.Select(s => Diagnosis.OpenSlot(s) is { } open ? Describe(s, open) : null).FirstOrDefault(r => r is not null)
            ?? answered.Where(s => !s.Now!.IsClusterOk).Select(s => $"{s.Name} reports cluster_state:fail.").FirstOrDefault()
            ?? answered.Select(s => Disagreement(view, s)).FirstOrDefault(r => r is not null)
            ?? view.Shards.SelectMany(s => s.Primary.LiveJobs.Where(job => !ours.Contains(job.Slots))
                .Select(job => $"{s.Primary.Name} is running another tool's migration of slots {job.Slots.Brief()}.")).FirstOrDefault();
        return reason is null ? null : new Obstacle(reason);
    }

    /// <summary>What keeps a job between two shards from starting. Both primaries have answered.</summary>
    public static Obstacle? OfPair(ClusterView view, MovePolicy policy, RedisShard source, RedisShard target)
    {
        (Server Server, Finding? Finding)[] setup =
        [
            (source.Primary, Diagnosis.Link(source.Primary, view.Topology)),
            (target.Primary, target.Primary.Now!.Setup.Dialect == MigrationDialect.Import
                ? Diagnosis.Link(target.Primary, view.Topology) : null),
            (source.Primary, policy.AllowIoThreads ? null : Diagnosis.IoThreads(source.Primary)),
        ];
        if (Array.Find(setup, s => s.Finding is not null) is { Finding: { } finding } first)
        {
            return new Obstacle(Describe(first.Server, finding), IsFinal: true);
        }

        var reason = new[] { source.Primary, target.Primary }.Where(s => s.Now!.Info.HasFork)
            .Select(s => $"{s.Name} is running a fork (a save, a rewrite, a full sync or a migration).").FirstOrDefault() ?? Lag(target);
        return reason is null ? null : new Obstacle(reason);
    }

    /// <summary>One line: the node, its problem and the remedy.</summary>
    public static string Describe(Server server, Finding finding) =>
        $"{server.Name}: {finding.Problem}{(finding.Fix is { } fix ? $" Fix: {fix}" : "")}";

    private static string? Disagreement(ClusterView view, Server server)
    {
        var lines = server.Now!.View.DistinctBy(line => line.Id).ToDictionary(line => line.Id);
        return view.Shards.Select(s => s.Primary)
            .Where(p => lines.GetValueOrDefault(p.Id) is not { IsPrimary: true } line || line.Slots != p.Line.Slots)
            .Select(p => $"{server.Name} does not agree yet on the role or the slots of {p.Name}.").FirstOrDefault();
    }

    // No engine waits for the target's replicas. If they lag and the target fails after the move, the slots' keys are lost.
    private static string? Lag(RedisShard target)
    {
        // The primary's offset of the previous poll is the mark, since a replica under load is always a little behind the present one.
        var primary = target.Primary.Now!.Info;
        var mark = Math.Min(primary.ReplicationOffset, target.Primary.Earlier?.Info.ReplicationOffset ?? long.MaxValue);
        foreach (var replica in target.Replicas)
        {
            var problem = replica.Now?.Info is not { } info ? "does not respond"
                : !info.IsLinkedToPrimary ? "is not linked to its primary"
                : info.ReplicationOffset < mark ? "lags behind its primary"
                : null;
            if (problem is not null)
            {
                return $"The target's replica {replica.Name} {problem}.";
            }
        }

        return primary.ResponsiveReplicas < target.Replicas.Length
            ? $"Only {primary.ResponsiveReplicas} of the {target.Replicas.Length} replicas of {target.Primary.Name} are responsive."
            : null;
    }
}
