using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Api.Webhooks.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.Shared.Cluster;
using Keys = System.Collections.Generic.Dictionary<string, ShardConsole.ControlPlane.Platform.Tables.Yaml.YamlShape>;

namespace ShardConsole.ControlPlane.Api.Configuration.Core;

/// <summary>The format of a configuration file. deploy/config.schema.json is generated from it.</summary>
internal static class ConfigurationShape
{
    public static readonly YamlMap Settings = new(SettingsCatalog.Describe(new(), new()).ToDictionary(field => field.Name, Of));

    public static readonly YamlMap Root = new(new Keys
    {
        ["settings"] = Settings,
        ["policies"] = new YamlList(Policy(), SettingsCatalog.MaxPolicies) { Description = "Rules that approve plans automatically." },
        ["windows"] = new YamlList(Window(), SettingsCatalog.MaxWindows) { Description = "Weekly maintenance and freeze windows." },
        ["constraints"] = new YamlList(Constraint(), SettingsCatalog.MaxConstraints) { Description = "Placement rules for every plan." },
        ["servers"] = new YamlList(Server(), ServerRule.MaxRules) { Description = "Limits, hosts and zones of Valkey or Redis servers." },
        ["events"] = new YamlList(Event(), EventDesk.MaxEvents) { Description = "Announced changes of the load." },
        ["webhooks"] = new YamlList(Webhook(), 100) { Description = "Receivers of notifications." },
    });

    private static YamlText Name => new(1, 64) { IsRequired = true };

    private static YamlSwitch Enabled => new() { Default = true };

    private static YamlText Zone => new(1, 64) { Default = "UTC", Description = "An IANA time zone, such as Europe/Berlin." };

    /// <summary>The keys of a section's items.</summary>
    public static IReadOnlyDictionary<string, YamlShape> KeysOf(string section) => ((YamlMap)((YamlList)Root.Keys[section]).Item).Keys;

    public static JsonObject Schema()
    {
        var schema = Root.ToSchema();
        schema.Insert(0, "$schema", "http://json-schema.org/draft-07/schema#");
        schema.Insert(1, "title", "ShardConsole configuration file");
        return schema;
    }

    private static YamlShape Of(SettingField field)
    {
        YamlShape shape = field.Kind switch
        {
            "switch" => new YamlSwitch(),
            "word" => new YamlWord(field.Words),
            _ => new YamlNumber(field.Min, field.Max, IsWhole: field.Kind is "whole" or "bytes"),
        };
        return shape with { Description = field.Effect };
    }

    private static YamlMap Policy() => new(new Keys
    {
        ["name"] = Name,
        ["enabled"] = new YamlSwitch { IsRequired = true },
        ["maxMoves"] = new YamlNumber(0, 1024, IsWhole: true) { IsRequired = true },
        ["maxBytes"] = new YamlNumber(0, long.MaxValue, IsWhole: true) { IsRequired = true },
        ["maxBytesPerDay"] = new YamlNumber(0, long.MaxValue, IsWhole: true) { Description = "The most that it approves in 24 hours." },
        ["minConfidence"] = new YamlNumber(0, 1) { IsRequired = true },
        ["minGainMinutes"] = new YamlNumber(0, double.MaxValue) { IsRequired = true },
        ["kinds"] = ListOf(new YamlWord(SettingsCatalog.KnownKinds), "The kinds of plan that it may approve. Empty: all but rebalance."),
        ["actions"] = ListOf(new YamlWord([.. PlanActions.All]), "The actions that a plan may have. Empty: all."),
        ["window"] = new YamlText(0, 64) { Default = "", Description = "The maintenance window in which every move must start." },
    });

