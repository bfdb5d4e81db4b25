using System.CommandLine;
using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Cli.Backups;
using ShardConsole.ControlPlane.Cli.Operator;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>The program's command line.</summary>
internal static class CommandLine
{
    /// <summary>Parses and runs. Exit code 2 with one line on the standard error for everything that is wrong with how it was started.</summary>
    public static async Task<int> RunAsync(string[] args, TextWriter error)
    {
        if (args is [NodeCommand.Name, .. var nodeArguments])
        {
            return NodeCommand.Run(nodeArguments, error);
        }

        // Not the library's own handling of signals: it ends the process after two seconds, and a second signal crashes it.
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => Stop(signal, stop));
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal => Stop(signal, stop));
        return await InvokeAsync(Create(error).Parse(args), error, stop.Token);
    }

    /// <summary>Runs a parsed command, and turns its foreseen errors into one line and an exit code.</summary>
    internal static async Task<int> InvokeAsync(ParseResult result, TextWriter error, CancellationToken cancellation)
    {
        if (ParseErrors.First(result) is { } problem)
        {
            await error.WriteLineAsync($"{problem} See --help.");
            return StartupException.ExitCode;
        }

        try
        {
            return await result.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null }, cancellation);
        }
        catch (StartupException e)
        {
            await error.WriteLineAsync(e.Message);
            return StartupException.ExitCode;
        }
        catch (RemoteException e)
        {
            await error.WriteLineAsync(e.Message);
            return e.ExitCode;
        }
    }

    /// <summary>The root command with all subcommands.</summary>
    public static RootCommand Create(TextWriter error)
    {
        var root = new RootCommand("ShardConsole: a sharded key-value cluster that moves data before it gets hot. Without a command it runs the control plane.");
        var options = new RunOptions(root);
        root.SetAction((parsed, cancellation) => ControlPlaneHost.RunAsync(options.Given(parsed), cancellation));
        root.Subcommands.Add(NodeCommand.Create());
        OperatorCommands.Create(CommandHost.OfProcess).ToList().ForEach(root.Subcommands.Add);
        root.Subcommands.Add(AdminCommand.Create(Console.Out, error));
        root.Subcommands.Add(DoctorCommand.Create());
        root.Subcommands.Add(BackupCommand.Create(error));
        root.Subcommands.Add(RestoreCommand.Create(error));
        root.Subcommands.Add(DatabaseCommand.Create(error));
        root.Subcommands.Add(ExportCommand.Create(error));
        root.Subcommands.Add(ReplayCommand.Create());
        root.Subcommands.Add(ImportCommand.Create(CommandHost.OfProcess));
        root.Subcommands.Add(ForecastCommand.Create(error));
        root.Subcommands.Add(BacktestCommand.Create());
        return root;
    }

    private static void Stop(PosixSignalContext signal, CancellationTokenSource stop)
    {
        signal.Cancel = true;
        stop.Cancel();
    }
}
