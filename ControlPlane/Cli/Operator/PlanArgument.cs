using System.CommandLine;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The argument that names a plan.</summary>
internal sealed class PlanArgument
{
    public Argument<string> Argument { get; } = new("plan") { Description = "The plan's id, or its first four or more digits" };

    /// <summary>The plan's route.</summary>
    public string PathOf(Invocation run) =>
        run.Parsed.GetRequiredValue(Argument) is var text && text.Length is >= 4 and <= 64 && text.All(char.IsAsciiHexDigit)
            ? $"plans/{text.ToLowerInvariant()}"
            : throw new StartupException(
                $"\"{text}\" is not a plan's id, which has 4 to 64 hexadecimal digits. See \"shardconsole plans\".");
}
