using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>The process of an operator's command. Results go to the output; progress and notes to the error stream.</summary>
internal sealed record CommandHost(TextWriter Output, TextWriter Error, Func<string, string?> Environment, TimeProvider Time)
{
    /// <summary>Draws on the output; null unless that is a terminal.</summary>
    public IAnsiConsole? OutputTerminal { get; init; }

    /// <summary>Draws on the error stream; null unless that is a terminal.</summary>
    public IAnsiConsole? ErrorTerminal { get; init; }

    /// <summary>Replaces the network in tests.</summary>
    public HttpMessageHandler? Handler { get; init; }

    public static CommandHost OfProcess() => new(Console.Out, Console.Error, System.Environment.GetEnvironmentVariable, TimeProvider.System)
    {
        OutputTerminal = Console.IsOutputRedirected ? null : Terminal(Console.Out),
        ErrorTerminal = Console.IsErrorRedirected ? null : Terminal(Console.Error),
    };

    // Spectre.Console would draw no progress bars as soon as any standard stream is redirected.
    private static IAnsiConsole? Terminal(TextWriter writer) => System.Environment.GetEnvironmentVariable("TERM") == "dumb"
        ? null
        : AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = OperatingSystem.IsWindows() ? AnsiSupport.Detect : AnsiSupport.Yes,
            Interactive = InteractionSupport.Yes,
        });
}
