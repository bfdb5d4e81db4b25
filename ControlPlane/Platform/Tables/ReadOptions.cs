using System.Text.Json.Serialization;

namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>Settles how ambiguous timestamps are read. Persisted by name.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TimeFormat>))]
internal enum TimeFormat
{
    /// <summary>Detected from the file.</summary>
    Auto,

    /// <summary>01/02/2026 is 1 February.</summary>
    DayFirst,

    /// <summary>01/02/2026 is 2 January.</summary>
    MonthFirst,

    /// <summary>Numbers are Unix time.</summary>
    Unix,

    /// <summary>Numbers are a spreadsheet's days since 30 December 1899.</summary>
    Spreadsheet,
}

/// <summary>Settles whether 1,200 and 1.200 are above a thousand.</summary>
internal enum DecimalMark
{
    Auto,
    Point,
    Comma,
}

/// <summary>What the user says about a file, where its content does not tell.</summary>
internal sealed record ReadOptions
{
    /// <summary>A header to assume, "timestamp,-,key", or the file's own names, "timestamp=when,key=url". Empty: detect.</summary>
    public string Columns { get; init; } = "";

    /// <summary>The zone of timestamps that have no offset.</summary>
    public TimeZoneInfo Zone { get; init; } = TimeZoneInfo.Utc;

    public TimeFormat TimeFormat { get; init; }

    public DecimalMark Decimal { get; init; }

    /// <summary>Whether messages name flags, or the parameters of the API and the console.</summary>
    public bool IsCommandLine { get; init; } = true;

    /// <summary>Whether <see cref="Columns"/> is a header to assume.</summary>
    public bool HasColumnList => Columns.Length > 0 && !Columns.Contains('=', StringComparison.Ordinal);

    /// <summary>How a message names the option with this flag.</summary>
    public string Option(string flag) => IsCommandLine ? flag : $"the {flag.TrimStart('-').Replace('-', ' ')} option";
}
