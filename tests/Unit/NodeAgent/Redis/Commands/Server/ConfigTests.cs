using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Server;

public sealed class ConfigTests : ToolsNode
{
    [Theory]
    [InlineData("appendonly no")]
    [InlineData("min-replicas-to-write 2")]
    [InlineData("requirepass secret")]
    [InlineData("notify-keyspace-events KEA")]
    [InlineData("timeout 60")]
    public async Task A_setting_that_a_node_cannot_honour_is_refused_with_all_others_of_the_call(string setting)
    {
        await using var client = Join();

        Assert.Contains("immutable config (", await client.CallAsync($"CONFIG SET maxmemory 1mb {setting}"), StringComparison.Ordinal);
        Assert.Equal(0, Services.Config.Number("maxmemory"));
    }

    [Fact]
    public void The_manual_names_every_parameter()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "reference", "redis-tools.md"));
        var all = ConfigCatalog.Live(Services.Facts).Concat(ConfigCatalog.Inert)
            .Concat(ConfigCatalog.Immutable(Services.Options, Services.Facts));

        Assert.Equal([], all.Select(parameter => parameter.Name).Where(name => !page.Contains($"`{name}`", StringComparison.Ordinal)));
    }
}
