using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The rules of <see cref="MoveChecks"/> that ask whether two shards can carry out a job safely.</summary>
internal static class PairRules
{
    public static IEnumerable<Objection?> Link(PairCase pair) =>
        (pair.To.Now!.Setup.Dialect == MigrationDialect.Import ? [pair.From, pair.To] : new[] { pair.From })
        .Select(server => Objection.Of(server, Diagnosis.Link(server, pair.Topology)));

    // A module that has not opted in refuses a job at either end.
    public static IEnumerable<Objection?> Starts(PairCase pair) =>
    [
        Objection.Of(pair.From, Diagnosis.Start(pair.From, pair.Policy.User)),
        pair.To.Now!.Setup is { Dialect: MigrationDialect.Import } or { Readiness.Refusal: not null }
            ? Objection.Of(pair.To, Diagnosis.Start(pair.To, pair.Policy.User)) : null,
    ];

    // On Redis, the right to start a job includes cancelling it.
    public static IEnumerable<Objection?> MayCancel(PairCase pair) =>
    [
        pair.From.Now!.Setup.MayCancel != false ? null
            : Objection.Of(pair.From, Diagnosis.Right(pair.From, pair.Policy.User, Diagnosis.CancelRight, FindingLevel.Moves)),
    ];

    public static IEnumerable<Objection?> Redundancy(PairCase pair) =>
    [
        pair.AcceptsFewerCopies || LostCopies(pair.Source, pair.Target) is not { } loss ? null
            : new(pair.To, $"{loss} Fix that first, or accept fewer copies for the plan."),
    ];

    /// <summary>Why slots would be less safe on the target; null if they would not.</summary>
    public static string? LostCopies(RedisShard source, RedisShard target)
    {
        static int Replicas(RedisShard shard) => shard.Replicas.Count(replica => !replica.HasFailed);
        static bool HasAof(RedisShard shard) => shard.Primary.Latest?.Info["aof_enabled"] == "1";

        return Replicas(target) < Replicas(source)
            ? $"{target.Primary.Name} has {Replicas(target)} {(Replicas(target) == 1 ? "replica" : "replicas")}, and "
                + $"{source.Primary.Name} has {Replicas(source)}."
            : HasAof(source) && !HasAof(target) ? $"{target.Primary.Name} has no AOF, and {source.Primary.Name} has one."
            : null;
    }

    // No engine waits for the target's replicas. If they lag and the target fails after the move, the slots' keys are lost.
    public static IEnumerable<Objection?> ReplicasCaughtUp(PairCase pair)
    {
        // The primary's offset of the previous poll is the mark, since a replica under load is always a little behind the present one.
        var (primary, replicas) = (pair.To.Now!.Info, pair.Target.Replicas);
        var mark = Math.Min(primary.ReplicationOffset, pair.To.Earlier?.Info.ReplicationOffset ?? long.MaxValue);
        foreach (var replica in replicas)
        {
            var problem = replica.Now?.Info is not { } info ? "does not respond"
                : !info.IsLinkedToPrimary ? "is not linked to its primary"
                : info.ReplicationOffset < mark ? "lags behind its primary"
                : null;
            yield return Objection.If(problem is not null, replica, () => $"The target's replica {replica.Name} {problem}.");
        }

        yield return Objection.If(primary.ResponsiveReplicas < replicas.Length, pair.To, () =>
            $"Only {primary.ResponsiveReplicas} of the {replicas.Length} replicas of {pair.To.Name} are responsive.");
    }

    // A server with a disk error exits when it has to apply an import, or its primary's deletion of the moved keys.
    // A source that refuses writes is no obstacle: moving slots away may be the remedy.
    public static IEnumerable<Objection?> Writable(PairCase pair) =>
        pair.Target.Servers.SelectMany(s => In(s, pair.Topology, c => c.Rule.Harm == ClientHarm.Fault || c == ServerConditions.PartialInfo))
            .Concat(In(pair.From, pair.Topology, c => c == ServerConditions.WritesPaused || c == ServerConditions.PartialInfo))
            .Concat(pair.Source.Replicas.SelectMany(s => In(s, pair.Topology, c => c == ServerConditions.DiskError)));

    public static IEnumerable<Objection?> StaysWritable(CopyCase copy) =>
        copy.Target.Servers.SelectMany(server => In(server, copy.Topology, condition => condition == ServerConditions.DiskError));

    public static IEnumerable<Objection?> NoFork(PairCase pair) => new[] { pair.From, pair.To }.Select(server => Objection.If(
        server.Now!.Info.HasFork, server, () => $"{server.Name} is running a fork (a save, a rewrite, a full sync or a migration)."));

    private static IEnumerable<Objection?> In(Server server, Topology topology, Func<ServerCondition, bool> matters) =>
        ServerConditions.All.Where(matters).Select(condition => condition.Find(server, topology) is { } detail
            ? Objection.Of(server, ServerConditions.FindingOf((condition, detail))) : null);
}
