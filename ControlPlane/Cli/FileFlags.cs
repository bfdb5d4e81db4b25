using System.CommandLine;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>The arguments that several commands have for reading a file.</summary>
internal static class FileFlags
{
    public static Argument<string> Log() => new("file")
    {
        Description = "Query log: CSV, JSON Lines, MONITOR output, a Twitter cache trace or an access log; plain, gzip or zstd",
    };

    public static Option<string> LogColumns() => new("--columns")
    {
        Description = "The log's columns in order, such as timestamp,-,key,op (- skips one), or by name, such as timestamp=when,key=url",
        DefaultValueFactory = _ => "",
    };

    public static Option<string> LogZone() =>
        new("--zone") { Description = "IANA time zone of timestamps that have no offset", DefaultValueFactory = _ => "UTC" };

    public static Option<TimeFormat> TimeFormat() => new("--time-format")
    {
        Description = "How to read ambiguous timestamps, such as 01/02/2026 or 46083",
        DefaultValueFactory = _ => default,
    };

    /// <exception cref="StartupException">The host has no such zone.</exception>
    public static TimeZoneInfo Zone(string flag, string name) =>
        TimeZones.TryFind(name, out var zone) ? zone : throw new StartupException($"{flag} {name} {TimeZones.NotFound}");
}
