using System.Text.Json;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>Holds the <see cref="EpisodeLog"/>, and keeps it across restarts. One writer at a time.</summary>
internal sealed partial class EpisodeStore(IDbContextFactory<ControlPlaneDb> databases, ILogger<EpisodeStore> logger)
    : IOverloadRecord
{
    private const string Name = "episodes";

    private volatile EpisodeLog log = EpisodeLog.Empty;
    private EpisodeLog? saved;

    /// <summary>Raised for <see cref="EpisodeLog.HasNewsSince"/>. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>Empty until the first update.</summary>
    public EpisodeLog Log => log;

    public OverloadTally? Tally => log.Record?.Tally();

    /// <summary>Readers see the result even if the database fails.</summary>
    public async Task UpdateAsync(Func<EpisodeLog, EpisodeLog> next, CancellationToken cancellation)
    {
        log = next(saved is null ? saved = await LoadAsync(cancellation) : log);
        if (log.HasNewsSince(saved))
        {
            Changed?.Invoke();
        }
        else if (ReferenceEquals(log.Record, saved.Record))
        {
            return;
        }

        await using var db = await databases.CreateDbContextAsync(cancellation);
        var row = await db.Settings.FirstOrDefaultAsync(s => s.Name == Name, cancellation) ?? db.Add(new SettingRow { Name = Name }).Entity;
        row.Value = JsonSerializer.Serialize(log, JsonSerializerOptions.Web);
        await db.SaveChangesAsync(cancellation);
        saved = log;
    }

    private async Task<EpisodeLog> LoadAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var row = await db.Settings.AsNoTracking().FirstOrDefaultAsync(setting => setting.Name == Name, cancellation);
        try
        {
            return JsonSerializer.Deserialize<EpisodeLog>(row?.Value ?? "null", JsonSerializerOptions.Web)
                is { Episodes: not null } stored ? stored : EpisodeLog.Empty;
        }
        catch (JsonException e)
        {
            Unreadable(logger, e.Message);
            return EpisodeLog.Empty;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The stored overloads cannot be read ({Reason}); they are measured anew")]
    private static partial void Unreadable(ILogger logger, string reason);
}
