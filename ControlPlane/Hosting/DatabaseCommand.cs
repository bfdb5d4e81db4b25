using System.CommandLine;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Cli.Backups;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>"database copy": moves a control plane from SQLite to PostgreSQL.</summary>
internal static class DatabaseCommand
{
    public static Command Create(TextWriter error)
    {
        var data = new Option<string>("--data")
        {
            Description = "Data folder of the stopped control plane",
            DefaultValueFactory = _ => "data",
        };
        var copy = new Command("copy", "Copies a data folder into an empty PostgreSQL database, and verifies the copy.") { data };
        var flags = new DatabaseFlags(copy, "The empty database: postgresql://USER@HOST:PORT/NAME");
        copy.SetAction((parsed, cancellation) =>
        {
            var target = flags.Find(parsed) ?? throw new StartupException("database copy needs --database URL with an empty database.");
            var console = new BackupConsole(error) { OnFailure = "The folder is unchanged. Run the command again." };
            return console.RunAsync(() => CopyAsync(parsed.GetValue(data)!, target, console, cancellation), cancellation);
        });
        return new Command("database", "Moves the control plane's state to PostgreSQL.") { copy };
    }

    private static async Task CopyAsync(string data, PostgresDatabase target, BackupConsole console, CancellationToken cancellation)
    {
        // Opening a mistyped folder would create it.
        if (!File.Exists(Path.Combine(data, DataFolder.DatabaseName)))
        {
            throw new StartupException($"--data {data} has no {DataFolder.DatabaseName} that this user can read. Name the data folder.");
        }

        using var folder = DataFolder.Open(data, exclusive: true);
        var copied = StateCopy.ToPostgres(folder, target, cancellation);
        console.OnFailure = "The copy is complete.";
        console.Say($"Copied and verified {copied.Rows} rows of {copied.Tables} tables and {copied.Files} files in the {target.Name}.");

        using var audit = new AuditTrail(target, TimeProvider.System);
        var chain = await audit.VerifyAsync(cancellation);
        console.Say(chain.Intact ? $"The audit log is intact: {chain.Rows} entries."
            : $"Warning: the audit log was copied as it is in the folder, where {chain.Problem}.");
        console.Say("Start the control plane with --database from now on."
            + (Directory.Exists(Path.Combine(data, "nodes")) ? " Keep --data too: the local nodes stay in the folder." : ""));
    }
}
