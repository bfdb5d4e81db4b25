using System.Globalization;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Where a log's times are put. Persisted by name.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ImportShift>))]
internal enum ImportShift
{
    /// <summary>As they are where the history keeps them; else by whole weeks, so that the log ends within the last week: weekday and time of day stay.</summary>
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
/// <param name="Columns">See <see cref="ReadOptions.Columns"/>.</param>
/// <param name="Zone">IANA zone of timestamps that have no offset.</param>
internal sealed record ImportSettings(
    ImportShift Shift = ImportShift.Auto, int Amplify = 1, double WriteShare = 0, double SpreadSeconds = 0, bool OverMeasured = false, string Columns = "",
    string Zone = "UTC", TimeFormat TimeFormat = TimeFormat.Auto)
{
    public const int MostAmplify = 100_000;

    /// <summary>How the log is read.</summary>
    /// <exception cref="TimeZoneNotFoundException">The host has lost the zone's data since the import was queued.</exception>
    public ReadOptions Reading(bool isCommandLine) => new()
    {
        Columns = Columns,
        Zone = TimeZones.TryFind(Zone, out var zone) ? zone : throw new TimeZoneNotFoundException(TimeZones.Missing(Zone)),
        TimeFormat = TimeFormat,
        IsCommandLine = isCommandLine,
    };

    /// <summary>Mark of the frames of the import with this id.</summary>
    public long SourceOf(long id) => OverMeasured ? -id : id;

    /// <summary>What a person reads of them in the audit: where the times go, and whatever else is not as usual.</summary>
    public string InWords()
    {
        List<string> words = [Shift switch { ImportShift.None => "no time shift", ImportShift.EndNow => "shifted to end now", _ => "shifted by whole weeks if needed" }];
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
            words.Add("overwrites measured history");
        }

        if (Columns.Length > 0)
        {
            words.Add($"columns {Columns}");
        }

        if (Zone != "UTC")
        {
            words.Add($"zone {Zone}");
        }

        if (TimeFormat != TimeFormat.Auto)
        {
            words.Add($"time format {TimeFormat}");
        }

        return string.Join(", ", words);
    }

    /// <summary>All that is wrong with these settings, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (Amplify is < 1 or > MostAmplify)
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

        if (LogColumns.Problem(Columns) is { } problem)
        {
            yield return $"--columns {problem}";
        }

        if (!TimeZones.TryFind(Zone, out _))
        {
            yield return $"--zone {Zone} {TimeZones.NotFound}";
        }
    }
}
