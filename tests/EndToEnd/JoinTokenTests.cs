using System.Text;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Security;

namespace ShardConsole.EndToEnd;

/// <summary>Nodes that have nothing but a join token, a seed and an empty folder.</summary>
[Trait("Tier", "Slow")]
public sealed class JoinTokenTests
{
    [Fact]
    public async Task A_node_joins_by_its_token_alone_and_starts_again_without_it()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var node = cluster.JoinBy(Token(cluster.Key, TimeSpan.FromHours(1)), "n2");
        await ServesAsync(cluster, node);
        Assert.Contains("fetched the cluster key with join token 0000000000000000", cluster.Nodes[0].Output, StringComparison.Ordinal);

        await node.KillAsync();
        node.JoinToken = "";
        node.Start();
        await ServesAsync(cluster, node);
    }

    [Fact]
    public async Task A_token_that_has_expired_or_is_of_another_cluster_ends_the_start_with_its_reason()
    {
        await using var cluster = await TestCluster.StartAsync(1);
        var late = cluster.JoinBy(Token(cluster.Key, TimeSpan.FromHours(-1)), "late");
        await late.WaitForExitAsync();
        var foreign = cluster.JoinBy(Token("the key of another cluster", TimeSpan.FromHours(1)), "foreign");
        await foreign.WaitForExitAsync();

        Assert.Equal((2, 2), (late.ExitCode, foreign.ExitCode));
        Assert.Contains("the token expired at", late.Output, StringComparison.Ordinal);
        Assert.Contains("the token was not issued by its cluster", foreign.Output, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(late.Folder, "cluster.key")));
        await Eventually.TrueAsync("the member tells who was refused", () => Task.FromResult(cluster.Nodes[0].Output.Contains("its join token 0000000000000000 expired at", StringComparison.Ordinal)), () => cluster.Output);
    }

    private static string Token(string key, TimeSpan life) =>
        JoinToken.Issue(Encoding.UTF8.GetBytes(key), new byte[JoinToken.IdBytes], TimeProvider.System.GetUtcNow() + life).Text;

    /// <summary>Ends when the node leads shards of its own and a client is answered by it.</summary>
    private static async Task ServesAsync(TestCluster cluster, NodeProcess node)
    {
        await Eventually.TrueAsync("the node leads shards of its own", async () => await cluster.Admin.IsHealthyAsync(node) && (await cluster.LedByAsync(node)).Count > 0, () => cluster.Output);
        using var client = await RespConnection.OpenAsync(node.ClientPort);
        Assert.Equal("+PONG", (await client.ExecuteAsync("PING")).ToString());
    }
}
