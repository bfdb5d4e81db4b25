using System.Globalization;
using System.IO.Compression;

namespace ShardConsole.Bench;

/// <summary>What precedes the replay, as a log file of its own.</summary>
/// <param name="Path">The file.</param>
/// <param name="PeakPerSecond">Requests a second in the replay's busiest hour, log time. Only the threshold depends on it.</param>
/// <param name="WarmUpFrom">The warm-up sends the log from here to the replay's start.</param>
/// <param name="WarmUpSpeed">The speed-up at which those requests come at the replay's peak rate.</param>
internal sealed record LoopHistory(string Path, double PeakPerSecond, DateTimeOffset WarmUpFrom, double WarmUpSpeed)
{
    /// <summary>Longest pass of the warm-up, real seconds.</summary>
    private const double WarmUpSeconds = 30;

    /// <summary>Writes it into a folder.</summary>
    /// <exception cref="InvalidOperationException">The log holds nothing before the replay.</exception>
    public static LoopHistory Cut(LoopSettings settings, string folder)
    {
        using var from = new StreamReader(new GZipStream(File.OpenRead(settings.Log), CompressionMode.Decompress));
        var (header, before, after) = (new List<string>(), new List<(DateTimeOffset At, string Line)>(), new List<DateTimeOffset>());
        while (from.ReadLine() is { } line)
        {
            if (!DateTimeOffset.TryParse(line.Split(',', 2)[0], CultureInfo.InvariantCulture, out var time))
            {
                header.Add(line);
            }
            else if (time < settings.From)
            {
                before.Add((time, line));
            }
            else if (time <= settings.To)
            {
                after.Add(time);
            }
        }

        if (before.Count == 0 || after.Count == 0)
        {
            throw new InvalidOperationException($"{settings.Log} holds no request before {settings.From:u}, or none from then to {settings.To:u}; name another --log, --from or --to.");
        }

        var path = System.IO.Path.Combine(folder, "history.csv.gz");
        using var to = new StreamWriter(new GZipStream(File.Create(path), CompressionLevel.Fastest));
        var earlier = settings.Counts is { } counts ? EarlierWeek.Rows(counts, before[0].At, [.. before.Select(r => r.Line.Split(',', 2)[1])]) : [];
        foreach (var line in header.Concat(earlier).Concat(before.Select(r => r.Line)))
        {
            to.WriteLine(line);
        }

        var window = Math.Min(3600, (settings.To - settings.From).TotalSeconds);
        var peak = after.CountBy(at => (long)((at - settings.From).TotalSeconds / window)).Max(w => w.Value) / window;
        var sent = Math.Clamp((int)(peak * settings.Clock * WarmUpSeconds), 1, before.Count);
        var first = before[^sent].At;
        return new LoopHistory(path, peak, first, settings.Clock * peak * (settings.From - first).TotalSeconds / sent);
    }
}
