using System.Globalization;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>
/// Reads the series of a file. Rows may come in any order, so values are held until the file ends. A file with more values than the limit
/// is still read if the rows of each series are together.
/// </summary>
/// <param name="maxValues">Values that are held at a time.</param>
internal sealed class SeriesFile(InputFile file, ReadOptions options, InputWarnings warnings, int maxValues = SeriesFile.MaxValues)
{
    /// <summary>Limit of the unpacked size.</summary>
    public const long MaxBytes = 64L << 30;

    public const int MaxValues = 16_000_000;

    public const int MaxSeries = 1_000_000;

    /// <summary>Of all series' names together.</summary>
    private const int MaxNameCharacters = 64_000_000;

    private readonly OrderedDictionary<string, List<SeriesPoint>> open = new(StringComparer.Ordinal);
    private readonly HashSet<string> names = new(StringComparer.Ordinal);
    private readonly HashSet<string> anyCase = new(StringComparer.OrdinalIgnoreCase);
    private readonly AccentSpellings accents = new();
    private SeriesTable? table;
    private int nameCharacters;
    private (long Series, long Values, DateTimeOffset First, DateTimeOffset Last) totals = (0, 0, DateTimeOffset.MaxValue, default);

    /// <summary>What was understood, once <see cref="Read"/> has ended.</summary>
    public string Summary => string.Create(
        CultureInfo.InvariantCulture,
        $"{table?.Description ?? PrometheusSeries.Description}: {totals.Series} series, {totals.Values} values, "
        + $"{totals.First:u} to {totals.Last:u}.");

    /// <summary>The series in the order of their first rows.</summary>
    /// <exception cref="InputException">The file cannot be read, or has no series with a value.</exception>
    public IEnumerable<ReadSeries> Read(int horizon)
    {
        table = PrometheusSeries.Matches(file.Start) ? null : new SeriesTable(new InputLines(file), options, warnings);
        var marks = new DecimalMarks(table?.Separator ?? ',');
        var builder = new SeriesBuilder(horizon, options.Zone, warnings);
        var (held, isGrouped) = (0, true);
        foreach (var value in table?.Read() ?? PrometheusSeries.Read(file))
        {
            var points = open.GetValueOrDefault(value.Name) ?? Begin(value);
            isGrouped &= points == open.GetAt(open.Count - 1).Value;
            marks.Note(value.Number);
            points.Add(Pack(value));
            if (++held <= maxValues)
            {
                continue;
            }

            foreach (var series in isGrouped && open.Count > 1 ? Close(open.Count - 1, marks, builder) : throw TooMany(value.Line))
            {
                yield return series;
            }

            held = points.Count;
        }

        foreach (var series in Close(open.Count, marks, builder))
        {
            yield return series;
        }

        if (totals.Series == 0)
        {
            throw new InputException(0, names.Count == 0 ? "the file has no rows of data" : "no series has a value of 0 or more");
        }
    }

    private List<SeriesPoint> Begin(SeriesValue value)
    {
        if (!names.Add(value.Name))
        {
            throw TooMany(value.Line);
        }

        nameCharacters += value.Name.Length;
        if (names.Count > MaxSeries || nameCharacters > MaxNameCharacters)
        {
            throw new InputException(value.Line, names.Count > MaxSeries
                ? $"there are more than {MaxSeries} series, the limit; split the file"
                : $"the series' names have more than {MaxNameCharacters} characters, the limit; split the file");
        }

        if (!anyCase.Add(value.Name.Trim('.', '\0')))
        {
            warnings.Add(value.Line, $"series '{RawText.Excerpt(value.Name)}' has nearly the name of another; they are kept apart");
        }

        if (accents.Add(value.Name))
        {
            warnings.Add(value.Line, $"series '{RawText.Excerpt(value.Name)}' looks like another whose accents are encoded differently; "
                + "they are kept apart. Normalize the names to NFC to join them");
        }

        return open[value.Name] = [];
    }

    private SeriesPoint Pack(SeriesValue value)
    {
        var number = (float)value.Number.Value;
        if (!float.IsFinite(number) || number < 0)
        {
            warnings.Add(value.Line, "the value is missing, unreadable, negative or infinite, and counts as a gap");
        }

        var mark = value.Number.IsAmbiguous ? value.Number.Mark : DecimalMark.Auto;
        return new SeriesPoint(
            value.Time.At.UtcTicks, number, uint.CreateSaturating(value.Line), (byte)value.Time.Repeat.TotalMinutes, (byte)mark);
    }

    // Builds the first series that are open, and forgets their rows.
    private IEnumerable<ReadSeries> Close(int count, DecimalMarks marks, SeriesBuilder builder)
    {
        foreach (var (name, points) in open.Take(count))
        {
            for (var i = 0; i < points.Count; i++)
            {
                points[i] = points[i] with { Value = marks.ValueOf(points[i]) };
            }

            if (builder.Build(name, points) is { } series)
            {
                var (first, last) = (points[0].At, points[^1].At);
                totals = (totals.Series + 1, totals.Values + points.Count,
                    first < totals.First ? first : totals.First, last > totals.Last ? last : totals.Last);
                yield return series;
            }
        }

        var rest = open.Skip(count).ToList();
        open.Clear();
        rest.ForEach(series => open.Add(series.Key, series.Value));
    }

    private InputException TooMany(long line) =>
        new(line, $"more than {maxValues} values would have to be held; keep the rows of each series together, or split the file");
}
