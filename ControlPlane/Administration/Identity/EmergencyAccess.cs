using System.Globalization;
using System.Security.Cryptography;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>The one local account that works while local accounts are off: the administrator whom the command line reset last.</summary>
/// <param name="Since">When the new password was set. Older API keys of the account stay refused.</param>
internal sealed record EmergencyAccess(long UserId, DateTimeOffset Since)
{
    public const int Hours = 24;

    /// <summary>The row of the settings table. Its value is "user id:Unix milliseconds". Persisted.</summary>
    private const string SettingName = "emergency-access";

    /// <summary>The access that is in force, or null.</summary>
    public static async Task<EmergencyAccess?> FindAsync(ControlPlaneDb db, DateTimeOffset now, CancellationToken cancellation)
    {
        var stored = await db.Settings.Where(s => s.Name == SettingName).Select(s => s.Value).FirstOrDefaultAsync(cancellation);
        var access = stored?.Split(':').Select(part => long.Parse(part, CultureInfo.InvariantCulture)).ToArray() is [var user, var since]
            ? new EmergencyAccess(user, DateTimeOffset.FromUnixTimeMilliseconds(since))
            : null;
        return now < access?.Since.AddHours(Hours) ? access : null;
    }

    /// <summary>
    /// The local users among whom "admin reset-password" chooses. With single sign-on there may be no local administrator, and then this
    /// creates one, with a password that nobody knows.
    /// </summary>
    /// <param name="name">The user that the command names, if any.</param>
    /// <exception cref="StartupException">The administrator cannot be created under this name.</exception>
    public static async Task<IReadOnlyList<User>> CandidatesAsync(
        UserStore users, AuditTrail audit, string? name, SecurityOptions options, CancellationToken cancellation)
    {
        var local = (await users.ListAsync(cancellation)).Where(user => user.Provider is null).ToList();
        if (local.Any(user => user is { Role: Roles.Administrator, Disabled: false }
            || user.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            return local;
        }

        name ??= options.AdminName;
        var password = RandomNumberGenerator.GetHexString(256);
        if (users.Problems(name, password).TryGetValue("name", out var problems))
        {
            throw new StartupException(problems[0]);
        }

        var created = await users.AddAsync(name, password, Roles.Administrator, cancellation)
            ?? throw new StartupException($"{name} is not an active administrator. Give a new name to create a local administrator.");
        await audit.AddAsync("system", "administrator-created", created.Name, $"command line, as {Environment.UserName}", cancellation);
        return [.. local, created];
    }

    /// <summary>Replaces the former access. The caller saves the context.</summary>
    public async Task GrantAsync(ControlPlaneDb db, CancellationToken cancellation)
    {
        var row = await db.Settings.FirstOrDefaultAsync(s => s.Name == SettingName, cancellation)
            ?? db.Settings.Add(new SettingRow { Name = SettingName }).Entity;
        row.Value = string.Create(CultureInfo.InvariantCulture, $"{UserId}:{Since.ToUnixTimeMilliseconds()}");
    }
}
