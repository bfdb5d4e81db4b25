using System.CommandLine;
using System.Net;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Cli.Backups;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>"restore": verifies a backup, then writes its keys to a cluster, or its state to a new folder or database, or both.</summary>
internal static class RestoreCommand
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(30);

    public static Command Create(TextWriter error)
    {
        var file = new Argument<string>("file") { Description = "A file that \"shardconsole backup\" wrote" };
        var data = new Option<string>("--data") { Description = "Restore the control plane's state into this new data folder" };
        var overwrite = new Option<bool>("--overwrite") { Description = "Write keys to a cluster that is not empty" };
        var webhooks = new Option<string>("--webhooks")
        {
            Description = "keep the backup's webhooks enabled, or disable them, as for a drill. Required if the state has enabled ones",
        };
        var check = new Option<bool>("--check") { Description = "Only verify the file" };
        var command = new Command(
            "restore", "Restores a backup: its keys to --redis (ShardConsole nodes, Valkey or Redis), its state to --data or --database.")
        {
            file, data, overwrite, webhooks, check,
        };
        var flags = new DatabaseFlags(command, "Restore the control plane's state into this empty PostgreSQL database");
        var redis = RunOptions.ForRedis(command);
        command.SetAction((parsed, cancellation) =>
        {
            var (folder, target) = (parsed.GetValue(data), TargetOf(redis.Given(parsed)));
            var database = flags.IsGiven(parsed) ? flags.Find(parsed) : null;
            if (parsed.GetValue(check) == (folder is not null || database is not null || target is not null) || folder?.Length == 0)
            {
                throw new StartupException(
                    "Choose what to restore: --redis HOST:PORT for the keys, --data FOLDER or --database URL for the control plane's "
                    + "state, or both. --check, given alone, verifies the file.");
            }

            if (folder is not null && database is not null)
            {
                throw new StartupException("The state is restored to one place. Leave out either --data or --database.");
            }

            var choice = ChoiceOf(parsed.GetValue(webhooks));
            if (choice != WebhookChoice.Undecided && folder is null && database is null)
            {
                throw new StartupException("--webhooks applies to the control plane's state. Add --data or --database, or leave it out.");
            }

            var console = new BackupConsole(error) { OnFailure = parsed.GetValue(check) ? "" : "Nothing was restored." };
            return console.RunAsync(
                () => RunAsync(parsed.GetValue(file)!, folder, database, target, parsed.GetValue(overwrite), choice, console, cancellation),
                cancellation);
        });
        return command;
    }

    private static async Task RunAsync(
        string path, string? folder, PostgresDatabase? database, RedisAccess? target, bool overwrite, WebhookChoice webhooks,
        BackupConsole console, CancellationToken cancellation)
    {
        await using var file = BackupConsole.Open(path);
        if (folder is not null)
        {
            StateRestore.RequireEmpty(folder);
        }
        else if (database is not null)
        {
            StateCopy.RequireEmpty(database);
        }

        var backup = await console.VerifyAsync(file, cancellation);
        var header = backup.Summary.Header;
        console.Say($"Verified the backup of {header.CreatedAt:u}: {BackupConsole.Describe(backup.Summary)}.");

        await using var cluster = target is null ? null : await ConnectAsync(backup, target, cancellation);
        var keys = cluster is null ? null : new KeyRestore(cluster, TimeProvider.System);
        if (keys is not null && !overwrite)
        {
            await keys.RequireEmptyAsync(cancellation);
        }

        if (folder is not null || database is not null)
        {
            await (database is null
                ? StateRestore.RunAsync(backup, folder!, webhooks, AbortSlotMovesAsync, TimeProvider.System, cancellation)
                : StateRestore.RunAsync(backup, database, webhooks, AbortSlotMovesAsync, TimeProvider.System, cancellation));
            console.Say($"Restored the control plane's state to {folder ?? $"the {database!.Name}"}."
                + (header.HasKeys ? $" Its history fits a cluster of {header.SegmentCount} segments." : "")
                + (webhooks == WebhookChoice.Disable ? " Its webhooks are disabled." : ""));
        }

        if (keys is not null)
        {
            console.OnFailure = "Some keys may have been restored. Fix the cause, then repeat with --overwrite"
                + (folder is not null ? " and without --data" : database is not null ? " and without --database" : "")
                + (webhooks == WebhookChoice.Undecided ? "." : " and --webhooks.");
            var (written, expired) = await console.WithProgressAsync("Restoring", report => keys.RunAsync(backup, report, cancellation));
            console.Say($"Restored {written} keys{(expired > 0 ? $", of which {expired} have expired since the backup" : "")}.");
        }
    }

    private static WebhookChoice ChoiceOf(string? flag) => flag switch
    {
        null => WebhookChoice.Undecided,
        "keep" => WebhookChoice.Keep,
        "disable" => WebhookChoice.Disable,
        _ => throw new StartupException($"--webhooks {flag} is unknown. Write keep or disable."),
    };

    /// <summary>Only the flag names a target: a configured address is the cluster in production.</summary>
    private static RedisAccess? TargetOf(Dictionary<string, string?> flags)
    {
        if (!flags.ContainsKey($"{RedisOptions.Section}:{nameof(RedisOptions.Seeds)}"))
        {
            return null;
        }

        using var configuration = new ConfigurationManager();
        HostSettings.AddConfiguration(configuration, flags);
        var options = HostSettings.Bind<RedisOptions>(configuration, RedisOptions.Section);
        var access = new RedisAccess(options, CommandTimeout, TimeProvider.System);
        return access.Seeds.Count > 0 ? access : throw new StartupException("--redis is empty. Write the HOST:PORT of a node.");
    }

    private static async Task<ConnectionMultiplexer> ConnectAsync(BackupFile backup, RedisAccess access, CancellationToken cancellation)
    {
        backup.RequireKeys();
        var options = new ConfigurationOptions
        {
            ClientName = "shardconsole-restore",
            User = access.User == "default" ? null : access.User,
            Password = access.SignsIn ? access.Password : null,
            Ssl = access.UsesTls,
            SslClientAuthenticationOptions = access.TlsOptions,
            Tunnel = new AddressMap(access),
            AsyncTimeout = (int)access.Timeout.TotalMilliseconds,
            AbortOnConnectFail = true,
            IncludeDetailInExceptions = false,
        };
        foreach (var seed in access.Seeds)
        {
            options.EndPoints.Add(seed.Host, seed.Port);
        }

        try
        {
            return await ConnectionMultiplexer.ConnectAsync(options).WaitAsync(cancellation);
        }
        catch (RedisConnectionException e)
        {
            var seeds = string.Join(", ", access.Seeds);
            throw e.FailureType == ConnectionFailureType.AuthenticationFailure
                ? new RemoteException(ExitCodes.Denied, $"{seeds} refused the client. Check the password, the user and --redis-ca.")
                : new RemoteException(ExitCodes.Unreachable, $"Cannot connect to {seeds}. Check the port, the password and --redis-ca.");
        }
    }

    private static async Task AbortSlotMovesAsync(IDbContextFactory<ControlPlaneDb> databases)
    {
        var journal = new RedisJournal(databases);
        if (await journal.LoadAsync(CancellationToken.None) is { } ledger)
        {
            var now = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
            await journal.SaveAsync(ledger, ledger.With(ledger.Open.Select(move => move.Abort(now, StateRestore.Reason))));
        }
    }

    /// <summary>Applies --redis-map to the addresses that the cluster announces.</summary>
    private sealed class AddressMap(RedisAccess access) : Tunnel
    {
        public override ValueTask<EndPoint?> GetSocketConnectEndpointAsync(EndPoint endpoint, CancellationToken cancellationToken)
        {
            ServerAddress? announced = endpoint switch
            {
                IPEndPoint ip => new ServerAddress(ip.Address.ToString(), ip.Port),
                DnsEndPoint dns => new ServerAddress(dns.Host, dns.Port),
                _ => null,
            };
            var mapped = announced is { } address ? access.Mapped(address) : null;
            return new(mapped is null ? endpoint : EndPointCollection.TryParse(mapped.Value.ToString()));
        }
    }
}
