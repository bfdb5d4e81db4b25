using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;

namespace ShardConsole.ControlPlane.Api.Configuration.Core;

/// <summary>A webhook with its secrets. In a file, a secret that is null keeps the stored one.</summary>
internal sealed record DeclaredWebhook(
    string Name, bool Enabled, string Form, IReadOnlyList<string> Events, string? Url, string? RoutingKey, string? Secret)
{
    public WebhookInput ToInput() => new(Name, Url, Form, Events, Enabled, RoutingKey);
}

/// <summary>Everything that a configuration file can set, as it is stored.</summary>
/// <param name="IsThresholdStored">Otherwise the threshold follows the cluster's size or the start options.</param>
internal sealed record ConfigurationState(
    SettingsValues Settings, bool IsThresholdStored, IReadOnlyList<EventInput> Events, IReadOnlyList<DeclaredWebhook> Webhooks)
{
    public const string Threshold = "thresholdMillicores";

    public static readonly JsonSerializerOptions Json = new(SettingsJson.Options) { Converters = { new ClockConverter() } };

    /// <summary>An item in the file's spelling, without empty values. Items are equal if these forms are.</summary>
    public static JsonObject NodeOf<T>(T item, IReadOnlyDictionary<string, YamlShape> keys)
    {
        var all = JsonSerializer.SerializeToNode(item, Json)!;
        return new JsonObject(keys.Keys.Where(key => all[key] is not (null or JsonArray { Count: 0 }) && $"{all[key]}".Length > 0)
            .Select(key => KeyValuePair.Create(key, all[key]?.DeepClone())));
    }

    /// <summary>The file that describes this state, without secrets.</summary>
    public string ToYaml()
    {
        var settings = NodeOf(Settings, ConfigurationShape.Settings.Keys);
        if (!IsThresholdStored)
        {
            settings.Remove(Threshold);
        }

        var note = Webhooks.Count > 0 ? "# Webhooks keep their stored url, routingKey and secret. A new one needs \"url: ${NAME}\".\n" : "";
        return note + YamlWriter.Write(new JsonObject(
        [
            new("settings", settings),
            Section("policies", Settings.Policies),
            Section("windows", Settings.Windows),
            Section("constraints", Settings.Constraints),
            Section("servers", Settings.Servers),
            Section("events", Events),
            Section("webhooks", Webhooks),
        ]));
    }

    private static KeyValuePair<string, JsonNode?> Section<T>(string name, IEnumerable<T> items)
    {
        var keys = ConfigurationShape.KeysOf(name).Where(key => key.Value is not YamlText { IsSecret: true }).ToDictionary();
        return new(name, new JsonArray([.. items.Select(item => NodeOf(item, keys))]));
    }

    private sealed class ClockConverter : JsonConverter<TimeOnly>
    {
        public override TimeOnly Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            TimeOnly.Parse(reader.GetString()!, CultureInfo.InvariantCulture);

        public override void Write(Utf8JsonWriter writer, TimeOnly value, JsonSerializerOptions options) => writer.WriteStringValue(
            value.ToString(value.Ticks % TimeSpan.TicksPerMinute == 0 ? "HH:mm" : "HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture));
    }
}