    private static YamlMap Window()
    {
        var time = new YamlText(1, 16) { IsRequired = true, Pattern = (@"^([01]?\d|2[0-3]):[0-5]\d(:[0-5]\d(\.\d+)?)?$", "22:00") };
        var day = new YamlText(1, 16) { Pattern = (@"^\d{4}-\d\d-\d\d$", "2026-11-27") };
        return new(new Keys
        {
            ["name"] = Name,
            ["kind"] = WordOf<WindowKind>() with { IsRequired = true },
            ["enabled"] = Enabled,
            ["days"] = ListOf(WordOf<DayOfWeek>(), "The days on which it starts. Empty: every day.", 7),
            ["from"] = time,
            ["to"] = time with { Description = "If it is not after the start, the window ends on the next day." },
            ["timeZone"] = Zone,
            ["firstDay"] = day,
            ["lastDay"] = day,
        });
    }

    private static YamlMap Constraint() => new(new Keys
    {
        ["name"] = Name,
        ["kind"] = WordOf<ConstraintKind>() with { IsRequired = true },
        ["enabled"] = Enabled,
        ["tags"] = ListOf(new YamlText(1, 256), "Hash tags in quotes, such as \"{tenant-3}\"."),
        ["segments"] = ListOf(new YamlNumber(0, Slot.Count - 1, IsWhole: true), "Segment numbers."),
        ["nodes"] = ListOf(new YamlText(1, 1000), "The nodes of an exclude constraint: names, addresses or ids."),
        ["why"] = new YamlText(0, 500) { Default = "" },
    });

    private static YamlMap Server() => new(new Keys
    {
        ["name"] = Name with { MaxLength = ServerRule.MaxText, Description = "An address, or a pattern in quotes, such as \"10.0.1.*\"." },
        ["cpuMillicores"] = new YamlNumber(1, ServerRule.MaxMillicores, IsWhole: true),
        ["memoryBytes"] = new YamlNumber(ServerRule.MinBytes, ServerRule.MaxBytes, IsWhole: true),
        ["networkBytesPerSecond"] = new YamlNumber(ServerRule.MinBytes, ServerRule.MaxBytes, IsWhole: true),
        ["host"] =
            new YamlText(1, ServerRule.MaxText) { Description = "The machine on which they run, where the address does not tell it." },
        ["zone"] = new YamlText(1, ServerRule.MaxText),
    });

    private static YamlMap Event() => new(new Keys
    {
        ["name"] = Name with { MaxLength = EventCheck.MaxName },
        ["rule"] = new YamlText(1, 100) { IsRequired = true, Description = $"When it starts: {EventRule.Forms}." },
        ["minutes"] = new YamlNumber(0, 1e6) { IsRequired = true },
        ["zone"] = Zone,
        ["scope"] = new YamlText(1, 100_000) { Default = "all", Description = "\"all\", \"segments 3,7-9\" or \"keys {sale}*\"." },
        ["factor"] = new YamlNumber(1 / CalendarEvent.MaxFactor, CalendarEvent.MaxFactor)
        {
            Description = "Multiplies the load. Without it, the factor is learned from past occurrences.",
        },
    });

    private static YamlMap Webhook()
    {
        const string Hint = "${NAME} reads a variable. Without the key, the stored value stays.";
        var secret = new YamlText(1, 2000) { IsSecret = true };
        return new(new Keys
        {
            ["name"] = Name,
            ["enabled"] = Enabled,
            ["form"] = new YamlWord([.. WebhookForms.All.Select(form => form.Form)]) { Default = WebhookBody.JsonForm },
            ["events"] = new YamlList(new YamlWord([.. WebhookKinds.All.Select(kind => kind.Kind)]), 64) { IsRequired = true },
            ["url"] = secret with { Description = Hint },
            ["routingKey"] = secret with { Description = $"PagerDuty's integration key. {Hint}" },
            ["secret"] = secret with { Description = $"The key of the signatures; random for a new webhook. {Hint}" },
        });
    }

    private static YamlList ListOf(YamlShape item, string description, int limit = ConstraintRules.MaxNamed) =>
        new(item, limit) { Default = new JsonArray(), Description = description };

    private static YamlWord WordOf<T>()
        where T : struct, Enum => new([.. Enum.GetNames<T>().Select(name => name.ToLowerInvariant())]);
}
