using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd.Soaks;

/// <summary>Compares every replica of every group with the others.</summary>
internal static class ReplicaComparison
{
    /// <summary>Call it after a restart of all nodes, which forget their earlier checks.</summary>
    /// <returns>The report of each shard.</returns>
    public static async Task<List<CheckReport>> RunAsync(AdminClient admin, IReadOnlyList<NodeProcess> nodes, Func<string> evidence)
    {
        var reports = new List<CheckReport>();
        foreach (var shard in (await admin.ClusterAsync(nodes[0])).Map.Shards.Where(shard => shard.Replicas.Length > 1))
        {
            async Task<CheckReport?> ReportAsync()
            {
                foreach (var node in nodes)
                {
                    var status = (await admin.IntegrityAsync(node)).Shards.FirstOrDefault(of => of.Shard == shard.Id);
                    if (status?.Last is { Outcome: not (CheckOutcome.Incomplete or CheckOutcome.HandedOver), Silent: [] } report)
                    {
                        return report;
                    }

                    _ = status is { Leads: true, Step: "" } ? await admin.CheckAsync(node, shard.Id) : null;
                }

                return null;
            }

            reports.Add(await Eventually.ValueAsync($"the replicas of {shard.Id} are compared", ReportAsync, evidence));
        }

        string[] states = [];
        await Eventually.TrueAsync(
            "the replicas of the meta group agree",
            async () => (states = await Task.WhenAll(nodes.Select(node => MetaStateAsync(admin, node)))).Distinct().Count() == 1,
            () => $"{string.Join('\n', states)}\n{evidence()}");
        return reports;
    }

    private static async Task<string> MetaStateAsync(AdminClient admin, NodeProcess node)
    {
        var cluster = await admin.ClusterAsync(node);
        var migrations = (await admin.MigrationsAsync(node)).Select(one => $"{one.Id}:{one.Phase}:{one.Log.Length}");
        return $"{cluster.Map.Epoch} {cluster.Map.Digest():x} {cluster.Limits} {string.Join(' ', migrations)}";
    }
}
