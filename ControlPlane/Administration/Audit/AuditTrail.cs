using System.Collections.Concurrent;
using System.Data;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit.Core;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Administration.Audit;

/// <summary>What goes into the audit trail.</summary>
/// <param name="By">Person, key, policy or "system".</param>
/// <param name="Action">One word for programs: "plan-approved", "halted" …</param>
/// <param name="Subject">What it was done to.</param>
/// <param name="Detail">Why, and with which values. Never a secret.</param>
/// <param name="Plan">Hash of the plan that it belongs to; empty where it belongs to none.</param>
internal sealed record AuditEntry(string By, string Action, string Subject, string Detail, string Plan = "");

/// <summary>Which rows. Null or empty: all. Times are real time.</summary>
/// <param name="Text">Words as they stand in one row, in any case: of who, what, on what or why.</param>
/// <param name="Automatic">Whether to include the entries of <see cref="AutomaticActors"/>.</param>
internal sealed record AuditFilter(
    string? Who = null, string? What = null, string? Plan = null, DateTimeOffset? From = null, DateTimeOffset? To = null,
    string? Text = null, bool Automatic = true);

/// <summary>The result of verifying the audit log's hash chain.</summary>
/// <param name="Head">Hash of the latest entry. Store it elsewhere to detect a rewrite of the whole log.</param>
/// <param name="Unchained">Leading entries that were written by versions without a hash chain.</param>
/// <param name="Problem">The first break in the chain; null if it is intact.</param>
internal sealed record AuditVerdict(bool Intact, long Rows, long Unchained, string Head, string? Problem);

/// <summary>Keeps who changed what, and why. Append-only and chained by hashes. Safe for concurrent use, also by several processes.</summary>
internal sealed class AuditTrail(IDbContextFactory<ControlPlaneDb> dbs, TimeProvider time) : IDisposable
{
    /// <summary>Longest detail that is kept, characters.</summary>
    public const int MaxDetail = 4000;

    /// <summary>The setting that holds the newest row's id and hash: without it, rows taken off the end would leave a chain that looks whole.</summary>
    private const string HeadName = "audit-head";

    private const int VerifyBatch = 2000;
    private const int MaxDeferred = 1000;
    private readonly SemaphoreSlim one = new(1, 1);
    private readonly ConcurrentQueue<AuditEntry> deferred = new();
    private int saves;

    /// <summary>Grows with every change that this process has saved.</summary>
    public int Version => Volatile.Read(ref saves);

    /// <summary>Adds one row.</summary>
    public Task AddAsync(string by, string action, string subject, string detail, CancellationToken cancellation) =>
        AddAsync(new AuditEntry(by, action, subject, detail), cancellation);

    /// <summary>Adds one row.</summary>
    public async Task AddAsync(AuditEntry entry, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await SaveWithAsync(db, [entry], cancellation);
    }

    /// <summary>Adds a row about something that has already happened. On a full disk, it waits in memory for the next save.</summary>
    public async Task AddOrDeferAsync(AuditEntry entry, CancellationToken cancellation)
    {
        try
        {
            await AddAsync(entry, cancellation);
        }
        catch (Exception e) when (StorageFault.Is(e) && deferred.Count < MaxDeferred)
        {
            var at = time.GetUtcNow().ToString("u", CultureInfo.InvariantCulture);
            deferred.Enqueue(entry with { Detail = $"{entry.Detail} (at {at}; stored late, because the disk was full)" });
        }
    }

