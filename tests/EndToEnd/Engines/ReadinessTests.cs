using ShardConsole.ControlPlane.Contracts;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>What keeps a move from working, or changes what clients see, is found before the move or named after it.</summary>
[Trait("Tier", "Slow")]
public sealed class ReadinessTests
{
    private const string Replication = "user repl on >pw +psync +replconf +ping +cluster|syncslots";

    [Fact]
    public async Task A_primaryuser_that_may_only_replicate_makes_plans_advice()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, [Replication, "primaryuser repl", "primaryauth pw"]);

        Assert.Contains("may not run SELECT, SET", scene.Steering.State.AdviceOnly, StringComparison.Ordinal);
        Assert.NotNull(scene.Steering.State.BlockedSource);
    }

    [Fact]
    public async Task A_command_that_the_targets_ACL_refuses_is_named_after_one_attempt()
    {
        string[] settings = [$"{Replication} +select +@write +pfcount -xgroup ~*", "primaryuser repl", "primaryauth pw"];
        await using var scene = await Scene.StartAsync(Engine.Valkey, settings);
        await scene.Cluster.A.RunAsync($"XGROUP CREATE {EngineCluster.Key(2, 99)} readers $ MKSTREAM");

        var move = await scene.Steering.MoveAsync(0, scene.Cluster.B);

        var aborted = await scene.Steering.UntilAsync(move, "it is aborted", m => m.Phase == MigrationPhase.Aborted);
        Assert.Contains("denies the user repl the command xgroup|create", aborted.Log[^1].Reason, StringComparison.Ordinal);
        Assert.Equal(1, aborted.Attempt);
    }

    [Fact]
    public async Task A_module_that_has_not_opted_in_makes_plans_advice()
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-module-");
        try
        {
            await using var scene = await Scene.StartAsync(Engine.Valkey, [$"loadmodule {await EmptyModule.BuildAsync(folder.FullName)}"]);

            Assert.Contains("module empty does not support atomic", scene.Steering.State.AdviceOnly, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task No_slot_moves_to_a_server_without_its_keyspace_notifications(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine, prepare: c => c.A.RunAsync("CONFIG SET notify-keyspace-events Ex"));

        var refusal = await scene.Steering.AbortedAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));

        Assert.Contains("subscribers would miss keyspace notifications", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_from_Redis_with_client_tracking_is_done_only_when_its_keys_are_deleted()
    {
        await using var scene = await Scene.StartAsync(Engine.Redis8, prepare: cluster => cluster.FillAsync([3], 4000));
        using var tracking = await scene.Cluster.A.ConnectAsync();
        await tracking.ExecuteAsync("CLIENT", "TRACKING", "ON");
        await scene.Cluster.A.RunAsync("DEBUG ASM-TRIM-METHOD default 1000");

        var move = await scene.Steering.MoveAsync(0, scene.Cluster.B);

        await scene.Steering.WaitsAsync(move, "still deleting");
        await scene.Cluster.A.RunAsync("DEBUG ASM-TRIM-METHOD default 0");
        await scene.Steering.DoneAsync(move);
        Assert.Equal(0, (await scene.Cluster.A.InfoAsync()).Keys);
    }

    [Fact]
    public async Task A_move_is_followed_on_a_server_with_a_long_list_of_ended_jobs()
    {
        await using var scene = await Scene.StartAsync(Engine.Valkey, prepare: async cluster =>
        {
            // A target that is stalled lets no job succeed before it is cancelled.
            cluster.C.Stall();
            for (var job = 0; job < 120; job++)
            {
                await cluster.A.RunAsync($"CLUSTER MIGRATESLOTS SLOTSRANGE 500 500 NODE {cluster.C.Id}");
                await cluster.A.RunAsync("CLUSTER CANCELSLOTMIGRATIONS");
            }

            cluster.C.Resume();
        });

        await scene.Steering.DoneAsync(await scene.Steering.MoveAsync(0, scene.Cluster.B));
        await scene.AssertOwnerAsync(scene.Cluster.B);
    }

    [Theory]
    [InlineData(Engine.Valkey)]
    [InlineData(Engine.Redis8)]
    public async Task The_clients_behind_redirects_and_load_without_a_key_are_named(Engine engine)
    {
        await using var scene = await Scene.StartAsync(engine);
        scene.Steering.Settings = scene.Steering.Settings with { Servers = [new("*") { CpuMillicores = 10 }] };
        await using var tenant = new Requests(scene.Cluster.A, 5, $"GET {EngineCluster.Key(1)}");
        using var stale = await scene.Cluster.A.ConnectAsync();
        using var curious = await scene.Cluster.A.ConnectAsync();
        await stale.ExecuteAsync("CLIENT", "SETNAME", "<b>stale</b>");
        await curious.ExecuteAsync("CLIENT", "SETNAME", "curious");
        string? NameOf(string cause) => scene.Steering.Node(scene.Cluster.A).Account?.ClientsOf(cause)?[0].Client.Name;

        await Eventually.TrueAsync("both are named", async () =>
        {
            for (var i = 0; i < 30; i++)
            {
                await stale.ExecuteAsync("GET", EngineCluster.Key(6000));
                await curious.ExecuteAsync("CLUSTER", "SHARDS");
            }

            return (NameOf(CommandLoad.Redirects), NameOf("cluster|shards")) == ("<b>stale</b>", "curious");
        });
    }
}
