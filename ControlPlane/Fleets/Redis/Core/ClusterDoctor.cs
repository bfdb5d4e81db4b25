using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core;

/// <summary>Reports on a cluster: each server's conditions and setup, and the checks of a move as they would end now.</summary>
internal static class ClusterDoctor
{
    /// <summary>Objections that are listed per check. The doctor lists those of every server.</summary>
    private const int MostObjections = 3;

    /// <param name="ours">The slots of each of our running jobs.</param>
    public static IReadOnlyList<NodeDiagnosis> Diagnose(Topology topology, MovePolicy policy, IReadOnlySet<SlotSet> ours)
    {
        var view = ClusterView.Of(topology, new ClusterRecord(""), SlotLayout.Even(64), default).View;
        var canMove = view.Shards.All(shard => shard.Primary.Now?.Setup.Dialect != MigrationDialect.None);

        // One poll cannot tell a lag from a replica's usual distance. A broken link is a condition of its own.
        var objections = MoveChecks.All.Where(check => canMove && check.Id != "replicas")
            .SelectMany(check => MoveChecks.Survey(check, new ClusterCase(view, ours), policy) ?? [], (check, found) => (
                found.Server.Id,
                Finding: found.Finding
                    ?? new(check.Otherwise == CheckConsequence.Refused ? FindingLevel.Moves : FindingLevel.Note, found.Reason)))
            .ToLookup(found => found.Id, found => found.Finding);

        IEnumerable<Finding> Findings(Server server) =>
        [
            .. ServerConditions.Of(server, topology).Select(ServerConditions.FindingOf),
            .. Diagnosis.Of(server, topology, policy.User),
            .. server.Now is null ? [] : objections[server.Id],
            .. canMove ? HoldRules.Findings(server) : [],
            .. canMove && server.Line.IsPrimary && MemoryRoom.WhyNoTarget(server, policy) is { } full
                ? [new Finding(FindingLevel.Moves, full)] : Array.Empty<Finding>(),
        ];

        return Of(topology, Findings);
    }

    /// <summary>Leaves out what only moves need.</summary>
    public static IReadOnlyList<NodeDiagnosis> ForWatching(Topology topology, string user) => Of(topology, server =>
    [
        .. ServerConditions.Of(server, topology).Select(ServerConditions.FindingOf),
        .. Diagnosis.Of(server, topology, user).Where(finding => finding.Level == FindingLevel.Watching),
        .. (server.Now?.Setup.Denied ?? []).Where(right => WatchRights.IsOfUse(right, server.Now!.Info))
            .Select(right => Diagnosis.Right(server, user, right, FindingLevel.Note)),
    ]);

    public static IReadOnlyList<MigrationCheck> Checks(ClusterCase cluster, MovePolicy policy) =>
    [
        .. MoveChecks.All.Select(check => new MigrationCheck(
            check.Id, check.Requirement, check.Otherwise,
            MoveChecks.Survey(check, cluster, policy)?.Take(MostObjections).Select(found => found.Reason).ToList())
        {
            NotChecked = cluster.Answered.Select(check.Caveat).FirstOrDefault(caveat => caveat is not null),
        }),
    ];

    private static List<NodeDiagnosis> Of(Topology topology, Func<Server, IEnumerable<Finding>> findings) =>
    [
        .. topology.Servers.Select(s => new NodeDiagnosis(
            s.Name, s.Line.IsPrimary ? "primary" : s.Line.PrimaryId is null ? "unknown" : "replica", s.Now?.Info.Version ?? "",
            [.. findings(s).Select(finding => Diagnosis.Allowed(s, finding)).Distinct().OrderByDescending(f => f.Level)])),
    ];
}
