using System.Globalization;
using System.IO.Compression;

namespace ShardConsole.Bench;

/// <summary>The load of each primary in steps of five model minutes, as a ratio of a primary's capacity.</summary>
/// <param name="History">Per primary, the steps before the replayed day.</param>
/// <param name="Replay">Per primary, the replayed steps.</param>
internal sealed record PeakSeries(double[][] History, double[][] Replay)
{
    public const string FileName = "msmon5m.csv.gz";
    public const int Primaries = 3;
    public const int StepSeconds = 300;

    private const int StepsPerHour = 3600 / StepSeconds;

    /// <summary>The number of replayed steps.</summary>
    public int Steps => Replay[0].Length;

    /// <summary>The first step in which the first primary is offered more than its capacity.</summary>
    public int PeakStart => Array.FindIndex(Replay[0], load => load > 1);

    /// <summary>Reads the series and scales each one by its busiest replayed hour.</summary>
    /// <exception cref="ArgumentException">The file, a series or the replayed day is missing.</exception>
    public static PeakSeries Read(PeakSettings settings)
    {
        var (path, ids) = (Path.Combine(settings.Data, FileName), settings.Series.Split(','));
        if (!File.Exists(path))
        {
            throw new ArgumentException($"missing: {path} (series_id,timestamp,value; name its folder with --data)");
        }

        if (ids.Length != Primaries)
        {
            throw new ArgumentException($"--series names {ids.Length} series; {Primaries} are needed.");
        }

        var values = Values(path);
        var (first, steps) = (settings.Day * 24L * StepsPerHour, settings.Hours * (long)StepsPerHour);
        var scaled = ids.Select((id, primary) =>
        {
            var all = values[id].Take((int)Math.Min(int.MaxValue, first + steps)).ToArray();
            if (all.Length < first + steps)
            {
                throw new ArgumentException($"{path} has no series {id} with {settings.Hours} hours of day {settings.Day}.");
            }

            var busiest = all[(int)first..].Chunk(StepsPerHour).Max(hour => hour.Average());
            return Array.ConvertAll(all, value => value / busiest * (primary == 0 ? settings.PeakRatio : settings.OthersRatio));
        }).ToList();
        return new PeakSeries([.. scaled.Select(all => all[..(int)first])], [.. scaled.Select(all => all[(int)first..])]);
    }

    /// <summary>The load of each primary in one replayed step.</summary>
    public double[] At(int step) => [.. Replay.Select(loads => loads[step])];

    /// <summary>The quiet hours: the third of the replayed steps in which the first primary has the least load.</summary>
    public HashSet<int> QuietSteps() => [.. Enumerable.Range(0, Steps).OrderBy(step => Replay[0][step]).Take(Steps / 3)];

    private static ILookup<string, double> Values(string path)
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        return reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(line => line.Split(','))
            .ToLookup(fields => fields[0], fields => double.Parse(fields[2], CultureInfo.InvariantCulture));
    }
}
