using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Backups;

/// <summary>Progress, errors and exit codes of backup, restore and export. Text goes to the standard error, so data can be piped.</summary>
internal sealed class BackupConsole(TextWriter error)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    /// <summary>What the command has changed if it fails now. It follows the error message.</summary>
    public string OnFailure { get; set; } = "";

    public static string Describe(BackupSummary backup) => backup.Header.HasKeys
        ? $"{backup.Keys} keys ({backup.ExpiringKeys} with an expiry){LibrariesOf(backup)} and the control plane's state, "
            + Show.Bytes(backup.Bytes)
        : $"the control plane's state only, {Show.Bytes(backup.Bytes)}";

    /// <exception cref="StartupException">The file cannot be opened, or is a pipe.</exception>
    public static FileStream Open(string path)
    {
        FileStream file;
        try
        {
            file = File.OpenRead(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var cause = Directory.Exists(path) ? "It is a folder." : e.Message;
            throw new StartupException($"\"{path}\" cannot be read. {cause} Name a file that \"shardconsole backup\" wrote.");
        }

        if (!file.CanSeek)
        {
            file.Dispose();
            throw new StartupException($"{path} is a pipe. Save the backup to a file first: it is verified before it is used.");
        }

        return file;
    }

    public void Say(string line) => error.WriteLine(TerminalText.Escape(line));

    public Task<BackupFile> VerifyAsync(Stream file, CancellationToken cancellation) =>
        WithProgressAsync("Verifying", progress => BackupFile.VerifyAsync(file, progress, cancellation));

    /// <summary>Runs a command and returns its exit code.</summary>
    public async Task<int> RunAsync(Func<Task> command, CancellationToken cancellation)
    {
        try
        {
            await command();
            return ExitCodes.Ok;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            return Fail(ExitCodes.Interrupted, "Interrupted.");
        }
        catch (RemoteException e)
        {
            // A backup changes nothing, so its outcome is never unknown.
            return Fail(e.ExitCode == ExitCodes.Unknown ? ExitCodes.Failed : e.ExitCode, e.Message);
        }
        catch (Exception e) when (e is BackupException or IOException or UnauthorizedAccessException or DbException or DbUpdateException)
        {
            return Fail(ExitCodes.Failed, e is DbUpdateException ? e.GetBaseException().Message : e.Message);
        }
    }

    /// <summary>Shows a bar on a terminal, and a line every ten seconds elsewhere. The work reports ratios from 0 to 1.</summary>
    public Task<T> WithProgressAsync<T>(string label, Func<Action<double>, Task<T>> work)
    {
        if (error != Console.Error || Console.IsErrorRedirected)
        {
            var logged = TimeProvider.System.GetTimestamp();
            return work(ratio =>
            {
                if (TimeProvider.System.GetElapsedTime(logged) >= LogInterval)
                {
                    logged = TimeProvider.System.GetTimestamp();
                    Say($"{label}: {100 * ratio:0} %");
                }
            });
        }

        var terminal = new AnsiConsoleSettings { Out = new AnsiConsoleOutput(error), Interactive = InteractionSupport.Yes };
        return AnsiConsole.Create(terminal).Progress().AutoClear(true)
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new ElapsedTimeColumn())
            .StartAsync(context =>
            {
                var bar = context.AddTask(label, maxValue: 1);
                return work(ratio => bar.Value = ratio);
            });
    }

    private int Fail(int exitCode, string message)
    {
        Say($"{message.TrimEnd('.')}. {OnFailure}".TrimEnd());
        return exitCode;
    }

    private static string LibrariesOf(BackupSummary backup) =>
        backup.Libraries.Count == 0 ? "" : $", {Show.Of(backup.Libraries.Count, "function library", "function libraries")}";
}
