using System.CommandLine;

namespace ShardConsole.ControlPlane.Cli.Operator;

internal static class CommandSymbols
{
    /// <summary>Adds arguments and options to a command.</summary>
    public static Command With(this Command command, params Symbol[] symbols)
    {
        foreach (var argument in symbols.OfType<Argument>())
        {
            command.Arguments.Add(argument);
        }

        foreach (var option in symbols.OfType<Option>())
        {
            command.Options.Add(option);
        }

        return command;
    }
}
