using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace ShardConsole.Shared.Startup;

/// <summary>The log of both programs: one line per entry on the standard output, with an ISO 8601 timestamp in UTC.</summary>
public static partial class ConsoleLog
{
    public const string Text = "text";
    public const string Json = "json";
    public const string TimestampFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    /// <summary>Validates --log-format. Returns the error, or null.</summary>
    public static string? Problem(string format) => format is Text or Json ? null : $"--log-format {format} is neither {Text} nor {Json}.";

    /// <exception cref="StartupException">The configuration names an unknown log level.</exception>
    public static ILoggingBuilder UseConsoleLog(this ILoggingBuilder logging, string format, IConfiguration configuration)
    {
        foreach (var (key, level) in configuration.GetSection("Logging").AsEnumerable())
        {
            if (key.Contains(":LogLevel:", StringComparison.OrdinalIgnoreCase) && !string.IsNullOrEmpty(level)
                && !Enum.TryParse<LogLevel>(level, ignoreCase: true, out _))
            {
                throw new StartupException($"{key} \"{level}\" is not a log level. Use {string.Join(", ", Enum.GetNames<LogLevel>())}.");
            }
        }

        logging.ClearProviders();
        return format == Json
            ? logging.AddJsonConsole(json => (json.UseUtcTimestamp, json.TimestampFormat) = (true, TimestampFormat))
            : logging.AddSimpleConsole(
                text => (text.SingleLine, text.UseUtcTimestamp, text.TimestampFormat) = (true, true, $"{TimestampFormat} "));
    }

    /// <summary>Logs warnings that were found before there was a log.</summary>
    public static void Warn(ILogger logger, IEnumerable<string> warnings)
    {
        foreach (var warning in warnings)
        {
            LogWarning(logger, warning);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
