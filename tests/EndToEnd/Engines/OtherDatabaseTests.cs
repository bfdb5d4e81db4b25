using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Valkey with several databases, for a user with the documented rights, which do not include SELECT.</summary>
public sealed class OtherDatabaseTests(ITestOutputHelper output)
{
    private const int KeysPerTag = 10_000;

    private const string Rights = "+ping +info +cluster|info +cluster|nodes +cluster|slot-stats +cluster|countkeysinslot "
        + "+cluster|getkeysinslot +memory|usage %R~* +object|idletime +object|freq +config|get "
        + "+cluster|getslotmigrations +cluster|migrateslots +cluster|cancelslotmigrations +client|pause +client|unpause";

    private static readonly string[] Settings = ["cluster-databases 2", $"user console on >secret {Rights}"];

    [Theory]
    [Trait("Tier", "Slow")]
    [InlineData(0)]
    [InlineData(1)]
    public Task Jobs_are_sized_by_the_keys_of_every_database(int database) => MoveTagsAsync(database, tags: 4);

    [Theory]
    [Trait("Tier", "Soak")]
    [InlineData(0)]
    [InlineData(1)]
    public Task A_million_keys_move_in_many_jobs(int database) => MoveTagsAsync(database, tags: 100);

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task Keys_that_cannot_be_counted_do_not_move()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, Settings, async cluster =>
        {
            await FillAsync(cluster.A, database: 1, slot: 3, keys: 1000);
            await cluster.RunOnAllAsync("ACL SETUSER console -cluster|slot-stats");
        }, SignIn);
        var steering = scene.Steering;

        var reason = await steering.AbortedAsync(await steering.MoveAsync(0, scene.Cluster.B));

        Assert.Contains("outside database 0", reason, StringComparison.Ordinal);
        Assert.Contains("+cluster|slot-stats", reason, StringComparison.Ordinal);
        Assert.Empty(await scene.Cluster.B.JobsAsync());
        var report = (await steering.ReportsAsync(scene.Cluster.A, 1))[^1];
        Assert.Equal((await scene.Cluster.A.InfoAsync()).Keys, report.Segments.Sum(segment => segment.Keys));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_small_key_in_database_0_does_not_stand_for_large_keys_in_another()
    {
        await using var scene = await Scene.StartAsync(
            Engine.Valkey, Settings, cluster => FillAsync(cluster.A, database: 1, slot: 1, keys: 2000, valueBytes: 10_000), SignIn);
        var (steering, source) = (scene.Steering, scene.Cluster.A);

        await Eventually.TrueAsync("the slots are sampled", async () => (await source.InfoAsync()).Commands.Contains("memory|usage"));
        var report = (await steering.ReportsAsync(source, 2))[^1];

        var bytes = report.Segments.Single(segment => segment.Segment == steering.State.Layout.SegmentOf(1)).DataBytes;
        Assert.InRange(bytes, 16_000_000, 26_000_000);
    }

    private static void SignIn(RedisOptions options) => options.Seeds = $"redis://console:secret@{options.Seeds}";

    private static async Task FillAsync(EngineServer server, int database, int slot, int keys, int valueBytes = 1)
    {
        const string Script = "for i = 1, ARGV[1] do redis.call('SET', KEYS[1] .. ':' .. i, ARGV[2]) end return 1";
        using var connection = await server.ConnectAsync();
        await connection.ExecuteAsync("SELECT", $"{database}");
        var reply = await connection.ExecuteAsync("EVAL", Script, "1", EngineCluster.Key(slot), $"{keys}", new string('v', valueBytes));
        Assert.Equal(":1", reply.ToString());
    }

    private async Task MoveTagsAsync(int database, int tags)
    {
        var slots = Enumerable.Range(1, tags).Select(tag => 32 * tag).ToList();
        await using var scene = await Scene.StartAsync(Engine.Valkey, Settings, async cluster =>
        {
            foreach (var slot in slots)
            {
                await FillAsync(cluster.A, database, slot, KeysPerTag);
            }
        }, SignIn);
        var (steering, source, target) = (scene.Steering, scene.Cluster.A, scene.Cluster.B);
        await steering.UntilAsync("the target has a shard", state => state.Nodes.Any(n => n.ServerId == target.Id && n.Replicas.Count > 0));
        StartMigration Move(int slot, int index) => new(
            new string('a', 64), index + 1, steering.State.Layout.SegmentOf(slot), steering.ShardOf(source), steering.ShardOf(target),
            "test", "test");

        var moves = new List<MigrationStatus>();
        foreach (var answer in await steering.Fleet.StartMovesAsync([.. slots.Select(Move)], default))
        {
            Assert.True(answer.Accepted, answer.Detail);
            moves.Add(await steering.DoneAsync(answer.Id));
        }

        // Later jobs depend on the stalls that were measured, but the first has the 120 ms of two tags.
        var jobs = await source.JobsAsync();
        output.WriteLine($"{jobs.Count} jobs; the longest stall was {moves.Max(move => move.StallMs):0} ms.");
        Assert.All(moves, move => Assert.Equal(KeysPerTag, move.TotalKeys));
        Assert.Equal(slots[..2], slots.Intersect(jobs.Last(job => job.Slots.Slots.Contains(slots[0])).Slots.Slots));
        Assert.Equal(tags * KeysPerTag, (await target.InfoAsync()).Keys);
        Assert.False((await source.InfoAsync()).HasOtherDatabases);
    }
}
