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
    public async Task A_setting_that_a_node_cannot_honour_is_refused_with_all_others_of_the_call(string setting)
    {
        await using var client = Join();

        Assert.Contains("immutable config (", await client.CallAsync($"CONFIG SET maxmemory 1mb {setting}"), StringComparison.Ordinal);
        Assert.Equal(0, Services.Config.Number("maxmemory"));
    }

    [Theory]
    [InlineData("loglevel", "debug")]
    [InlineData("tcp-keepalive", "60")]
    [InlineData("client-output-buffer-limit", "pubsub-limit")]
    public async Task A_setting_that_the_release_accepts_is_still_accepted(string name, string value)
    {
        await using var client = Join();

        await client.CallAsync($"CONFIG SET {name} {value}");

        Assert.Contains(value, await client.CallAsync($"CONFIG GET {name}"), StringComparison.Ordinal);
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
