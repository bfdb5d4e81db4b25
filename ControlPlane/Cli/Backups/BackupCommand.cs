using System.CommandLine;
using System.Security.Cryptography;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Backups;

/// <summary>"backup": downloads a backup and verifies it on the way. The file is replaced only by a complete one that is on disk.</summary>
internal static class BackupCommand
{
    /// <summary>The control plane sends nothing while it copies its database.</summary>
    private static readonly TimeSpan StallLimit = TimeSpan.FromMinutes(10);

    public static Command Create(TextWriter error)
    {
        var file = new Argument<string>("file") { Description = "Where to save it; - for the standard output. It holds secrets" };
        var command = new Command("backup", "Saves a running cluster's keys and the control plane's state. Needs an administrator.")
        {
            file,
        };
        var connection = new ConnectionOptions(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            using var api = connection.Connect(parsed);
            return await RunAsync(api, parsed.GetValue(file)!, error, cancellation);
        });
        return command;
    }

    public static Task<int> RunAsync(ApiClient api, string path, TextWriter error, CancellationToken cancellation)
    {
        var console = new BackupConsole(error);
        return console.RunAsync(SaveAsync, cancellation);

        async Task SaveAsync()
        {
            var summary = path == "-"
                ? await ToOutputAsync(api, console, cancellation)
                : await ToFileAsync(api, path, console, cancellation);
            console.Say($"Saved {BackupConsole.Describe(summary)}.");
            if (!summary.Header.HasKeys)
            {
                console.Say("No keys were saved: a Valkey or Redis Cluster needs its own RDB or AOF backups, and a simulation has none.");
            }
        }
    }

    private static async Task<BackupSummary> ToOutputAsync(ApiClient api, BackupConsole console, CancellationToken cancellation)
    {
        if (!Console.IsOutputRedirected)
        {
            throw new StartupException("A backup is binary. Name a file, or redirect the output.");
        }

        console.OnFailure = "The output is not a usable backup.";
        await using var output = Console.OpenStandardOutput();
        return await DownloadAsync(api, output, console, cancellation);
    }

    private static async Task<BackupSummary> ToFileAsync(ApiClient api, string path, BackupConsole console, CancellationToken cancellation)
    {
        path = CheckTarget(path);
        var partial = $"{path}.{RandomNumberGenerator.GetHexString(8, lowercase: true)}.partial";
        console.OnFailure = File.Exists(path) ? $"{path} is unchanged." : "Nothing was saved.";
        try
        {
            BackupSummary summary;
            await using (var file = PrivateFile.Create(partial))
            {
                summary = await DownloadAsync(api, file, console, cancellation);
                PrivateFile.Sync(file);
            }

            File.Move(partial, path, overwrite: true);
            console.OnFailure = $"{path} is complete, but may not survive a power failure.";
            PrivateFile.SyncFolder(Path.GetDirectoryName(path)!);
            return summary;
        }
        finally
        {
            if (File.Exists(partial))
            {
                File.Delete(partial);
            }
        }
    }

    private static async Task<BackupSummary> DownloadAsync(
        ApiClient api, Stream output, BackupConsole console, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "backups");
        using var response = await api.OpenAsync(request, cancellation);
        var reader = new FrameReader(await response.Content.ReadAsStreamAsync(cancellation), StallLimit, copy: output);
        return await console.WithProgressAsync("Saving", progress => BackupCheck.RunAsync(reader, progress, cancellation));
    }

    /// <summary>Returns the full path. A typing error must not replace a device or an unrelated file.</summary>
    private static string CheckTarget(string path)
    {
        var target = new FileInfo(Path.GetFullPath(path.Length == 0 ? "." : path));
        if (Directory.Exists(target.FullName) || target.Name.Length == 0 || target.DirectoryName is "/dev" or "/dev/fd")
        {
            throw new StartupException($"{target.FullName} is a folder or a device. Name a file, or - for the standard output.");
        }

        if (target.Directory is not { Exists: true })
        {
            throw new StartupException($"The folder {target.DirectoryName} does not exist. Create it first.");
        }

        if (target is { Exists: true, Length: > 0 })
        {
            using var existing = target.OpenRead();
            var start = new byte[BackupFormat.Magic.Length];
            _ = existing.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
            if (!BackupFormat.Magic.SequenceEqual(start))
            {
                throw new StartupException($"{target.FullName} exists and is not a backup. Remove it, or name another file.");
            }
        }

        return target.FullName;
    }
}
