using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using static ShardConsole.ControlPlane.Contracts.CheckConsequence;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The one table of the checks of a move. The jobs, the doctor, the Migrations page and the manual all use it.</summary>
internal static class MoveChecks
{
    public const string UsersId = "users";

    /// <summary>In the order in which they are made.</summary>
    public static readonly IReadOnlyList<MoveCheck> All =
    [
        new MoveCheck<ClusterCase>(
            "responds", Waits, "every node responds. A failed node without slots is ignored", ClusterRules.Responds),
        new MoveCheck<ClusterCase>("open-slots", Waits, "no node has an open slot", ClusterRules.NoOpenSlot),
        new MoveCheck<ClusterCase>("agreement", Waits, "every node is ok, and agrees on roles and slots", ClusterRules.Agrees),
        new MoveCheck<ClusterCase>("other-migrations", Waits, "no other tool's migration runs", ClusterRules.NoOtherJob),

        new MoveCheck<PairCase>(
            "start", Refused, "neither primary refuses a trial of the command that starts a job, as some modules make Valkey do",
            PairRules.Starts),
        new MoveCheck<PairCase>(
            "link", Refused, "the primaries can sign in to each other: primaryauth, primaryuser, tls-replication", PairRules.Link),
        new MoveCheck<PairCase>(
            "cancel", Refused, "ACL DRYRUN does not deny the right to cancel the job. Without DRYRUN, it is reported as not checked",
            PairRules.MayCancel)
        {
            Caveat = server => server.Now?.Setup is { Dialect: MigrationDialect.Export, MayCancel: null }
                ? $"{server.Name} is asked before each job, if it allows ACL DRYRUN." : null,
        },
        new MoveCheck<PairCase>(
            "io-threads", Refused, "a Valkey source has no I/O threads, has the fix for them, or --allow-io-threads is given",
            EngineDefects.IoThreads.Objections),
        new MoveCheck<PairCase>(
            "defects", Refused, "no known defect of the engine applies that holding writes does not avoid", EngineDefects.Refusals),
        new MoveCheck<PairCase>("hold", Refused, "a source whose writes have to be held allows CLIENT PAUSE", HoldRules.MayHold),
        new MoveCheck<PairCase>(
            "version", Refused, "the target's major and minor version is not older than the source's", CompatibilityRules.Version),
        new MoveCheck<PairCase>("modules", Refused, "the target has the source's modules", CompatibilityRules.Modules),
        new MoveCheck<PairCase>(
            "functions", Refused, "the target has the source's function libraries, with the same code. Redis copies missing ones",
            CompatibilityRules.Functions),
        new MoveCheck<PairCase>(
            UsersId, Refused,
            "the source's other ACL users have their passwords and rights on the target. Without ACL LIST, it is reported as not checked",
            CompatibilityRules.Users)
        {
            Caveat = server => server.Now is { Users: null } ? $"{server.Name} does not allow ACL LIST." : null,
        },
        new MoveCheck<PairCase>("databases", Refused, "the target has every database that the source uses", CompatibilityRules.Databases),
        new MoveCheck<PairCase>(
            "eviction-policy", Refused, "keys that the source never evicts do not become evictable", CompatibilityRules.EvictionPolicy),
        new MoveCheck<PairCase>(
            "settings", Refused, "the target serves clients as the source does. Without CONFIG GET, it is reported as not checked",
            SettingRules.Alike)
        {
            Caveat = server => server.Now is { Setup.Settings: null } ? $"{server.Name} does not allow CONFIG GET." : null,
        },
        new MoveCheck<PairCase>(
            "redundancy", NeedsOverride, "the target has as many replicas as the source, and an AOF if the source has one",
            PairRules.Redundancy),
        new MoveCheck<PairCase>("replicas", Waits, "the target's replicas are online and caught up", PairRules.ReplicasCaughtUp),
        new MoveCheck<PairCase>(
            "writable", Waits, "the target and its replicas accept writes, the source is not paused, and its replicas have no disk error",
            PairRules.Writable),
        new MoveCheck<PairCase>("forks", Waits, "neither primary runs a fork", PairRules.NoFork),
        new MoveCheck<PairCase>(
            "clients", Waits, "errors and latency on the plan's primaries have not risen since its first job", ClientRules.Undisturbed),

        new MoveCheck<SlotsCase>("last-slots", Refused, "the source keeps a slot, unless it is being drained", LastSlots),
        new MoveCheck<SlotsCase>(
            "stall", Refused, "the source's expected silence is at most a quarter of cluster-node-timeout, and its hold at most 10 s",
            StallRules.NoFailoverRisk),
        new MoveCheck<SlotsCase>(
            "stall-accepted", Refused, "that stall is at most 1 s, or at most twice what a person has approved", StallRules.Accepted),
        new MoveCheck<SlotsCase>(
            "memory", Refused, "the target and its replicas stay below 90 % of their limits for used and resident memory. "
                + "--allow-eviction relaxes only the former",
            MemoryRoom.Fits),

        new MoveCheck<CopyCase>(
            "memory-during", Cancelled, "the target stays below 95 % of both limits and evicts nothing, with the same exception",
            MemoryRoom.Stays),
        new MoveCheck<CopyCase>("writable-during", Cancelled, "the target and its replicas get no disk error", PairRules.StaysWritable),
        new MoveCheck<CopyCase>(
            "defects-during", Cancelled, "no such defect begins to apply",
            copy => copy.Pair is { } pair ? EngineDefects.Refusals(pair) : []),

        new MoveCheck<HandoverCase>(
            "source-succeeded", NotConfirmed, "the source does not list the job as failed or cancelled", HandoverRules.SourceSucceeded),
        new MoveCheck<HandoverCase>(
            "rejections", NotConfirmed, "the target has rejected none of the job's commands", HandoverRules.NothingRejected),
        new MoveCheck<HandoverCase>(
            "writes-held", NotConfirmed, "writes that the engine may fail to forward were held until the handover",
            HandoverRules.WritesProtected),
        new MoveCheck<HandoverCase>(
            "keys", NotConfirmed,
            "the target has the source's number of keys, except for what writes, expiry and eviction between the counts explain",
            HandoverRules.KeysArrived),
        new MoveCheck<HandoverCase>(
            "settled", WaitsToConfirm,
            "every primary names the target, the source has none of the keys, and the target's replicas have all", HandoverRules.Settled),
    ];

