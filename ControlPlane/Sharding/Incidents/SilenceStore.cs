using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Sharding.Incidents;

/// <summary>Stores at most one silence for each server, and one for the cluster, and as many for flushes.</summary>
internal sealed class SilenceStore(IDbContextFactory<ControlPlaneDb> databases, AuditTrail audit, IFleet fleet, TimeProvider realTime)
    : ISilences, IDisposable
{
    private const string Name = "silences";
    private const int MaxReason = 500;

    private readonly SemaphoreSlim one = new(1, 1);
    private volatile Stored? cached;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Silence>> ListAsync(CancellationToken cancellation) =>
        Unexpired(cached ?? await WithStoredAsync((_, stored) => Task.FromResult(stored), cancellation));

    /// <inheritdoc/>
    public async Task<Outcome> AddAsync(SilenceRequest request, string by, CancellationToken cancellation)
    {
        var node = fleet.State.Nodes.FirstOrDefault(node => node.Member.Name == request.Server || node.Aliases.Contains(request.Server));
        if (request.Server is not null && node is null)
        {
            return new Outcome("invalid", $"server: There is no server \"{request.Server}\". Use a name from the list of nodes.");
        }

        var flushes = request.Flushes == true;
        var (most, period) = flushes ? (Silence.MaxFlushMinutes, "year") : (Silence.MaxMinutes, "week");
        if (request.Minutes is not (>= 1 and var minutes) || minutes > most)
        {
            return new Outcome("invalid", $"minutes: {request.Minutes ?? 0} is outside 1..{most}, which is a {period}.");
        }

        if (request.Reason?.Trim() is not { Length: > 0 and <= MaxReason } reason)
        {
            return new Outcome("invalid", $"reason: Must be 1 to {MaxReason} characters.");
        }

        return await WithStoredAsync(
            async (db, stored) =>
            {
                var silence = new Silence(stored.LastId + 1, node?.Member.Name, realTime.GetUtcNow().AddMinutes(minutes), by, reason)
                {
                    Flushes = flushes,
                };
                var others = Unexpired(stored).Where(other => (other.Server, other.Flushes) != (silence.Server, flushes));
                var next = new Stored(silence.Id, [.. others, silence]);
                await SaveAsync(db, next, new AuditEntry(by, "silence-added", SubjectOf(silence), $"{reason} (until {silence.Until:u})"));
                return new Outcome(null, $"Silence {silence.Id} covers {SubjectOf(silence)} until {silence.Until:u}.", $"{silence.Id}");
            },
            cancellation);
    }

    /// <inheritdoc/>
    public Task<Outcome> EndAsync(long id, string by, CancellationToken cancellation) => WithStoredAsync(
        async (db, stored) =>
        {
            var silences = Unexpired(stored);
            if (silences.Find(silence => silence.Id == id) is not { } ended)
            {
                return new Outcome("not-found", $"There is no silence {id}. It may have expired.");
            }

            silences.Remove(ended);
            await SaveAsync(db, stored with { Silences = silences }, new AuditEntry(by, "silence-ended", SubjectOf(ended), ended.Reason));
            return new Outcome(null, $"The silence of {SubjectOf(ended)} has ended.", $"{id}");
        },
        cancellation);

    public void Dispose() => one.Dispose();

    private static string SubjectOf(Silence silence) => (silence.Flushes ? "flushes of " : "") + (silence.Server ?? "the cluster");

    private List<Silence> Unexpired(Stored stored) => [.. stored.Silences.Where(silence => silence.Until > realTime.GetUtcNow())];

    private async Task<T> WithStoredAsync<T>(Func<ControlPlaneDb, Stored, Task<T>> work, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            await using var db = await databases.CreateDbContextAsync(cancellation);
            return await work(db, cached = await db.ReadSettingAsync<Stored>(Name, cancellation) ?? new Stored(0, []));
        }
        finally
        {
            one.Release();
        }
    }

    private async Task SaveAsync(ControlPlaneDb db, Stored next, AuditEntry entry)
    {
        await db.PutSettingAsync(Name, next, CancellationToken.None);
        await audit.SaveWithAsync(db, [entry], CancellationToken.None);
        cached = next;
    }

    private sealed record Stored(long LastId, IReadOnlyList<Silence> Silences);
}
