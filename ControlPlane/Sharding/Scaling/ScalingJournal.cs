using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Stores the <see cref="ScalingRecord"/> in the database, and tells the rest of the control plane about scaling.</summary>
internal sealed class ScalingJournal(
    IDbContextFactory<ControlPlaneDb> databases, ScalingOptions options, IFleet fleet, SettingsStore settings, ModelClock clock,
    EvidenceReader evidence) : IScalingStatus
{
    private const string Name = "scaling";

    /// <summary>No join is quicker, however fast the model clock runs.</summary>
    private const double MinStartSeconds = 15;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter<ResizeStep>() },
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    private volatile ScalingRecord record = Load(databases);
    private volatile ScalingOutlook outlook = new();
    private bool isInDoubt;

    public ScalingRecord Record => record;

    /// <summary>What the latest look for a resize found.</summary>
    public ScalingOutlook Outlook
    {
        get => outlook;
        set => outlook = value;
    }

    public bool IsAllowed => options.Allow;

    public bool IsResizing => options.Allow && record.Active is not null;

    public DateTimeOffset? GrowthAt => outlook.GrowthAt;

    public string? NoResize => outlook.NoResize;

    public IReadOnlyList<FleetAlert> Alerts => [.. AlertsOf(record, outlook).OfType<FleetAlert>()];

    public TimeSpan LeadTime(CopyVolume volume)
    {
        var limits = fleet.State.Limits;
        var nodeRate = Math.Clamp(limits.NodeBytesPerSecond, 1, settings.Now.Planning.CopyBytesPerSecond);
        var stated = Math.Max(MinStartSeconds, clock.ToReal(TimeSpan.FromMinutes(options.StartMinutes)).TotalSeconds);
        var lead = record.LeadSeconds(
            volume, stated, nodeRate, Math.Clamp(limits.ClusterBytesPerSecond, 1, Math.Max(1, limits.MaxConcurrentMoves) * nodeRate));
        return clock.ToModel(TimeSpan.FromSeconds(options.HasOwner ? Math.Max(lead, record.OwnerLeadSeconds(volume, stated)) : lead));
    }

    /// <summary>Reads the record again if a save failed, since the database may have committed it all the same.</summary>
    public void ResolveDoubt() => (record, isInDoubt) = (isInDoubt ? Load(databases) : record, false);

    /// <summary>One caller at a time.</summary>
    public async Task SaveAsync(ScalingRecord next)
    {
        await using var db = await databases.CreateDbContextAsync();
        var row = await db.Settings.FirstOrDefaultAsync(setting => setting.Name == Name) ?? db.Add(new SettingRow { Name = Name }).Entity;
        row.Value = JsonSerializer.Serialize(next, Json);
        isInDoubt = true;
        await db.SaveChangesAsync();
        (record, isInDoubt) = (next, false);
    }

    private static ScalingRecord Load(IDbContextFactory<ControlPlaneDb> databases)
    {
        using var db = databases.CreateDbContext();
        try
        {
            return db.Settings.AsNoTracking().FirstOrDefault(setting => setting.Name == Name) is { } row
                ? JsonSerializer.Deserialize<ScalingRecord>(row.Value, Json) ?? throw new JsonException("It is empty.") : new();
        }
        catch (JsonException e)
        {
            throw new StartupException($"The journal of resizes cannot be read ({e.Message}). Restore the data folder from a backup.");
        }
    }

    private FleetAlert?[] AlertsOf(ScalingRecord known, ScalingOutlook latest) =>
    [
        known.Failure is { } failure && clock.GetUtcNow() < failure.At.AddDays(1)
            ? new($"Resize {failure.Plan[..4]} failed", failure.Reason) : null,
        known.Active is { } active && !options.Allow
            ? new($"Resize {active.Plan[..4]} is unfinished", "Start with --allow-scaling, so that it can finish or release its servers.")
            : null,
        latest.Problem is { } problem ? new("Scaling is on hold", problem) : null,
        latest.UnknownServer is { } name
            ? new("A handed-over server was not found", $"--handed-over names {name}, which is not a member of the cluster. "
                + "Use the address that the Nodes page shows or the pod's name, or remove it from the list.") : null,
        evidence.Alert,
    ];
}

/// <param name="GrowthAt">See <see cref="IScalingStatus.GrowthAt"/>.</param>
/// <param name="NoResize">See <see cref="IScalingStatus.NoResize"/>.</param>
/// <param name="Problem">A fault of the provisioner that needs an operator.</param>
internal sealed record ScalingOutlook(DateTimeOffset? GrowthAt = null, string? NoResize = null, string? Problem = null)
{
    /// <summary>A name in --handed-over that matches no member; null if there is none.</summary>
    public string? UnknownServer { get; init; }
}
