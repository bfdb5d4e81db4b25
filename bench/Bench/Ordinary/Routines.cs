namespace ShardConsole.Bench;

/// <summary>What happens to a healthy cache. None of it needs a person or a move.</summary>
internal static class Routines
{
    public static IReadOnlyList<Phase> All { get; } =
    [
        new("drift", PhaseStage.Routine, DriftAsync),
        new("bgsave", PhaseStage.Routine, scene => ForkAsync(scene, "BGSAVE SCHEDULE", "rdb_bgsave_in_progress:0"))
        {
            NeedsValkey = true,
        },
        new("aof-rewrite", PhaseStage.Routine, scene => ForkAsync(scene, "BGREWRITEAOF", "aof_rewrite_in_progress:0"))
        {
            NeedsValkey = true,
        },
        new("failovers", PhaseStage.Routine, FailoversAsync) { NeedsValkey = true },
        new("console-restart", PhaseStage.Routine, scene => scene.Console.RestartAsync()),
        new("rolling-restart", PhaseStage.Routine, RollingRestartAsync),
        new("resync", PhaseStage.Routine, ResyncAsync) { NeedsValkey = true },
        new("deploy", PhaseStage.Routine, DeployAsync),
        new("scan", PhaseStage.Routine, ScanAsync),
        new("burst", PhaseStage.Routine, BurstAsync),
    ];

    public static async Task BurstAsync(Scene scene)
    {
        scene.Load.Traffic = new Traffic(scene.Between(2.1, 2.4));
        scene.Journal.Note($"a burst of {scene.Load.Traffic.Level:0.0} times the traffic");
        await scene.WaitAsync(12, 18);
        scene.Load.Traffic = new Traffic();
    }

    // The hot keys drift in every phase. Here the level does too.
    private static async Task DriftAsync(Scene scene)
    {
        for (var step = 0; step < 4; step++)
        {
            scene.Load.Traffic = new Traffic(scene.Between(0.85, 1.15));
            await scene.WaitAsync(5, 10);
        }
    }

    private static async Task ForkAsync(Scene scene, string command, string finished)
    {
        foreach (var primary in scene.ShardsInTurn().Select(scene.Cluster.Primary))
        {
            scene.Journal.Note($"{primary.Name}: {primary.Query(command.Split(' '))[0]}");
            await primary.WaitForAsync("INFO persistence", finished);
        }
    }

    private static async Task FailoversAsync(Scene scene)
    {
        foreach (var shard in scene.ShardsInTurn())
        {
            await FailOverAsync(scene, shard);
            await scene.WaitAsync(3, 8);
        }
    }

    private static async Task FailOverAsync(Scene scene, int shard)
    {
        var (primary, replica) = (scene.Cluster.Primary(shard), scene.Cluster.Replica(shard));
        scene.Journal.Note($"{replica.Name} takes over from {primary.Name}");

        // Valkey abandons a planned failover after five seconds, as when the voters still hold a restarted replica for failed.
        for (var second = 0; second < 60 && replica.Query("ROLE")[0] != "master"; second++)
        {
            if (second % 10 == 0)
            {
                replica.Query("CLUSTER", "FAILOVER");
            }

            await Task.Delay(1000);
        }

        await primary.WaitForSyncAsync();
    }

    private static async Task RollingRestartAsync(Scene scene)
    {
        foreach (var shard in scene.ShardsInTurn())
        {
            var primary = scene.Cluster.Primary(shard);
            await RestartAsync(scene, scene.Cluster.Replica(shard));
            if (scene.Cluster.Nodes is not null)
            {
                // A node hands its shards over by itself, and gets them back.
                await scene.WaitAsync(8, 12);
                continue;
            }

            await FailOverAsync(scene, shard);
            await RestartAsync(scene, primary);
        }
    }

    private static async Task RestartAsync(Scene scene, CacheServer replica)
    {
        scene.Journal.Note($"{replica.Name} restarts");
        await replica.StopAsync();
        await scene.WaitAsync(6, 12);
        replica.Start();
        replica.Limit();
        await replica.WaitForSyncAsync();
    }

    // With a new replication id, the primary refuses a partial resync.
    private static async Task ResyncAsync(Scene scene)
    {
        var shard = scene.AnyShard();
        var (primary, replica, before) = (scene.Cluster.Primary(shard), scene.Cluster.Replica(shard), scene.Cluster.Sum("sync_full"));
        primary.Query("DEBUG", "CHANGE-REPL-ID");
        replica.Query("CLIENT", "KILL", "TYPE", "master");
        await replica.WaitForSyncAsync();
        scene.Journal.Note($"full syncs of {replica.Name}: {scene.Cluster.Sum("sync_full") - before}");
    }

    private static async Task DeployAsync(Scene scene)
    {
        scene.Load.Traffic = new Traffic(Level: 0);
        await scene.WaitAsync(16, 24);
        scene.Load.Traffic = new Traffic();
        using var connections = new Cleanup();
        var count = scene.Random.Next(2700, 3300);
        scene.Journal.Note($"the traffic returns with {count} connections");
        for (var i = 0; i < count; i++)
        {
            connections.Add(new RespPipe(scene.Cluster.Primary(i % CacheCluster.Shards).Port)).Query("PING");
        }

        await scene.WaitAsync(15, 20);
    }

    private static async Task ScanAsync(Scene scene)
    {
        foreach (var shard in scene.ShardsInTurn())
        {
            var primary = scene.Cluster.Primary(shard);
            var (target, seconds) = (scene.Meter.Recent[shard] + scene.Between(0.45, 0.55), scene.Between(26, 36));
            scene.Journal.Note($"SCAN takes {primary.Name} to {target:0 %} for {seconds:0} s");
            using var pipe = new RespPipe(primary.Port);
            var (began, used, cursor) = (scene.Journal.Now, primary.QuotaSeconds, "0");
            while (scene.Journal.Now - began < seconds)
            {
                if (primary.QuotaSeconds - used < target * (scene.Journal.Now - began))
                {
                    cursor = pipe.Query("SCAN", cursor, "MATCH", "cart:*", "COUNT", "1000")[0];
                }

                await Task.Delay(4);
            }

            scene.JudgeCause(primary, (await scene.Console.ExplainAsync(primary))["causes"], cause => $"{cause["command"]}" == "scan");
        }
    }
}