    /// <summary>The first objection of the checks that look at this kind of case; null if all pass.</summary>
    public static Obstacle? First<TCase>(TCase @case) => All.OfType<MoveCheck<TCase>>()
        .SelectMany(check => check.Objections(@case), (check, found) =>
            new Obstacle(found.Reason, IsFinal: check.Otherwise is not (Waits or WaitsToConfirm)))
        .FirstOrDefault();

    /// <summary>Why no job between two primaries would start, however long it waited, without an override.</summary>
    public static string? WhyRefused(PairCase pair)
    {
        if (PairRules.LostCopies(pair.Source, pair.Target) is { } loss && !pair.AcceptsFewerCopies)
        {
            return $"{loss} Fix that first, or choose another target.";
        }

        return All.OfType<MoveCheck<PairCase>>().Where(check => check.Otherwise == Refused)
            .SelectMany(check => check.Objections(pair)).FirstOrDefault()?.Reason;
    }

    /// <summary>What a check objects to now, for a job between any two primaries. Null if it needs a job's slots.</summary>
    public static IEnumerable<Objection>? Survey(MoveCheck check, ClusterCase cluster, MovePolicy policy)
    {
        var shards = cluster.View.Shards.Where(shard => shard.Primary.Now is not null).ToList();
        var pairs = shards.Where(source => source.Primary.Line.Slots.Count > 0).SelectMany(source => shards
            .Where(target => target.Id != source.Id).Select(target => new PairCase(cluster.View.Topology, policy, source, target)));
        return (check switch
        {
            MoveCheck<ClusterCase> ofCluster => ofCluster.Objections(cluster),
            MoveCheck<PairCase> ofPair => pairs.SelectMany(ofPair.Objections),
            _ => null,
        })?.DistinctBy(objection => objection.Server.Id);
    }

    /// <summary>Why ShardConsole does not move slots in this cluster; null if it does.</summary>
    public static string? AdviceOnly(ClusterView view, MovePolicy policy)
    {
        var sources = view.Shards.Select(shard => shard.Primary).Where(primary => primary.Line.Slots.Count > 0);
        var reasons = sources.Select(primary => WhyNoSource(primary, view, policy)).ToList();
        return WhyNeverMoved(view, policy) ?? (reasons.Contains(null) ? null : reasons.FirstOrDefault());
    }

    /// <summary>The same, leaving out faults in the servers' setup.</summary>
    public static string? WhyNeverMoved(ClusterView view, MovePolicy policy)
    {
        if (policy.HasOwner)
        {
            return "The cluster's owner places the slots. ShardConsole only asks it for resizes.";
        }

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
            ? Diagnosis.Describe(denied, Diagnosis.Right(denied, policy.User, denied.Latest!.Setup.DeniedJobList!, FindingLevel.Moves))
            : null;
    }

    /// <summary>Why a primary could give no slot to any other; null if nothing is known against it, or it has none.</summary>
    public static string? WhyNoSource(Server primary, ClusterView view, MovePolicy policy)
    {
        var finding = Diagnosis.Start(primary, policy.User) ?? Diagnosis.Link(primary, view.Topology);
        return finding is null || primary.Line.Slots.Count == 0 ? null : Diagnosis.Describe(primary, finding);
    }

    private static IEnumerable<Objection?> LastSlots(SlotsCase slots) =>
    [
        Objection.If(slots.EmptiesSource, slots.Source.Primary, () =>
            $"The move would take the last slots of {slots.Source.Primary.Name}, which would turn it into a replica. Drain that primary "
            + "instead."),
    ];
}
