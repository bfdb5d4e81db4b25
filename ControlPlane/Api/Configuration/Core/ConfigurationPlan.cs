using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.ControlPlane.Api.Configuration.Core;

/// <param name="Defaults">The settings of the start, to which pruning returns.</param>
internal sealed record ConfigurationLimits(SettingsValues Defaults, int SegmentCount, int MaxWebhooks, FleetState Cluster);

/// <summary>The edits that make the stored state match a file.</summary>
/// <param name="StoresThreshold">Whether the threshold is stored afterwards, even if it equals the default.</param>
internal sealed record ConfigurationPlan(
    SettingsValues Settings, bool StoresThreshold, IReadOnlyList<ItemEdit<EventInput>> Events,
    IReadOnlyList<ItemEdit<DeclaredWebhook>> Webhooks, IReadOnlyList<ConfigurationChange> Changes)
{
    private const int MinSecret = 16;
    private const string TwoPersonRule = "fourEyes";

    /// <exception cref="InputException">The file cannot be applied whole.</exception>
    public static ConfigurationPlan Of(YamlContent file, ConfigurationState stored, ConfigurationLimits limits, bool prune)
    {
        var (next, changes, storesThreshold) = PlanSettings(file, stored, limits.Defaults, prune);
        next = next with { Windows = After(new SectionPlan<WindowRule>("windows", next.Windows, w => w.Name, CheckWindow)) };
        next = next with
        {
            Policies = After(new SectionPlan<AutoApplyPolicy>(
                "policies", next.Policies, p => p.Name, (policy, _) => KeyProblem.Of(SettingsCatalog.PolicyProblem(policy, next.Windows)))),
            Constraints = After(new SectionPlan<ConstraintRule>(
                "constraints", next.Constraints, c => c.Name, (rule, _) => KeyProblem.Of(
                    ConstraintRules.Problem(rule) ?? ConstraintTargets.Problem(rule, stored.Settings.Constraints, limits.Cluster)))),
            Servers = After(Servers(next.Servers, limits.Cluster)),
        };
        if (SettingsCatalog.Problems(next, stored.Settings).FirstOrDefault() is { Value: [var problem, ..], Key: var key })
        {
            throw file.Error(ConfigurationShape.Root.Keys.ContainsKey(key) ? key : $"settings.{key}", problem);
        }

        var events = Edits(EventDesk.MaxEvents, new SectionPlan<EventInput>(
            "events", stored.Events, e => e.Name, (input, _) => KeyProblem.Of(EventCheck.Problem(input, limits.SegmentCount)))
        {
            Normalize = EventCheck.AsStored,
            AllowsSameName = true,
        });
        var webhooks = Edits(limits.MaxWebhooks, new SectionPlan<DeclaredWebhook>("webhooks", stored.Webhooks, w => w.Name, CheckWebhook)
        {
            Normalize = AsStored,
            AllowsSameName = true,
        });
        return new ConfigurationPlan(next, storesThreshold, events, webhooks, changes);

        IReadOnlyList<T> After<T>(SectionPlan<T> section)
            where T : class => section.After(Edits(int.MaxValue, section));

        IReadOnlyList<ItemEdit<T>> Edits<T>(int limit, SectionPlan<T> section)
            where T : class
        {
            var edits = section.Edits(file, prune);
            changes.AddRange(edits.Select(edit => edit.Change));
            return section.After(edits).Count is var count && count > Math.Max(limit, section.Stored.Count)
                ? throw file.Error(section.Section, $"there would be {count}, and the limit is {limit}; remove some, or prune") : edits;
        }
    }

    public static SectionPlan<ServerRule> Servers(IReadOnlyList<ServerRule> stored, FleetState cluster) =>
        new("servers", stored, rule => rule.Name, (rule, _) =>
            KeyProblem.Of(rule.Problem() ?? ServerTargets.Problem(rule, stored, cluster)));

    private static (SettingsValues Values, List<ConfigurationChange> Changes, bool StoresThreshold) PlanSettings(
        YamlContent file, ConfigurationState stored, SettingsValues defaults, bool prune)
    {
        const string Threshold = ConfigurationState.Threshold;
        var (named, now) = (file.Root["settings"] as JsonObject ?? [], stored.Settings);
        var reset = prune ? NodeOf(defaults).Where(p => !p.Key.StartsWith(TwoPersonRule, StringComparison.Ordinal)) : [];
        var next = SettingsJson.Merge(now, new JsonObject(
            named.UnionBy(reset, p => p.Key).Select(p => KeyValuePair.Create(p.Key, p.Value?.DeepClone()))).ToJsonString());

        // The author of a file is unknown, so the old rule cannot be kept in force for that person.
        var (before, after) = (NodeOf(now), NodeOf(next));
        var changed = after.Select(p => p.Key).Where(key => !JsonNode.DeepEquals(before[key], after[key])).ToList();
        if (FourEyesRules.Relaxes(now, next))
        {
            throw file.Error(
                $"settings.{changed.First(key => key.StartsWith(TwoPersonRule, StringComparison.Ordinal))}",
                "a file cannot relax two-person approval; relax it in the console first, where a second administrator confirms it");
        }

        var storesThreshold = named.ContainsKey(Threshold) || (stored.IsThresholdStored && !prune);
        var changes = changed.ConvertAll(key => Change(key, $"{before[key]} → {after[key]}"));
        if (storesThreshold != stored.IsThresholdStored && !changed.Contains(Threshold))
        {
            changes.Add(Change(Threshold, storesThreshold ? $"default → {after[Threshold]}" : $"{before[Threshold]} → default"));
        }

        return (next, changes, storesThreshold);

        static JsonObject NodeOf(SettingsValues values) => ConfigurationState.NodeOf(values, ConfigurationShape.Settings.Keys);

        static ConfigurationChange Change(string key, string detail) => new(ConfigurationAction.Change, "settings", key, detail);
    }

    private static KeyProblem? CheckWindow(WindowRule window, WindowRule? stored) =>
        string.IsNullOrWhiteSpace(window.Name) ? new("name", "the name is blank; write one")
        : WindowCalendar.Zone(window.TimeZone) is null ? new("timeZone", $"\"{window.TimeZone}\" {TimeZones.NotFound}")
        : window.FirstDay > window.LastDay ? new("lastDay", $"{window.LastDay:O} is before firstDay, {window.FirstDay:O}")
        : null;

    private static KeyProblem? CheckWebhook(DeclaredWebhook webhook, DeclaredWebhook? stored) =>
        stored is null && webhook.Url is null ? new("url", "a new webhook needs its URL; write it, or ${NAME} for a variable that holds it")
        : WebhookCheck.Problems(webhook.ToInput(), isNew: stored is null).FirstOrDefault() is { Value: [var text, ..], Key: var key }
            ? new(key, text)
        : webhook.Form == WebhookForms.PagerDuty && (webhook.RoutingKey ?? stored?.RoutingKey) is null
            ? new("routingKey", WebhookCheck.NeedsRoutingKey)
        : webhook.Secret is { Length: < MinSecret } ? new("secret", $"use at least {MinSecret} characters")
        : null;

    private static DeclaredWebhook AsStored(DeclaredWebhook webhook) => webhook with
    {
        Name = webhook.Name.Trim(),
        Events = [.. WebhookKinds.All.Select(kind => kind.Kind).Where(webhook.Events.Contains)],
        Url = webhook.Url?.Trim().Split('#')[0],
        RoutingKey = webhook.RoutingKey?.Trim(),
    };
}
