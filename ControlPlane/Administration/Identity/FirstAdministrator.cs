using System.Security.Cryptography;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>
/// Creates the first administrator and API key from the start options, for unattended installations. The options count only while
/// there is no user, so a restart neither resets a changed password nor restores a revoked key.
/// </summary>
internal sealed partial class FirstAdministrator(
    SecurityOptions options, UserStore users, ApiKeyStore keys, AuditTrail audit, ILogger<FirstAdministrator> log)
{
    /// <exception cref="StartupException">The name, the password or the key is invalid. Nothing was created.</exception>
    public async Task MaybeCreateAsync(CancellationToken cancellation)
    {
        if (options is { AdminPassword: "", AdminPasswordFile: "", AdminKey: "", AdminKeyFile: "" })
        {
            return;
        }

        if (await users.AnyAsync(cancellation))
        {
            LogIgnored(log);
            return;
        }

        var name = options.AdminName.Trim();
        var key = Secret(options.AdminKey.Trim(), options.AdminKeyFile, "--admin-key-file", nameof(options.AdminKey));
        var password = Secret(options.AdminPassword, options.AdminPasswordFile, "--admin-password-file", nameof(options.AdminPassword))
            ?? RandomNumberGenerator.GetHexString(256);
        if (users.Problems(name, password) is { Count: > 0 } problems)
        {
            throw new StartupException($"The first administrator cannot be created. {string.Join(' ', problems.Values.Select(p => p[0]))}");
        }

        // The user comes last: after a crash before that, the next start does it all again.
        if (key is not null)
        {
            await AddKeyAsync(name, key, cancellation);
        }

        await users.AddAsync(name, password, Roles.Administrator, cancellation);
        await audit.AddAsync("system", "administrator-created", name, "from the startup options", cancellation);
        LogCreated(log, name);
    }

    private static string? Secret(string value, string file, string flag, string key) => (value, file) switch
    {
        ("", "") => null,
        (_, "") => value,
        ("", _) => SecretFile.Read(flag, file),
        _ => throw new StartupException($"Both {flag} and {SecurityOptions.Section}:{key} are set. Remove one of them."),
    };

    private async Task AddKeyAsync(string owner, string secret, CancellationToken cancellation)
    {
        if (!ApiKeyStore.IsWellFormed(secret))
        {
            throw new StartupException(
                "The first API key must be \"sck_\" followed by 64 hexadecimal digits. Generate it with: echo sck_$(openssl rand -hex 32)");
        }

        foreach (var leftOver in await keys.ListAsync(cancellation))
        {
            await keys.RevokeAsync(leftOver.Id, cancellation);
        }

        var life = TimeSpan.FromDays(options.MaxKeyDays);
        var (key, _) = await keys.CreateAsync(KeyOwnership.FirstKeyName, Roles.Administrator, [], owner, life, null, cancellation, secret);
        await audit.AddAsync("system", "key-created", key!.Name, ApiKeyStore.WordsOf(key), cancellation);
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Created the administrator {Name} from the startup options")]
    private static partial void LogCreated(ILogger logger, string name);

    [LoggerMessage(Level = LogLevel.Information, Message = "Users exist, so the first administrator's password and key are ignored")]
    private static partial void LogIgnored(ILogger logger);
}
