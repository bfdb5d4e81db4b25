using System.Globalization;
using System.IO.Compression;

namespace ShardConsole.Bench;

/// <summary>A series of manifest.csv.</summary>
/// <param name="Daily">Its autocorrelation at a day; 0 if the manifest has none.</param>
/// <param name="Weekly">The same at a week.</param>
internal sealed record SeriesEntry(string Set, string Id, int Length, double Daily, double Weekly)
{
    /// <summary>The forecaster's parts were chosen without these sets, a third of the series. No source is on both sides.</summary>
    private static readonly string[] HeldOutSets = ["pool5m", "poolshort5m", "web5m", "dc5m", "calls5m"];

    public int StepSeconds { get; init; } = 300;

    public bool IsHeldOut => HeldOutSets.Contains(Set);

    public double Pattern => Math.Max(Daily, Weekly);
}

/// <summary>A public series with its values.</summary>
internal sealed record PublicSeries(SeriesEntry Entry, DateTimeOffset Begin, double[] Values)
{
    /// <summary>Empty if the folder has no manifest.</summary>
    public static List<SeriesEntry> Manifest(string folder, bool anyStep = false)
    {
        var path = Path.Combine(folder, "manifest.csv");
        var rows = File.Exists(path) ? File.ReadLines(path).Select(line => line.Split(',')).ToList() : [];
        double Cell(string[] row, string column) => row[Array.IndexOf(rows[0], column)] is { Length: > 0 } text ? Number(text) : 0;
        return
        [
            .. rows.Skip(1).Where(row => anyStep || Cell(row, "step_seconds") == 300)
                .Select(row => new SeriesEntry(row[0], row[1], (int)Cell(row, "length"), Cell(row, "acf_day"), Cell(row, "acf_week"))
                {
                    StepSeconds = (int)Cell(row, "step_seconds"),
                }),
        ];
    }

    public static List<PublicSeries> Read(string folder, Func<SeriesEntry, bool> isWanted, bool anyStep = false) =>
    [
        .. from set in Manifest(folder, anyStep).Where(isWanted).GroupBy(entry => entry.Set)
           let rows = Rows(Path.Combine(folder, $"{set.Key}.csv.gz"))
               .Where(row => set.Any(entry => entry.Id == row[0])).ToLookup(row => row[0])
           from entry in set
           let begin = DateTimeOffset.Parse(rows[entry.Id].First()[1], CultureInfo.InvariantCulture)
           select new PublicSeries(entry, begin, [.. rows[entry.Id].Select(row => Number(row[2]))]),
    ];

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    private static IEnumerable<string[]> Rows(string path)
    {
        using var reader = new StreamReader(new GZipStream(File.OpenRead(path), CompressionMode.Decompress));
        while (reader.ReadLine() is { } line)
        {
            yield return line.Split(',');
        }
    }
}
