using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Administration.Identity;

/// <summary>An API key, without its secret.</summary>
/// <param name="Scopes">The scopes that limit the key; empty: everything that its role allows.</param>
/// <param name="Person">The key's owner.</param>
internal sealed record ApiKey(
    long Id, string Name, string Role, string CreatedBy, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt, DateTimeOffset? LastUsedAt, IReadOnlyList<string> Scopes, string Person);

/// <summary>Keys by which programs sign in. Only SHA-256 of a key is kept (keys are 256 random bits, so no salt is needed).</summary>
internal sealed class ApiKeyStore(IDbContextFactory<ControlPlaneDb> dbs, TimeProvider time, SecurityOptions? options = null)
{
    /// <summary>What every key begins with, so that it can be found in the wrong places.</summary>
    public const string Prefix = "sck_";

    /// <summary>The caller is not told which, since it has not proven to be anybody.</summary>
    public const string Refused = "The API key is unknown, revoked or expired, or its owner is disabled or has to sign in again.";

    private static readonly TimeSpan UseResolution = TimeSpan.FromMinutes(1);
    private readonly SecurityOptions options = options ?? new();

    /// <summary>Whether a text has the form of a key: the prefix and 64 hexadecimal digits.</summary>
    public static bool IsWellFormed(string secret) =>
        secret.StartsWith(Prefix, StringComparison.Ordinal) && secret.Length == Prefix.Length + 64 && secret[Prefix.Length..].All(char.IsAsciiHexDigit);

    /// <summary>All keys, newest first.</summary>
    public async Task<IReadOnlyList<ApiKey>> ListAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return [.. (await db.ApiKeys.AsNoTracking().OrderByDescending(k => k.Id).ToListAsync(cancellation)).Select(ToKey)];
    }

    /// <summary>Makes a key. The secret is answered once and never again; the key is null where the person has a valid one of this name, also in other capitals.</summary>
    public Task<(ApiKey? Key, string Secret)> CreateAsync(string name, string role, string by, TimeSpan life, CancellationToken cancellation) =>
        CreateAsync(name, role, [], by, life, null, cancellation);

    /// <inheritdoc cref="CreateAsync(string, string, string, TimeSpan, CancellationToken)"/>
    /// <param name="latest">When it expires at the latest, whatever its life: with the key that makes it, which else could renew itself for ever. Null: no such limit.</param>
    /// <param name="secret">A secret that the operator has generated; null draws one.</param>
    public async Task<(ApiKey? Key, string Secret)> CreateAsync(
        string name, string role, IReadOnlyList<string> scopes, Actor by, TimeSpan life, DateTimeOffset? latest, CancellationToken cancellation, string? secret = null)
    {
        secret ??= Prefix + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32));
        var now = time.GetUtcNow();
        var row = new ApiKeyRow { Name = name, Hash = Hash(secret), Role = role, Scopes = string.Join(' ', scopes), Person = by.Person, CreatedBy = by.Name, CreatedAt = now, ExpiresAt = latest < now + life ? latest : now + life };
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await using var transaction = await db.Database.BeginTransactionAsync(System.Data.IsolationLevel.Serializable, cancellation);
        var names = await db.ApiKeys.Where(k => (k.Person == by.Person || (k.Person == "" && k.CreatedBy == by.Person)) && (k.ExpiresAt == null || k.ExpiresAt > now)).Select(k => k.Name).ToListAsync(cancellation);
        if (names.Contains(name, StringComparer.OrdinalIgnoreCase))
        {
            return (null, "");
        }

        db.ApiKeys.Add(row);
        await db.SaveChangesAsync(cancellation);
        await transaction.CommitAsync(cancellation);
        return (ToKey(row), secret);
    }

    /// <summary>Revokes a key at once; false when there is none of this id.</summary>
    public async Task<bool> RevokeAsync(long id, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await db.ApiKeys.Where(k => k.Id == id).ExecuteDeleteAsync(cancellation) > 0;
    }

    /// <summary>The key of a secret, with at most its owner's role. Null unless the key is valid and its owner has access.</summary>
    /// <remarks>Nothing is cached, so a change of the key or its owner counts from the next request.</remarks>
    public async Task<ApiKey?> FindAsync(string secret, CancellationToken cancellation)
    {
        if (!IsWellFormed(secret))
        {
            return null;
        }

        var now = time.GetUtcNow();
        var hash = Hash(secret);
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var row = await db.ApiKeys.AsNoTracking().FirstOrDefaultAsync(k => k.Hash == hash, cancellation);
        if (row is null || row.ExpiresAt <= now)
        {
            return null;
        }

        var key = ToKey(row);
        if (await db.Users.AsNoTracking().FirstOrDefaultAsync(u => u.Name == key.Person, cancellation) is not { } user)
        {
            return null;
        }

        var owner = UserStore.ToUser(user);
        if (!KeyOwnership.Owns(owner, key) || !await HasAccessAsync(db, owner, key, now, cancellation))
        {
            return null;
        }

        if (key.LastUsedAt is null || now - key.LastUsedAt > UseResolution)
        {
            key = key with { LastUsedAt = now };
            await RecordUseAsync(db, key, cancellation);
        }

        return key with { Role = Roles.Lesser(key.Role, owner.Role) };
    }

    /// <summary>Why no key was made.</summary>
    public static string Taken(string person, string name) => $"{person} already has a valid key named \"{name}\". Choose another name, or revoke that key first.";

    /// <summary>What the audit tells of a new key.</summary>
    public static string WordsOf(ApiKey key) => $"{key.Role}, expires {key.ExpiresAt:u}, {(key.Scopes.Count == 0 ? "all scopes" : string.Join(' ', key.Scopes))}";

    private static async Task RecordUseAsync(ControlPlaneDb db, ApiKey key, CancellationToken cancellation)
    {
        try
        {
            await db.ApiKeys.Where(k => k.Id == key.Id)
                .ExecuteUpdateAsync(k => k.SetProperty(row => row.LastUsedAt, key.LastUsedAt), cancellation);
        }
        catch (DbException)
        {
            // A full disk must not lock out the programs that watch it.
        }
    }

    private async Task<bool> HasAccessAsync(ControlPlaneDb db, User owner, ApiKey key, DateTimeOffset now, CancellationToken cancellation)
    {
        if (owner.Disabled || owner.Role == ProviderAccounts.NoRole || KeyOwnership.SuspendsAt(owner, options) <= now)
        {
            return false;
        }

        if (options.LocalAccounts || owner.Provider is not null)
        {
            return true;
        }

        return await EmergencyAccess.FindAsync(db, now, cancellation) is { } access
            && access.UserId == owner.Id && key.CreatedAt >= access.Since;
    }

    private static string Hash(string secret) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));

    private static ApiKey ToKey(ApiKeyRow row) => new(row.Id, row.Name, row.Role, row.CreatedBy, row.CreatedAt, row.ExpiresAt, row.LastUsedAt,
        row.Scopes.Split(' ', StringSplitOptions.RemoveEmptyEntries), row.Person.Length > 0 ? row.Person : row.CreatedBy);
}
