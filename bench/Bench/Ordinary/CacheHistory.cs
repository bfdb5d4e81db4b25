namespace ShardConsole.Bench;

/// <summary>The cache's past days as a sampled query log. The run takes place at the daily peak, and nights have 60 % of it.</summary>
internal static class CacheHistory
{
    private const int RowsPerSecond = 5;
    private const int DaySeconds = 86_400;

    /// <summary>Writes the log. Returns the number of requests that each row stands for.</summary>
    public static int Write(string path, OrdinarySettings settings, double requestsPerSecond, DateTimeOffset end)
    {
        var (keys, random, owed) = (new CacheKeys(settings.Seed), new Random(settings.Seed), 0.0);
        using var log = new StreamWriter(path);

        // One client per segment: without that column, all hot keys would look co-accessed.
        log.WriteLine("timestamp,key,op,client");
        for (var at = -settings.HistoryDays * DaySeconds; at < 0; at++)
        {
            for (owed += RowsPerSecond * (0.8 + (0.2 * Math.Cos(Math.Tau * at / DaySeconds))); owed >= 1; owed--)
            {
                var request = keys.Draw(at, random);
                var operation = request.IsWrite ? "SET" : "GET";
                log.WriteLine($"{end.ToUnixTimeSeconds() + at},{CacheKeys.NameOf(request)},{operation},c{CacheKeys.SlotOf(request) / 16}");
            }
        }

        return (int)Math.Round(requestsPerSecond / RowsPerSecond);
    }
}
