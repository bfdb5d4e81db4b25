using System.CommandLine;
using System.Data.Common;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Cli;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>"admin reset-password": needs no sign-in, only the data folder or database. The control plane may be running.</summary>
internal static class AdminCommand
{
    public static Command Create(TextWriter output, TextWriter error)
    {
        var name = new Argument<string?>("user")
        {
            Description = "User name. Default: the only administrator",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var data = new Option<string>("--data") { Description = "Data folder of the control plane. Default: data" };
        var url = new Option<string>("--url") { Description = "Address of the console, for the link (SHARDCONSOLE_URL)" };
        var reset = new Command("reset-password", "Prints a one-time link with which a user chooses a new password.") { name, data, url };
        var flags = new DatabaseFlags(reset);
        reset.SetAction(async (parsed, cancellation) =>
        {
            using var configuration = HostSettings.Load(new Dictionary<string, string?>());
            var options = HostSettings.Bind<ControlPlaneOptions>(configuration, ControlPlaneOptions.Section);
            var security = HostSettings.Bind<SecurityOptions>(configuration, SecurityOptions.Section);
            var address = ConnectionOptions.ParseUrl(parsed.GetValue(url) ?? Environment.GetEnvironmentVariable("SHARDCONSOLE_URL")
                ?? $"{(options.HasTls ? "https" : "http")}://127.0.0.1:{options.Port}{options.PathBase}");
            var (user, code) = await flags.RunAsync(
                parsed,
                database => ResetAsync(parsed.GetValue(data) ?? options.Data, database, parsed.GetValue(name), security, cancellation));
            await error.WriteLineAsync(
                $"Password reset for {TerminalText.Escape(user)} (works once, for {security.ResetLinkMinutes} min):");
            await output.WriteLineAsync($"{address}reset#code={code}");
            return 0;
        });
        return new Command("admin", "Repairs access to the console. Run it on the control plane's machine.") { reset };
    }

    private static async Task<(string User, string Code)> ResetAsync(
        string data, PostgresDatabase? database, string? name, SecurityOptions security, CancellationToken cancellation)
    {
        // Opening a mistyped folder would create it.
        if (database is null && !File.Exists(Path.Combine(data, DataFolder.DatabaseName)))
        {
            throw new StartupException(
                $"There is no {DataFolder.DatabaseName} in {Path.GetFullPath(data)} that this user can read. "
                + "Name the control plane's folder with --data, and run as its owner.");
        }

        using var folder = DatabaseFlags.OpenExisting(data, database);
        await using var services = new ServiceCollection().AddData(folder).BuildServiceProvider();
        var databases = services.GetRequiredService<IDbContextFactory<ControlPlaneDb>>();
        var users = new UserStore(databases, security, TimeProvider.System, new PasswordHasher<UserRow>(), new AccessChanges());
        using var audit = new AuditTrail(databases, TimeProvider.System);
        try
        {
            var user = Choose(await EmergencyAccess.CandidatesAsync(users, audit, name, security, cancellation), name);
            await audit.AddAsync("system", "password-reset-made", user.Name, $"command line, as {Environment.UserName}", cancellation);
            var made = await users.MakeResetAsync(user.Id, cancellation, fromCommand: true)
                ?? throw new StartupException($"{user.Name} was just removed.");
            return (user.Name, made.Code);
        }
        catch (Exception e) when (database is null && e is DbException or DbUpdateException)
        {
            throw new StartupException($"{folder.DatabasePath} cannot be changed ({e.GetBaseException().Message}). Run as its owner.");
        }
    }

    private static User Choose(IReadOnlyList<User> users, string? name)
    {
        var administrators = users.Where(user => user is { Role: Roles.Administrator, Disabled: false }).ToList();
        var names = TerminalText.Escape(string.Join(", ", administrators.Select(user => user.Name)));
        var matches = name is null ? administrators : [.. users.Where(user => user.Name.Equals(name, StringComparison.OrdinalIgnoreCase))];
        return matches switch
        {
            [{ Disabled: false } user] => user,
            [var user] => throw new StartupException($"{user.Name} is disabled. An administrator can enable the user: {names}."),
            _ when name is null => throw new StartupException($"Name the user. The administrators are: {names}."),
            _ => throw new StartupException($"There is no user \"{name}\". The administrators are: {names}."),
        };
    }
}
