using System.CommandLine;
using System.Diagnostics;
using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli;

/// <summary>
/// "shardconsole node …": replaces this process with the node program. The node then runs with its own runtime settings, and a
/// service manager sees its process id, signals and exit code.
/// </summary>
internal static partial class NodeCommand
{
    /// <summary>The first argument that selects this command.</summary>
    public const string Name = "node";

    /// <summary>The entry in --help. The node parses its own arguments, so the action runs only when other options come first.</summary>
    public static Command Create()
    {
        var command = new Command(Name, "Runs one node, or inspects a node's data folder. See \"shardconsole node --help\".")
        {
            TreatUnmatchedTokensAsErrors = false,
        };
        command.SetAction(int (ParseResult _) =>
            throw new StartupException("\"node\" has to be the first argument: shardconsole node [options]."));
        return command;
    }

    /// <summary>On Unix it returns, with an exit code, only if the node cannot be started.</summary>
    public static int Run(string[] arguments, TextWriter error)
    {
        try
        {
            AgentProgram.Check(AgentProgram.Path);
        }
        catch (StartupException e)
        {
            error.WriteLine(e.Message);
            return StartupException.ExitCode;
        }

        var command = AgentProgram.Command(AgentProgram.Path);
        if (OperatingSystem.IsWindows())
        {
            // Windows has no exec. Ctrl+C reaches both processes, and this one waits for the node's exit code.
            Console.CancelKeyPress += (_, interrupt) => interrupt.Cancel = true;
            using var node = Process.Start(command[0], [.. command[1..], .. arguments]);
            node.WaitForExit();
            return node.ExitCode;
        }

        RemoveDiagnosticsSocket();
        _ = Exec(command[0], [.. command, .. arguments, null]);
        error.WriteLine($"{command[0]} cannot be started ({Marshal.GetLastPInvokeErrorMessage()}). Reinstall ShardConsole.");
        return StartupException.ExitCode;
    }

    // The node's runtime binds the same name. If the file stayed, dotnet-counters and dotnet-trace could not attach to the node.
    private static void RemoveDiagnosticsSocket()
    {
        try
        {
            foreach (var socket in Directory.GetFiles(Path.GetTempPath(), $"dotnet-diagnostic-{Environment.ProcessId}-*-socket"))
            {
                File.Delete(socket);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Without a usable temporary folder the runtime has no socket either.
        }
    }

    [LibraryImport("libc", EntryPoint = "execvp", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Exec(string file, string?[] arguments);
}
