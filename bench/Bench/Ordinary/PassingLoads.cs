namespace ShardConsole.Bench;

/// <summary>Overloads that moves cannot keep up with. They should cause few plans, and one message at most.</summary>
internal static class PassingLoads
{
    private const int KeySeconds = 60, Keys = 5, ExportSeconds = 150;

    public static IReadOnlyList<Phase> All { get; } =
        [new("wandering", PhaseStage.OnRequest, WanderAsync), new("export", PhaseStage.OnRequest, ExportAsync)];

    // As the window of a rate limiter does, another key each minute saturates whichever primary has it.
    private static async Task WanderAsync(Scene scene)
    {
        var level = 0.5;
        for (var round = 0; round < Keys; round++)
        {
            var key = new Request(0, CacheKeys.Posts, scene.Random.Next(CacheKeys.PerFamily), IsWrite: false);
            scene.Journal.Note($"{CacheKeys.NameOf(key)} is hot on {scene.Cluster.Primary(scene.Cluster.ShardOf(key)).Name}");
            for (var second = 0; second < KeySeconds; second++)
            {
                scene.Load.Traffic = new Traffic(ViralLevel: level) { ViralKeys = [key] };
                await Task.Delay(1000);
                level = Math.Min(5, level * (scene.Meter.Latest[scene.Cluster.ShardOf(key)] < 0.97 ? 1.05 : 0.99));
            }
        }

        scene.Journal.Current.Incident = scene.Journal.Current.Messages.FirstOrDefault()?.Incident;
        scene.Journal.Current.Missed += scene.Journal.Current.Incident is null ? 1 : 0;
    }

    private static async Task ExportAsync(Scene scene)
    {
        foreach (var primary in scene.ShardsInTurn().Select(scene.Cluster.Primary))
        {
            scene.Journal.Note($"SCAN and DUMP take {primary.Name} to 90 %");
            using var pipe = new RespPipe(primary.Port);
            await using var client = await new PeakCluster([], [primary.Port], []).ConnectAsync();
            var (began, used, cursor) = (scene.Journal.Now, primary.QuotaSeconds, "0");
            while (scene.Journal.Now - began < ExportSeconds)
            {
                if (primary.QuotaSeconds - used < 0.9 * (scene.Journal.Now - began))
                {
                    var page = pipe.Query("SCAN", cursor, "COUNT", "100");
                    await Task.WhenAll(page.Skip(1).Select(key => client.GetDatabase().KeyDumpAsync(key)));
                    cursor = page[0];
                }

                await Task.Delay(4);
            }
        }

        scene.Journal.Current.Incident = scene.Journal.Current.Messages.FirstOrDefault()?.Incident;
    }
}
