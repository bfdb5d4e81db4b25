using System.Text.Json.Nodes;

namespace ShardConsole.Bench;

/// <summary>A few keys saturate one primary while the others have room. The policy should mend that without a person.</summary>
internal static class ViralKeys
{
    private const double LimitSeconds = 180;
    private const double RampSeconds = 10;
    private const double NamingSeconds = 20;

    /// <summary>Relief has to last this long.</summary>
    private const double CalmSeconds = 25;

    private const double Saturated = 0.97;
    private const int Changes = 3;

    public static async Task StayAsync(Scene scene)
    {
        if (!await RunAsync(scene, LimitSeconds))
        {
            scene.Journal.Current.Missed++;
        }
    }

    public static async Task ChangeAsync(Scene scene)
    {
        for (var round = 0; round < Changes; round++)
        {
            await RunAsync(scene, scene.Between(60, 90));
        }
    }

    // Returns whether moves relieved the primary in time.
    private static async Task<bool> RunAsync(Scene scene, double limitSeconds)
    {
        await scene.Cluster.RefreshAsync();
        var (cluster, journal, shard) = (scene.Cluster, scene.Journal, scene.AnyShard());
        var (primary, keys) = (cluster.Primary(shard), Choose(scene, shard));
        journal.Current.ViralKeys += keys.Count;
        journal.Note($"viral on {primary.Name}: {string.Join(", ", keys.Select(k => $"{CacheKeys.NameOf(k)} ({CacheKeys.SlotOf(k)})"))}");
        scene.Load.Traffic = new Traffic(ViralLevel: scene.Between(0.45, 0.55)) { ViralKeys = keys };

        var (began, troubledAt, movedBefore) = (journal.Now, journal.Now, cluster.MovedSlots);
        JsonNode? causes = null;
        while (journal.Now - began < limitSeconds)
        {
            await Task.Delay(1000);
            var isInPlace = keys.TrueForAll(key => cluster.ShardOf(key) == shard);
            if (cluster.MovedSlots == movedBefore || scene.Meter.Recent.Max() > CacheMeter.Overloaded)
            {
                troubledAt = journal.Now;
            }
            else if (journal.Now - troubledAt >= CalmSeconds)
            {
                break;
            }

            // What a read of a hot key costs depends on the machine, so the reads grow until the primary is saturated.
            if (isInPlace && journal.Now - began is > 2 and < RampSeconds && scene.Meter.Latest[shard] < Saturated)
            {
                var growth = cluster.Nodes is null ? 1.08 : 1.3;
                scene.Load.Traffic = scene.Load.Traffic with { ViralLevel = growth * scene.Load.Traffic.ViralLevel };
            }

            if (isInPlace && journal.Now - began is >= RampSeconds and <= NamingSeconds)
            {
                causes = (await scene.Console.ExplainAsync(primary))["causes"];
            }
        }

        scene.JudgeCause(primary, causes, cause => keys.Exists(key => Names(cause, key)));
        var isRelieved = cluster.MovedSlots > movedBefore && scene.Meter.Recent.Max() <= CacheMeter.Overloaded;
        journal.Note(
            $"{(isRelieved ? "relieved" : "NOT RELIEVED")} after {troubledAt - began:0} s: "
            + $"{keys.Count(key => cluster.ShardOf(key) != shard)} of {keys.Count} keys moved, "
            + $"CPU {string.Join('/', scene.Meter.Recent.Select(ratio => $"{100 * ratio:0}"))} %, "
            + $"viral reads {scene.Load.Traffic.ViralLevel:0 %} of the usual traffic");
        return isRelieved;
    }

    private static List<Request> Choose(Scene scene, int shard)
    {
        var (count, random) = (scene.Random.Next(4, 7), new Random(scene.Random.Next()));
        var reads = Enumerable.Range(0, CacheKeys.PerFamily)
            .Select(_ => new Request(0, CacheKeys.Posts, random.Next(CacheKeys.PerFamily), IsWrite: false));
        return [.. reads.Where(read => scene.Cluster.ShardOf(read) == shard).Distinct().Take(count)];
    }

    // The right slot under the name of an idle neighbour is wrong.
    private static bool Names(JsonNode cause, Request key) =>
        (int?)cause["slot"] == CacheKeys.SlotOf(key) && (cause["name"] is null || $"{cause["name"]}" == CacheKeys.NameOf(key));
}
