using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd;

/// <summary>An admin operation that a node accepts ends with a result or a reason.</summary>
[Trait("Tier", "Slow")]
public sealed class AcceptedOperationTests
{
    [Fact]
    public async Task A_check_whose_leader_loses_its_majority_says_so_and_is_repeated()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, 1);
        var (shard, leader, followers) = await StartBlockedCheckAsync(cluster);

        await followers[1].KillAsync();
        await ReportAsync(cluster, shard, report => report.Detail.Contains("leader changed", StringComparison.Ordinal));
        followers.ForEach(node => node.Start());

        var result = await ReportAsync(cluster, shard, report => report.Outcome == CheckOutcome.Equal);
        Assert.Contains((await cluster.Admin.StateAsync(leader)).Node, result.Compared);
    }

    [Fact]
    public async Task A_check_whose_leader_is_killed_is_repeated_by_the_next_leader()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, 1);
        var (shard, leader, followers) = await StartBlockedCheckAsync(cluster);

        await leader.KillAsync();
        followers[0].Start();
        leader.Start();

        var result = await ReportAsync(cluster, shard, report => report.Outcome == CheckOutcome.Equal);
        Assert.StartsWith("test", result.By, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_result_of_a_check_outlives_its_leader()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, 1);
        var (shard, leader, followers) = await StartBlockedCheckAsync(cluster);
        followers[0].Start();
        await ReportAsync(cluster, shard, report => report.Outcome == CheckOutcome.Equal);

        await leader.KillAsync();
        leader.Start();

        Assert.Equal(3, (await ReportAsync(cluster, shard, report => report.Outcome == CheckOutcome.Equal)).Compared.Length);
    }

    [Fact]
    public async Task A_leader_transfer_to_a_node_that_is_down_is_refused()
    {
        await using var cluster = await TestCluster.StartAsync(3, null, 1);
        var down = (await cluster.Admin.StateAsync(cluster.Nodes[2])).Node;
        var shard = (await cluster.MapAsync()).Shards.First(s => s.PreferredLeader != down);
        await cluster.Nodes[2].KillAsync();
        await Eventually.TrueAsync("gossip declares the node dead", async () =>
            (await Task.WhenAll(cluster.Nodes.Take(2).Select(cluster.Admin.StateAsync)))
            .All(state => state.Gossip.Any(member => member.Node == down && member.State == "dead")));

        var transfer = new TransferLeader(shard.PreferredLeader, down, "test", "");
        var answer = await cluster.Admin.ChangeAsync(HttpMethod.Post, AdminRoutes.LeaderOf(shard.Id), transfer);

        Assert.Equal((false, "dead-node"), (answer.Accepted, answer.Error));
    }

    /// <summary>Starts a check that cannot finish, because the first follower is down.</summary>
    private static async Task<(ShardId Shard, NodeProcess Leader, List<NodeProcess> Followers)> StartBlockedCheckAsync(TestCluster cluster)
    {
        await cluster.WaitUntilSettledAsync();
        var map = await cluster.MapAsync();
        var shard = map.Shards[0].Id;
        var leader = await cluster.LeaderOfAsync(shard);
        var followers = cluster.Nodes.Where(node => node != leader).ToList();
        await followers[0].KillAsync();
        await Eventually.TrueAsync("the check is accepted", async () => (await cluster.Admin.CheckAsync(leader, shard)).Shards.Length > 0);

        // After a committed write, the running follower has also received the announcement.
        var key = Keys.In(new SegmentId((ushort)map.Owners.IndexOf(shard)), map.SegmentCount, 1, "k").First();
        (await cluster.ExecuteAtLeaderAsync(shard, "SET", key, "1")).Connection.Dispose();
        return (shard, leader, followers);
    }

    private static Task<CheckReport> ReportAsync(TestCluster cluster, ShardId shard, Func<CheckReport, bool> condition) =>
        Eventually.ValueAsync($"a report of {shard}", async () =>
            (await Task.WhenAll(cluster.Nodes.Where(node => node.IsRunning).Select(cluster.Admin.IntegrityAsync)))
            .SelectMany(node => node.Shards).FirstOrDefault(s => s.Shard == shard && s.Last is not null && condition(s.Last))?.Last);
}
