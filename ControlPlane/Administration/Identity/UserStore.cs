using System.Globalization;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>A person who may sign in, without the password.</summary>
/// <param name="Disabled">May not sign in, and keys that act for this person are refused.</param>
/// <param name="SignedInAt">When it last signed in; null before the first time.</param>
internal sealed record User(long Id, string Name, string Role, string Stamp, DateTimeOffset CreatedAt, bool Disabled = false, DateTimeOffset? SignedInAt = null)
{
    /// <summary>Who the user is at the identity provider; null for a local account.</summary>
    public ProviderIdentity? Provider { get; init; }
}

/// <summary>People who may sign in. Passwords are kept as salted PBKDF2 hashes.</summary>
internal sealed class UserStore(
    IDbContextFactory<ControlPlaneDb> dbs, SecurityOptions options, TimeProvider time, IPasswordHasher<UserRow> hasher,
    AccessChanges changes)
{
    /// <summary>The refusal of anything that needs a local account while those are off.</summary>
    public const string LocalAccountsOff =
        "Local accounts are turned off. Use single sign-on, or \"shardconsole admin reset-password\" in an emergency.";

    /// <summary>Precedes the hash of a reset link that the command line made. Persisted.</summary>
    private const string FromCommand = "command:";

    private readonly Lazy<UserRow> nobody = new(() => new() { PasswordHash = hasher.HashPassword(new UserRow(), NewStamp()) });

    /// <summary>What the audit calls the program's own parts: a person of such a name would stand there as one of them.</summary>
    private static readonly string[] OwnNames = [.. AutomaticActors.Names, "system", "somebody"];

    /// <inheritdoc cref="SecurityOptions.LocalAccounts"/>
    public bool HasLocalAccounts => options.LocalAccounts;

    /// <summary>Whether anybody may sign in.</summary>
    public async Task<bool> AnyAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await db.Users.AnyAsync(cancellation);
    }

    /// <summary>All users, by name.</summary>
    public async Task<IReadOnlyList<User>> ListAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return [.. (await db.Users.AsNoTracking().OrderBy(u => u.Name).ToListAsync(cancellation)).Select(ToUser)];
    }

    /// <summary>What is wrong with a name or password, by field; empty when both can be used.</summary>
    public IReadOnlyDictionary<string, string[]> Problems(string? name, string? password)
    {
        var problems = new Dictionary<string, string[]>();
        if (string.IsNullOrWhiteSpace(name) || name.Length > 64 || name.Any(c => char.IsControl(c) || char.GetUnicodeCategory(c) == UnicodeCategory.Format))
        {
            problems["name"] = ["The name must be 1 to 64 visible characters."];
        }
        else if (name.Trim() is var own && (OwnNames.Contains(own, StringComparer.OrdinalIgnoreCase) || own.StartsWith("key ", StringComparison.OrdinalIgnoreCase) || own.Contains("(key ", StringComparison.OrdinalIgnoreCase) || own.StartsWith(AutomaticActors.PolicyPrefix, StringComparison.OrdinalIgnoreCase)))
        {
            problems["name"] = [$"The name \"{own}\" is reserved for system components, API keys and policies. Choose another name."];
        }
        else if (PersonName.HasTag(name.Trim()))
        {
            problems["name"] = ["Names that end with # and 12 hexadecimal digits are reserved for single sign-on. Choose another name."];
        }

        if (password is null || password.Length < options.MinPasswordLength || password.Length > 256)
        {
            problems["password"] = [$"The password must be {options.MinPasswordLength} to 256 characters."];
        }

        return problems;
    }

    /// <summary>Adds a user; null when the name is taken, also in other capitals.</summary>
    public async Task<User?> AddAsync(string name, string password, string role, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var row = new UserRow { Name = name.Trim(), Role = role, Stamp = NewStamp(), CreatedAt = time.GetUtcNow() };
        row.PasswordHash = hasher.HashPassword(row, password);
        if ((await db.Users.Select(u => u.Name).ToListAsync(cancellation)).Contains(row.Name, StringComparer.OrdinalIgnoreCase))
        {
            return null;
        }

        db.Users.Add(row);
        await db.SaveChangesAsync(cancellation);
        return ToUser(row);
    }

    /// <summary>Changes role, password or whether it is disabled, and ends the sessions; null without words where there is no such user, with words where it may not be.</summary>
    public async Task<(User? User, string? Refusal)> ChangeAsync(long id, string? role, string? password, CancellationToken cancellation, bool? disabled = null)
    {
        if ((role ?? password) is not null && await WhyNotEditableAsync(id, cancellation) is { } refusal)
        {
            return (null, refusal);
        }

        return await WithAsync(id, (role is not null && role != Roles.Administrator) || disabled == true, async (db, row) =>
        {
            row.Role = role ?? row.Role;
            row.PasswordHash = password is null ? row.PasswordHash : hasher.HashPassword(row, password);
            row.Disabled = disabled ?? row.Disabled;
            row.Stamp = NewStamp();
            await db.Sessions.Where(s => s.UserId == id).ExecuteDeleteAsync(cancellation);
        }, cancellation);
    }

    /// <summary>Why an administrator cannot set this user's role or password; null if that is allowed, or there is no such user.</summary>
    public async Task<string?> WhyNotEditableAsync(long id, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await db.Users.AsNoTracking().FirstOrDefaultAsync(u => u.Id == id, cancellation) is not { } row ? null
            : ProviderIdentity.Of(row) is not null ? $"{row.Name} uses single sign-on. Change the groups or the password at the provider."
            : options.LocalAccounts ? null : LocalAccountsOff;
    }

    /// <summary>Removes a user, who is answered, with the keys that act for this person; refused for the last administrator.</summary>
    public Task<(User? User, string? Refusal)> RemoveAsync(long id, CancellationToken cancellation) => WithAsync(id, true, async (db, row) =>
    {
        db.ApiKeys.RemoveRange(await db.ApiKeys.Where(k => k.Person == row.Name || (k.Person == "" && k.CreatedBy == row.Name)).ToListAsync(cancellation));
        db.Users.Remove(row);
    }, cancellation);

    /// <summary>Makes a link's code by which this person may choose a new password, once; an older one ends. Null where there is no such user.</summary>
    /// <param name="fromCommand">The command line asks, so an administrator's link also works while local accounts are off.</param>
    public async Task<(string Code, DateTimeOffset ExpiresAt, User User)?> MakeResetAsync(
        long id, CancellationToken cancellation, bool fromCommand = false)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        if (await db.Users.AsNoTracking().FirstOrDefaultAsync(u => u.Id == id, cancellation) is not { } user
            || ProviderIdentity.Of(user) is not null)
        {
            return null;
        }

        var code = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var until = time.GetUtcNow().AddMinutes(options.ResetLinkMinutes);
        db.PasswordResets.RemoveRange(await db.PasswordResets.Where(r => r.UserId == id).ToListAsync(cancellation));
        db.PasswordResets.Add(new PasswordResetRow { Hash = (fromCommand ? FromCommand : "") + HashOf(code), UserId = id, ExpiresAt = until });
        await db.SaveChangesAsync(cancellation);
        return (code, until, ToUser(user));
    }

    /// <summary>Sets the password by a link's code, uses the code up and ends the sessions; null where the code is wrong, used or over, or the user is disabled.</summary>
    public async Task<User?> ResetAsync(string code, string password, CancellationToken cancellation)
    {
        var (hash, commandHash, now) = (HashOf(code), FromCommand + HashOf(code), time.GetUtcNow());
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable, cancellation);
        if (await db.PasswordResets.FirstOrDefaultAsync(r => (r.Hash == hash || r.Hash == commandHash) && r.ExpiresAt > now, cancellation) is not { } reset
            || await db.Users.FirstOrDefaultAsync(u => u.Id == reset.UserId && !u.Disabled, cancellation) is not { } row)
        {
            return null;
        }

        if (!options.LocalAccounts)
        {
            if (reset.Hash != commandHash || row.Role != Roles.Administrator)
            {
                return null;
            }

            await new EmergencyAccess(row.Id, now).GrantAsync(db, cancellation);
        }

        db.PasswordResets.Remove(reset);
        row.PasswordHash = hasher.HashPassword(row, password);
        row.Stamp = NewStamp();
        await db.Sessions.Where(s => s.UserId == row.Id).ExecuteDeleteAsync(cancellation);
        await db.SaveChangesAsync(cancellation);
        await changes.CountAsync(transaction.CommitAsync(cancellation));
        return ToUser(row);
    }

    /// <summary>The user, if the password is right; also a disabled one, so that whoever knows the password hears why. A wrong name costs the same time as a wrong password.</summary>
    public async Task<User?> VerifyAsync(string name, string password, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var row = await db.Users.FirstOrDefaultAsync(
            u => u.Name == name && !u.PasswordHash.StartsWith(ProviderIdentity.Prefix), cancellation);
        var standIn = nobody.Value;
        var verdict = hasher.VerifyHashedPassword(row ?? standIn, (row ?? standIn).PasswordHash, password);
        if (row is null || verdict == PasswordVerificationResult.Failed)
        {
            return null;
        }

        if (verdict == PasswordVerificationResult.SuccessRehashNeeded)
        {
            row.PasswordHash = hasher.HashPassword(row, password);
        }

        row.SignedInAt = row.Disabled ? row.SignedInAt : time.GetUtcNow();
        await db.SaveChangesAsync(cancellation);
        return ToUser(row);
    }

    /// <summary>Whether a password is checked for this name: always, unless local accounts are off.</summary>
    public async Task<bool> MayUsePasswordAsync(string name, CancellationToken cancellation)
    {
        if (options.LocalAccounts)
        {
            return true;
        }

        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await EmergencyAccess.FindAsync(db, time.GetUtcNow(), cancellation) is { } access
            && await db.Users.AnyAsync(u => u.Id == access.UserId && u.Name == name, cancellation);
    }

    /// <summary>Whether somebody has this name.</summary>
    public async Task<bool> HasAsync(string name, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await db.Users.AnyAsync(u => u.Name == name, cancellation);
    }

    // One change at a time counts the administrators and writes, so that two at once cannot remove the last two.
    private async Task<(User? User, string? Refusal)> WithAsync(long id, bool ends, Func<ControlPlaneDb, UserRow, Task> change, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable, cancellation);
        if (await db.Users.FirstOrDefaultAsync(u => u.Id == id, cancellation) is not { } row)
        {
            return (null, null);
        }

        if (ends && row is { Role: Roles.Administrator, Disabled: false } && await db.Users.CountAsync(u => u.Role == Roles.Administrator && !u.Disabled, cancellation) == 1)
        {
            return (null, $"{row.Name} is the last active administrator. Make another user an administrator first.");
        }

        await change(db, row);
        await db.SaveChangesAsync(cancellation);
        await changes.CountAsync(transaction.CommitAsync(cancellation));
        return (ToUser(row), null);
    }

    private static string HashOf(string code) => Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(code)));

    internal static string NewStamp() => Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));

    /// <summary>Notes that a person has come in by a link, without asking for the password.</summary>
    public async Task NoteSignInAsync(long id, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        DateTimeOffset? now = time.GetUtcNow();
        await db.Users.Where(u => u.Id == id).ExecuteUpdateAsync(u => u.SetProperty(r => r.SignedInAt, now), cancellation);
    }

    internal static User ToUser(UserRow row) =>
        new(row.Id, row.Name, row.Role, row.Stamp, row.CreatedAt, row.Disabled, row.SignedInAt) { Provider = ProviderIdentity.Of(row) };
}
