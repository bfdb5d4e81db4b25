using System.Globalization;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Platform.QueryLogs;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Where a log's times are put. Persisted by name.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ImportShift>))]
internal enum ImportShift
{
    /// <summary>As they are where the history keeps them; else by whole days, so that the log ends within the last day: the time of day stays.</summary>
    Auto,

    /// <summary>As they are.</summary>
    None,

    /// <summary>So that the log ends now.</summary>
    EndNow,
}

/// <summary>How a log is imported.</summary>
/// <param name="Shift">Where its times are put.</param>
/// <param name="Amplify">How often each request counts, 1..100000: as a replay with the same figure would send it.</param>
/// <param name="WriteShare">Ratio of its reads that count as writes, 0..1: the same ones that a replay would send as writes.</param>
/// <param name="SpreadSeconds">Log seconds after a request over which what it counts for is spread evenly, 0..86400: as a replay with the same figure would send it.</param>
/// <param name="OverMeasured">The log stands also for times of which the cluster measured its own load: a new cluster's idle hours do not hide the past that it is given.</param>
/// <param name="Columns">What the log's columns hold, as <see cref="LogColumns"/> writes it; empty: what its first line says, or timestamp,key,op.</param>
internal sealed record ImportSettings(
    ImportShift Shift = ImportShift.Auto, int Amplify = 1, double WriteShare = 0, double SpreadSeconds = 0, bool OverMeasured = false, string Columns = "")
{
    /// <summary>The mapping that was given; null: none.</summary>
    public LogColumns? Mapping() => Columns.Length == 0 ? null : LogColumns.Read(Columns, out _);

    /// <summary>Mark of the frames of the import with this id.</summary>
    public long SourceOf(long id) => OverMeasured ? -id : id;

    /// <summary>What a person reads of them in the audit: where the times go, and whatever else is not as usual.</summary>
    public string InWords()
    {
        List<string> words = [Shift switch { ImportShift.None => "times kept", ImportShift.EndNow => "moved to end now", _ => "times kept, or moved by whole days" }];
        if (Amplify > 1)
        {
            words.Add(string.Create(CultureInfo.InvariantCulture, $"each request counts {Amplify} times"));
        }

        if (SpreadSeconds > 0)
        {
            words.Add(string.Create(CultureInfo.InvariantCulture, $"spread over {SpreadSeconds} s"));
        }

        if (WriteShare > 0)
        {
            words.Add(string.Create(CultureInfo.InvariantCulture, $"{100 * WriteShare:0.#} % of the reads count as writes"));
        }

        if (OverMeasured)
        {
            words.Add("stands over what was measured");
        }

        if (Columns.Length > 0)
        {
            words.Add($"columns {Columns}");
        }

        return string.Join(", ", words);
    }

    /// <summary>All that is wrong with these settings, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (Amplify is < 1 or > 100_000)
        {
            yield return $"--amplify {Amplify} is outside 1..100000.";
        }

        if (SpreadSeconds is not (>= 0 and <= AmplifiedLog.MaxSpreadSeconds))
        {
            yield return $"--spread {SpreadSeconds} is outside 0..{AmplifiedLog.MaxSpreadSeconds}.";
        }

        if (WriteShare is not (>= 0 and <= 1))
        {
            yield return $"--write-share {WriteShare} is outside 0..1.";
        }

        if (Columns.Length > 0 && LogColumns.Read(Columns, out var problem) is null)
        {
            yield return $"--columns {problem}";
        }
    }
}
