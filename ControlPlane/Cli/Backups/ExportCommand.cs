using System.CommandLine;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Cli.Backups;

/// <summary>"export": prints the keys of a backup, or of stopped nodes, as commands for "redis-cli --pipe".</summary>
internal static class ExportCommand
{
    public static Command Create(TextWriter error)
    {
        var source = new Argument<string[]>("source")
        {
            Description = "A backup file, or the data folders of a cluster's stopped nodes",
            Arity = ArgumentArity.OneOrMore,
        };
        var command = new Command("export", "Prints keys as commands for \"redis-cli --pipe\".") { source };
        command.SetAction((parsed, cancellation) =>
        {
            var paths = parsed.GetValue(source)!;
            if (Array.Find(paths, path => !Directory.Exists(path)) is not { } file)
            {
                return Task.FromResult(NodeCommand.Run(["export", .. paths], error));
            }

            if (paths.Length > 1)
            {
                throw new StartupException($"{file} is no folder. Name either one backup file, or the data folders of nodes.");
            }

            return RunAsync(file, RespExport.OpenStandardOutput(), error, cancellation);
        });
        return command;
    }

    public static Task<int> RunAsync(string path, Stream output, TextWriter error, CancellationToken cancellation)
    {
        var console = new BackupConsole(error) { OnFailure = "Nothing was exported." };
        return console.RunAsync(ExportAsync, cancellation);

        async Task ExportAsync()
        {
            await using var file = BackupConsole.Open(path);
            var backup = await console.VerifyAsync(file, cancellation);
            backup.RequireKeys();
            console.OnFailure = "The export is incomplete.";
            var exported = await console.WithProgressAsync("Exporting", async progress =>
            {
                foreach (var library in backup.Summary.Libraries)
                {
                    RespExport.WriteLibrary(output, library);
                }

                var keys = 0L;
                await foreach (var batch in backup.ReadKeysAsync(cancellation))
                {
                    keys += RespExport.Write(output, batch);
                    progress((double)keys / backup.Summary.Keys);
                }

                await output.FlushAsync(cancellation);
                return keys;
            });
            console.Say($"Exported {exported} keys.");
        }
    }
}
