using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;

namespace ShardConsole.ControlPlane.Sharding.Incidents;

/// <summary>Stores incidents. One writer at a time.</summary>
internal sealed partial class IncidentStore(
    IDbContextFactory<ControlPlaneDb> databases, AuditTrail audit, HistoryOptions history, IntakeOptions intake, ILogger<IncidentStore> log)
{
    /// <summary>Resolved incidents beyond this number are deleted before their retention ends.</summary>
    private const int MaxStored = 5000;

    private const string MarksName = "primary-marks";

    /// <inheritdoc cref="ITimeline.IncidentsAsync"/>
    public async Task<List<Incident>> ListAsync(DateTimeOffset from, DateTimeOffset to, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var rows = await db.Incidents.AsNoTracking().Where(row => row.Since <= to && (row.ResolvedAt == null || row.ResolvedAt >= from))
            .OrderByDescending(row => row.Id).ToListAsync(cancellation);
        return [.. rows.Select(Read).OfType<Incident>()];
    }

    public async Task<Incident?> FindAsync(long id, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await db.Incidents.FindAsync([id], cancellation) is { } row ? Read(row) : null;
    }

    public async Task<long> LastIdAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await db.Incidents.MaxAsync(row => (long?)row.Id, cancellation) ?? 0;
    }

    public async Task<Dictionary<int, PrimaryMark>> MarksAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return await db.ReadSettingAsync<Dictionary<int, PrimaryMark>>(MarksName, cancellation) ?? [];
    }

    /// <summary>One transaction, so that a loss of data is either stored or found again. It can be repeated.</summary>
    public async Task SaveAsync(
        IEnumerable<Incident> incidents, Dictionary<int, PrimaryMark> marks, AuditEntry? entry, CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        foreach (var incident in incidents)
        {
            var row = await db.Incidents.FindAsync([incident.Id], cancellation) ?? db.Add(new IncidentRow { Id = incident.Id }).Entity;
            Write(row, incident);
        }

        await db.PutSettingAsync(MarksName, marks, cancellation);
        await (entry is null ? db.SaveChangesAsync(cancellation) : audit.SaveWithAsync(db, [entry], cancellation));
    }

    /// <summary>Under --no-key-names, erases the causes that were stored without it.</summary>
    public async Task MaybeEraseKeyNamesAsync(CancellationToken cancellation)
    {
        if (!intake.NoKeyNames)
        {
            return;
        }

        await using var db = await databases.CreateDbContextAsync(cancellation);
        foreach (var row in await db.Incidents.Where(row => row.MayNameKeys).ToListAsync(cancellation))
        {
            if (Read(row) is { } incident)
            {
                Write(row, incident with { Conditions = [.. incident.Conditions.Select(condition => condition with { Cause = "" })] });
            }
        }

        await db.SaveChangesAsync(cancellation);
    }

    /// <summary>The newest incident always stays, so that its id is not given out again.</summary>
    public async Task TrimAsync(DateTimeOffset now, CancellationToken cancellation)
    {
        var (last, before) = (await LastIdAsync(cancellation), now - history.Retention(HistoryTier.FiveMinutes));
        await using var db = await databases.CreateDbContextAsync(cancellation);
        await db.Incidents.Where(row => row.ResolvedAt != null && row.Id < last && (row.ResolvedAt < before || row.Id <= last - MaxStored))
            .ExecuteDeleteAsync(cancellation);
    }

    private void Write(IncidentRow row, Incident incident)
    {
        (row.Since, row.ResolvedAt, row.MayNameKeys) = (incident.Since, incident.ResolvedAt, !intake.NoKeyNames);
        row.Body = JsonSerializer.Serialize(incident, JsonSettings.Json);
    }

    // One damaged row must not stop all alerting.
    private Incident? Read(IncidentRow row)
    {
        try
        {
            return JsonSerializer.Deserialize<Incident>(row.Body, JsonSettings.Json) is { Conditions.Count: > 0 } incident
                ? incident : throw new JsonException("It has no condition.");
        }
        catch (JsonException e)
        {
            Damaged(log, row.Id, e.Message);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Row {Id} of table incidents is damaged and left out ({Reason}). Delete it")]
    private static partial void Damaged(ILogger logger, long id, string reason);
}
