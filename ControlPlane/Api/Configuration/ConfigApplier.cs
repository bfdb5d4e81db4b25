using System.Security.Cryptography;
using System.Text;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Api.Configuration.Core;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.ControlPlane.Api.Configuration;

/// <summary>Applies and exports configuration files. A file and its audit entries are saved in one transaction.</summary>
internal sealed class ConfigApplier(
    IDbContextFactory<ControlPlaneDb> databases, SettingsStore settings, EventDesk calendar, WebhookDesk webhooks, WebhookVault vault,
    WebhookOptions options, IFleet fleet)
{
    /// <summary>Describes each of these entries that matches no server now.</summary>
    public IReadOnlyList<string> Unmatched(IReadOnlyList<ServerRule> servers) => ServerTargets.Unmatched(servers, fleet.State);

    public async Task<string> ExportAsync(CancellationToken cancellation)
    {
        await using var db = await databases.CreateDbContextAsync(cancellation);
        return (await ReadAsync(db, cancellation)).State.ToYaml();
    }

    /// <exception cref="InputException">The file cannot be applied whole. Nothing was changed.</exception>
    public async Task<ConfigurationResult> ApplyAsync(ConfigurationBody request, Actor by, CancellationToken cancellation)
    {
        var (text, reason) = (request.File ?? "", request.Reason ?? "");
        var file = ConfigurationText.Read(text, request.Variables ?? new Dictionary<string, string>());
        var source = $"file {Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..12]}";
        var result = new ConfigurationResult(false, []);
        await settings.EditAsync(StageAsync, by, reason.Length > 0 ? reason : source, cancellation);
        return result;

        async Task<SettingsEdit?> StageAsync(SettingsSnapshot now, ControlPlaneDb db)
        {
            var (state, eventRows, webhookRows) = await ReadAsync(db, cancellation);
            var limits = new ConfigurationLimits(settings.Start.Values, calendar.SegmentCount, options.MaxWebhooks, fleet.State);
            var plan = ConfigurationPlan.Of(file, state, limits, request.Prune == true);
            result = new ConfigurationResult(plan.Changes.Count > 0 && request.DryRun != true, plan.Changes)
            {
                Warnings = ServerTargets.Unmatched(plan.Settings.Servers, fleet.State),
            };
            if (!result.Applied)
            {
                return null;
            }

            var lastId = eventRows.Max(row => (long?)row.Id) ?? 0;
            var summary = $"{Show.Of(plan.Changes.Count, "change")}{(request.Prune == true ? ", with pruning" : "")}";
            return new SettingsEdit(plan.Settings)
            {
                StoresThreshold = plan.StoresThreshold,
                Others =
                [
                    .. plan.Events.Select(edit => calendar.Stage(
                        db, edit.Stored is { } at ? eventRows[at] : new EventRow { Id = ++lastId }, edit.Wanted, by.Name)),
                    .. plan.Webhooks.Select(edit => webhooks.Stage(
                        db, edit.Stored is { } at ? webhookRows[at] : null, edit.Wanted?.ToInput(), edit.Wanted?.Secret, by.Name)),
                    new AuditEntry(by.Name, "configuration-applied", source, reason.Length > 0 ? $"{reason}: {summary}" : summary),
                ],
            };
        }
    }

    private async Task<(ConfigurationState State, List<EventRow> Events, List<WebhookRow> Webhooks)> ReadAsync(
        ControlPlaneDb db, CancellationToken cancellation)
    {
        var eventRows = await db.Events.OrderBy(row => row.Id).ToListAsync(cancellation);
        var webhookRows = await db.Webhooks.OrderBy(row => row.Id).ToListAsync(cancellation);
        var events = eventRows.ConvertAll(
            row => new EventInput(row.Name, row.Rule, row.LengthSeconds / 60.0, row.Zone, row.Scope, row.Factor));
        return (new(settings.Now.Values, settings.IsThresholdStored, events, webhookRows.ConvertAll(Declared)), eventRows, webhookRows);
    }

    private DeclaredWebhook Declared(WebhookRow row)
    {
        var url = vault.TryUnprotect(row.Url);
        var routingKey = WebhookForms.RoutingKey(url ?? "") is { Length: > 0 } key ? key : null;
        return new(row.Name, row.Enabled, row.Form, row.Events.Split(' '), url?.Split('#')[0], routingKey, vault.TryUnprotect(row.Secret));
    }
}
