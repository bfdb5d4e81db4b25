using System.CommandLine;
using System.Text.Json;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Cli.Operator;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Unit.ControlPlane.Api;
using Spectre.Console;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

internal sealed record CommandResult(int ExitCode, string Output, string Error)
{
    public JsonElement Json => JsonSerializer.Deserialize<JsonElement>(Output);

    public string[] Lines => Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>Runs an operator's command against the in-process REST host. Waits take no real time.</summary>
internal sealed class CommandRun(ApiServer server)
{
    public string? Key { get; init; } = server.KeyOf(Roles.Operator);

    public string? Url { get; init; }

    public bool IsTerminal { get; init; }

    /// <summary>Replaces the server.</summary>
    public HttpMessageHandler? Handler { get; init; }

    /// <summary>What happens in the cluster after the first poll, after the second, and so on.</summary>
    public Func<Task>[] BetweenPolls { get; init; } = [];

    public async Task<CommandResult> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var variables = new Dictionary<string, string?> { ["SHARDCONSOLE_KEY"] = Key, ["SHARDCONSOLE_URL"] = Url };
        var host = new CommandHost(output, error, variables.GetValueOrDefault, new SkippingTime(new(BetweenPolls)))
        {
            Handler = Handler ?? server.Handler,
            OutputTerminal = Terminal(output),
            ErrorTerminal = Terminal(error),
        };
        var root = new RootCommand();
        OperatorCommands.Create(() => host).ToList().ForEach(root.Subcommands.Add);
        root.Subcommands.Add(ImportCommand.Create(() => host));
        var exitCode = await CommandLine.InvokeAsync(root.Parse(arguments), error, TestContext.Current.CancellationToken);
        return new CommandResult(exitCode, output.ToString(), error.ToString());
    }

    private IAnsiConsole? Terminal(TextWriter writer)
    {
        var terminal = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Out = new AnsiConsoleOutput(writer),
            Ansi = AnsiSupport.Yes,
            ColorSystem = ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.Yes,
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
        });
        (terminal.Profile.Width, terminal.Profile.Height) = (200, 50);
        return IsTerminal ? terminal : null;
    }

    /// <summary>Each delay runs the next step of the test and then jumps to its end.</summary>
    private sealed class SkippingTime(Queue<Func<Task>> steps) : TimeProvider
    {
        private long ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref ticks);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Assert.True(Interlocked.Add(ref ticks, dueTime.Ticks) < TimeSpan.TicksPerHour, "The command waits for ever.");
            var step = steps.TryDequeue(out var next) ? next() : Task.CompletedTask;
            _ = step.ContinueWith(_ => callback(state), TaskScheduler.Default);
            return System.CreateTimer(_ => { }, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }
}
