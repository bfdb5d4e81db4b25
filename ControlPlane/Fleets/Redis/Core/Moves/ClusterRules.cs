using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The rules of <see cref="MoveChecks"/> that ask whether the cluster is stable.</summary>
internal static class ClusterRules
{
    // A failed node without slots holds nothing that could interfere. The target's replicas are checked with the target.
    public static IEnumerable<Objection?> Responds(ClusterCase cluster) => cluster.View.Servers
        .Where(s => s.Now is null && (!s.HasFailed || cluster.View.Topology.Owners.Contains(s.Id))).Select(Silent);

    public static Objection Silent(Server server) =>
        new(server, $"{server.Name}{(server.PollError == PollError.None ? " does not respond" : "")}: {server.Error}");

    public static IEnumerable<Objection?> NoOpenSlot(ClusterCase cluster) =>
        cluster.Answered.Select(server => Objection.Of(server, Diagnosis.OpenSlot(server)));

    public static IEnumerable<Objection?> Agrees(ClusterCase cluster) => cluster.Answered
        .Select(server => Objection.If(!server.Now!.IsClusterOk, server, () => $"{server.Name} reports cluster_state:fail."))
        .Concat(cluster.Answered.Select(server => Disagreement(cluster.View, server)));

    public static IEnumerable<Objection?> NoOtherJob(ClusterCase cluster) => cluster.View.Shards.Select(shard => shard.Primary)
        .SelectMany(primary => primary.LiveJobs.Where(job => !cluster.Ours.Contains(job.Slots)), (primary, job) =>
            new Objection(primary, $"{primary.Name} is running another tool's migration of slots {job.Slots.Brief()}."));

    private static Objection? Disagreement(ClusterView view, Server server)
    {
        var lines = server.Now!.View.DistinctBy(line => line.Id).ToDictionary(line => line.Id);
        return view.Shards.Select(s => s.Primary)
            .Where(p => lines.GetValueOrDefault(p.Id) is not { IsPrimary: true } line || line.Slots != p.Line.Slots)
            .Select(p => new Objection(server, $"{server.Name} does not agree yet on the role or the slots of {p.Name}.")).FirstOrDefault();
    }
}
