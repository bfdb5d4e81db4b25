using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>--wait and --timeout.</summary>
/// <param name="until">What --wait waits for, to complete "Wait until".</param>
internal sealed class WaitOptions(string until)
{
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(30);

    private readonly Option<bool> wait = new("--wait") { Description = $"Wait until {until}" };

    private readonly Option<TimeSpan?> timeout = new("--timeout")
    {
        Description = "Wait at most this long, such as 90s, 10m or 2h. Default: no limit",
        HelpName = "duration",
        CustomParser = result => ParseDuration(result, "--timeout", MaxTimeout),
    };

    /// <param name="alwaysWaits">The command needs no --wait.</param>
    public Command AddTo(Command command, bool alwaysWaits = false)
    {
        if (!alwaysWaits)
        {
            command.Options.Add(wait);
        }

        command.Options.Add(timeout);
        return command;
    }

    /// <summary>--timeout implies --wait.</summary>
    public bool IsRequested(ParseResult parsed) => parsed.GetValue(wait) || Timeout(parsed) is not null;

    public TimeSpan? Timeout(ParseResult parsed) => parsed.GetValue(timeout);

    public static TimeSpan? ParseDuration(ArgumentResult result, string flag, TimeSpan longest)
    {
        var text = result.Tokens[0].Value;
        var (number, unitSeconds) = text switch
        {
            [.. var digits, 's'] => (digits, 1),
            [.. var digits, 'm'] => (digits, 60),
            [.. var digits, 'h'] => (digits, 3600),
            _ => (text, 1),
        };
        if (double.TryParse(number, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var value)
            && value > 0 && value * unitSeconds <= longest.TotalSeconds)
        {
            return TimeSpan.FromSeconds(value * unitSeconds);
        }

        result.AddError($"{flag} {text} is not a duration of up to {longest.TotalHours}h, such as 90s, 10m or 2h.");
        return null;
    }
}
