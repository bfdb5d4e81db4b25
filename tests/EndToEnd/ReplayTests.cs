using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd;

[Trait("Tier", "Slow")]
public sealed class ReplayTests : IDisposable
{
    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    public async Task A_replayed_log_follows_a_migration_without_an_error_and_finds_all_its_writes()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await cluster.WaitUntilSettledAsync();
        await cluster.Admin.LimitAsync(TestCluster.Patient with { RetainSeconds = 0 });
        var move = await SegmentMove.PickAsync(cluster, otherLeader: true);
        string[] keys = [.. move.Keys(12, "r"), .. move.KeysElsewhere(12)];
        var endpoints = cluster.Nodes.Select(node => $"127.0.0.1:{node.ClientPort}");
        await using var replay = ReplayProcess.Start(WriteLog(keys), endpoints, "--speed-up", "100", "--write-share", "0.5");
        await replay.SendsOnAsync();

        var ended = await cluster.WaitForMigrationAsync(await move.StartAsync(), "ends", m => m.Phase.IsEnded());

        await replay.SendsOnAsync();
        var report = await replay.StopAsync();
        Assert.Equal(MigrationPhase.Done, ended.Phase);
        Assert.Equal((0, 0), (report.GetProperty("lost").GetInt64(), report.GetProperty("errors").GetInt64()));
        Assert.InRange(report.GetProperty("verifiedKeys").GetInt64(), keys.Length / 2, keys.Length);
    }

    /// <summary>A request a second for a day, so that the replay outlasts every wait of the test.</summary>
    private string WriteLog(string[] keys)
    {
        var (path, begin) = (Path.Combine(folder, "log.csv"), new DateTimeOffset(2026, 1, 5, 0, 0, 0, TimeSpan.Zero));
        var rows = Enumerable.Range(0, 86_400).Select(second => $"{begin.AddSeconds(second):s}Z,{keys[second % keys.Length]},GET");
        File.WriteAllLines(path, rows.Prepend("timestamp,key,op"));
        return path;
    }
}
