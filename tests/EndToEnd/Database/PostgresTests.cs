using ShardConsole.EndToEnd.Harness;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.Database;

[Trait("Tier", "Slow")]
public sealed class PostgresTests
{
    [Fact]
    public async Task A_control_plane_forecasts_on_PostgreSQL_and_leaves_its_folder_empty()
    {
        using var server = PostgresServer.Launch();
        server.Stop();
        server.Start();
        var url = server.CreateDatabase();
        await using var console = await ConsoleProcess.StartAsync(
            ConsoleProcess.ShortHistory, "--database", url, "--fleet", "simulated", "--nodes", "3", "--segments", "64");

        await Eventually.TrueAsync(
            "a forecast and a finished job are stored",
            () => Task.FromResult(PostgresServer.Execute(
                url, "SELECT EXISTS (SELECT FROM forecasts) AND EXISTS (SELECT FROM hangfire.job WHERE statename = 'Succeeded')") is true),
            () => console.Output);

        Assert.Empty(Directory.GetFileSystemEntries(console.Folder));
        Assert.DoesNotContain("fail:", console.Output, StringComparison.Ordinal);
    }
}
