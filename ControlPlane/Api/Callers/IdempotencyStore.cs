using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Api.Callers;

/// <summary>
/// Remembers answers by (caller, key) for a while, so that a request that is sent again is not done again. A request is written down before it is done and its answer before it
/// is sent, so a crash of the program loses neither; a request that it caught in between is known as one whose outcome is not. Safe for concurrent use.
/// </summary>
internal sealed class IdempotencyStore(IDbContextFactory<ControlPlaneDb> dbs, IDataProtectionProvider protection, ApiOptions options, TimeProvider time) : IDisposable
{
    // An answer is JSON in JSON: its quotes are not to take six characters each.
    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly IDataProtector protector = protection.CreateProtector("ShardConsole.Idempotency.v1");
    private readonly SemaphoreSlim oneClaim = new(1, 1);

    // Names of requests that this process is doing, until their answer is written. Added only by who holds the claim.
    private readonly ConcurrentDictionary<string, bool> underWay = new(StringComparer.Ordinal);

    /// <summary>Takes the name for a request, or tells what is known of it.</summary>
    /// <param name="name">Caller, method, path and key.</param>
    /// <param name="fingerprint">What makes the request the same one: its arguments.</param>
    public async Task<Claim> BeginAsync(string name, string fingerprint)
    {
        var hash = Hash(name);
        await oneClaim.WaitAsync();
        try
        {
            // In this order: one that ends in between has its answer by then.
            var isUnderWay = underWay.ContainsKey(hash);
            await using var db = await dbs.CreateDbContextAsync();
            var now = time.GetUtcNow();
            if (await db.IdempotencyKeys.AsNoTracking().FirstOrDefaultAsync(k => k.Name == hash && k.Until > now) is { } known)
            {
                return !IsSame(known, fingerprint) ? new Claim(ClaimKind.Different, null)
                    : known.Answer is not null ? new Claim(ClaimKind.Answered, JsonSerializer.Deserialize<KeptAnswer>(known.Answer, Json))
                    : new Claim(isUnderWay ? ClaimKind.UnderWay : ClaimKind.Unknown, null);
            }

            // Evicting a key before its time would let its request run twice.
            var stored = db.IdempotencyKeys.Where(k => k.Until > now);
            if (await stored.CountAsync() >= options.MaxIdempotencyKeys)
            {
                var firstExpiry = await stored.OrderBy(k => k.Until).Select(k => k.Until).FirstAsync();
                return new Claim(ClaimKind.Full, null) { RetryAfter = firstExpiry - now };
            }

            await AddAsync(db, new IdempotencyRow { Name = hash, Fingerprint = protector.Protect(fingerprint), Until = now.AddHours(options.IdempotencyHours) }, now);
            underWay[hash] = true;
            return new Claim(ClaimKind.First, null);
        }
        finally
        {
            oneClaim.Release();
        }
    }

    /// <summary>Keeps the answer of the request that came first.</summary>
    public Task CompleteAsync(string name, KeptAnswer answer)
    {
        var text = JsonSerializer.Serialize(answer, Json);
        return EndAsync(name, row => row.ExecuteUpdateAsync(set => set.SetProperty(k => k.Answer, text)));
    }

    /// <summary>Forgets the name: the request was certainly not executed, and may be tried again.</summary>
    public Task GiveUpAsync(string name) => EndAsync(name, row => row.ExecuteDeleteAsync());

    /// <summary>The request failed, and may have been applied. Its name stays taken without an answer, as after a crash.</summary>
    public void MarkUnknown(string name) => underWay.TryRemove(Hash(name), out _);

    /// <inheritdoc/>
    public void Dispose() => oneClaim.Dispose();

    // One transaction, and so one sync: the row, and what has to go for it.
    private async Task AddAsync(ControlPlaneDb db, IdempotencyRow row, DateTimeOffset now)
    {
        await using var all = await db.Database.BeginTransactionAsync();
        await db.IdempotencyKeys.Where(k => k.Until <= now).ExecuteDeleteAsync();
        db.IdempotencyKeys.Add(row);
        await db.SaveChangesAsync();
        await all.CommitAsync();
    }

    private async Task EndAsync(string name, Func<IQueryable<IdempotencyRow>, Task<int>> write)
    {
        var hash = Hash(name);
        try
        {
            await using var db = await dbs.CreateDbContextAsync();
            await write(db.IdempotencyKeys.Where(k => k.Name == hash));
        }
        finally
        {
            underWay.TryRemove(hash, out _);
        }
    }

    private bool IsSame(IdempotencyRow known, string fingerprint)
    {
        try
        {
            return protector.Unprotect(known.Fingerprint) == fingerprint;
        }
        catch (CryptographicException)
        {
            // The keys of the data folder are others now. Taken for another request, it is refused and not done twice.
            return false;
        }
    }

    private static string Hash(string name) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
}

/// <summary>What is known of a name.</summary>
internal enum ClaimKind
{
    /// <summary>Nothing: the caller of this does the work, then completes it or gives it up.</summary>
    First,

    /// <summary>The same request is being done.</summary>
    UnderWay,

    /// <summary>The same request was begun, and nobody knows what became of it: it failed, or the program ended meanwhile.</summary>
    Unknown,

    /// <summary>The same request was answered.</summary>
    Answered,

    /// <summary>Another request has used the key.</summary>
    Different,

    /// <summary>The name is new, and there is no room for it.</summary>
    Full,
}

/// <summary>The kind, with the answer where there is one.</summary>
internal readonly record struct Claim(ClaimKind Kind, KeptAnswer? Answer)
{
    /// <summary>With <see cref="ClaimKind.Full"/>: the time until a key expires.</summary>
    public TimeSpan RetryAfter { get; init; }
}