    /// <summary>Stores the rows that wait in memory, unless the disk is still full.</summary>
    public async Task MaybeSaveDeferredAsync(CancellationToken cancellation)
    {
        if (deferred.IsEmpty)
        {
            return;
        }

        try
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            await SaveWithAsync(db, [], cancellation);
        }
        catch (Exception e) when (StorageFault.Is(e))
        {
            // They keep waiting.
        }
    }

    /// <summary>Saves what a context has changed together with the rows that say so: both are kept or neither.</summary>
    /// <exception cref="DbUpdateException">Nothing was kept.</exception>
    public async Task SaveWithAsync(ControlPlaneDb db, IReadOnlyList<AuditEntry> entries, CancellationToken cancellation)
    {
        await one.WaitAsync(cancellation);
        try
        {
            // A command beside the control plane appends too. Its transaction waits for this one.
            await using var transaction = await db.Database.BeginTransactionAsync(IsolationLevel.Serializable, cancellation);

            var late = deferred.ToArray();
            if (late.Length + entries.Count > 0)
            {
                await AppendAsync(db, [.. late, .. entries], cancellation);
            }

            await db.SaveChangesAsync(cancellation);
            await transaction.CommitAsync(CancellationToken.None);
            Array.ForEach(late, saved => deferred.TryDequeue(out _));
            Interlocked.Increment(ref saves);
        }
        finally
        {
            one.Release();
        }
    }

    /// <summary>The newest rows first, before the row of id <paramref name="before"/> (0: from the newest), at most <paramref name="limit"/>.</summary>
    public Task<IReadOnlyList<AuditRow>> ListAsync(long before, int limit, CancellationToken cancellation) => ListAsync(new AuditFilter(), before, limit, cancellation);

    /// <inheritdoc cref="ListAsync(long, int, CancellationToken)"/>
    public async Task<IReadOnlyList<AuditRow>> ListAsync(AuditFilter filter, long before, int limit, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await Filtered(db, filter).Where(a => before == 0 || a.Id < before).OrderByDescending(a => a.Id).Take(limit).ToListAsync(cancellation);
    }

    /// <summary>How many rows a filter has.</summary>
    public async Task<int> CountAsync(AuditFilter filter, CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return await Filtered(db, filter).CountAsync(cancellation);
    }

    /// <summary>All who have ever changed anything, and all that was ever done, in the order of their letters.</summary>
    public async Task<(IReadOnlyList<string> Who, IReadOnlyList<string> What)> WordsAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        var who = await db.Audit.Select(a => a.By).Distinct().ToListAsync(cancellation);
        var what = await db.Audit.Select(a => a.Action).Distinct().ToListAsync(cancellation);
        return ([.. who.Order(StringComparer.Ordinal)], [.. what.Order(StringComparer.Ordinal)]);
    }

    /// <summary>All rows of a filter, oldest first, read as they are taken.</summary>
    public async IAsyncEnumerable<AuditRow> ReadAsync(AuditFilter filter, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        await foreach (var row in Filtered(db, filter).OrderBy(a => a.Id).AsAsyncEnumerable().WithCancellation(cancellation))
        {
            yield return row;
        }
    }

    /// <summary>Reads the whole trail and checks the chain.</summary>
    public async Task<AuditVerdict> VerifyAsync(CancellationToken cancellation)
    {
        long last = 0, unchained = 0;
        var head = AuditChain.Root;
        var (newest, hash) = await HeadAsync(cancellation);
        while (true)
        {
            await using var db = await dbs.CreateDbContextAsync(cancellation);
            var from = last;
            var rows = await db.Audit.AsNoTracking().Where(a => a.Id > from).OrderBy(a => a.Id).Take(VerifyBatch).ToListAsync(cancellation);
            foreach (var row in rows)
            {
                if ((AuditChain.Problem(row, last, head, head.Length > 0) ?? (row.Id == newest && row.Hash != hash ? AuditChain.Changed(row.Id) : null)) is { } problem)
                {
                    return new AuditVerdict(false, last, unchained, head, problem);
                }

                unchained += row.Hash.Length == 0 ? 1 : 0;
                (last, head) = (row.Id, row.Hash);
            }

            if (rows.Count < VerifyBatch)
            {
                return last >= newest ? new AuditVerdict(true, last, unchained, head, null)
                    : new AuditVerdict(false, last, unchained, head, $"entry {last + 1} and all later ones are missing ({newest} were written)");
            }
        }
    }

    /// <summary>One row as CSV, quoted where it must be; a value that a spreadsheet would run as a formula gets an apostrophe in front.</summary>
    public static string Csv(AuditRow row) => string.Join(',', new[]
    {
        row.Id.ToString(CultureInfo.InvariantCulture), row.At.ToString("O", CultureInfo.InvariantCulture), row.By, row.Action, row.Subject, row.Detail, row.Plan, row.Hash,
    }.Select(CsvCell.Quoted));

    /// <inheritdoc/>
    public void Dispose() => one.Dispose();

    private async Task AppendAsync(ControlPlaneDb db, IReadOnlyList<AuditEntry> entries, CancellationToken cancellation)
    {
        // The next row follows the last one that was written, not the last one that is there: else it would hide that rows were taken off the end.
        var newest = await db.Audit.AsNoTracking().OrderByDescending(a => a.Id).FirstOrDefaultAsync(cancellation);
        var head = await db.Settings.FirstOrDefaultAsync(s => s.Name == HeadName, cancellation);
        var kept = HeadOf(head?.Value);
        var (id, before) = kept.Id > 0 && kept.Id >= (newest?.Id ?? 0) ? kept : (newest?.Id ?? 0, newest?.Hash ?? AuditChain.Root);
        foreach (var entry in entries)
        {
            var row = new AuditRow
            {
                Id = ++id,
                At = DateTimeOffset.FromUnixTimeMilliseconds(time.GetUtcNow().ToUnixTimeMilliseconds()),
                By = entry.By,
                Action = entry.Action,
                Subject = entry.Subject,
                Detail = entry.Detail.Length > MaxDetail ? entry.Detail[..MaxDetail] : entry.Detail,
                Plan = entry.Plan,
            };
            before = row.Hash = AuditChain.HashOf(row, before);
            db.Audit.Add(row);
        }

        head ??= db.Settings.Add(new SettingRow { Name = HeadName }).Entity;
        head.Value = $"{id}:{before}";
    }

    // Id and hash of the newest row as it was written; 0 before the first, and where an older version wrote it.
    private static (long Id, string Hash) HeadOf(string? kept) =>
        kept?.Split(':') is [var id, var hash] && long.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? (number, hash) : (0, "");

    private async Task<(long Id, string Hash)> HeadAsync(CancellationToken cancellation)
    {
        await using var db = await dbs.CreateDbContextAsync(cancellation);
        return HeadOf(await db.Settings.AsNoTracking().Where(s => s.Name == HeadName).Select(s => s.Value).FirstOrDefaultAsync(cancellation));
    }

    private static IQueryable<AuditRow> Filtered(ControlPlaneDb db, AuditFilter filter)
    {
        var rows = db.Audit.AsNoTracking();
        rows = string.IsNullOrEmpty(filter.Who) ? rows : rows.Where(a => a.By == filter.Who);
        rows = string.IsNullOrEmpty(filter.What) ? rows : rows.Where(a => a.Action == filter.What);
        rows = filter.Plan?.ToLowerInvariant() is { Length: > 0 } plan ? rows.Where(a => a.Plan.StartsWith(plan)) : rows;
        rows = filter.Automatic ? rows
            : rows.Where(a => !AutomaticActors.Names.Contains(a.By) && !a.By.StartsWith(AutomaticActors.PolicyPrefix));
        if (filter.Text?.Trim() is { Length: > 0 } text)
        {
            // People read "Plan approved" where programs write "plan-approved".
            var wanted = text.ToLowerInvariant();
            rows = rows.Where(a => (a.By + " " + a.Action + " " + a.Action.Replace("-", " ") + " " + a.Subject + " " + a.Detail).ToLower().Contains(wanted));
        }

        rows = filter.From is { } from ? rows.Where(a => a.At >= from) : rows;
        return filter.To is { } to ? rows.Where(a => a.At < to) : rows;
    }
}
