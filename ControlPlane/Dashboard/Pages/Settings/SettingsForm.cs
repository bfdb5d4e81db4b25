using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Settings;

/// <summary>
/// Settings while they are edited: what is typed, what is wrong with it, and the values that would be saved. Ratios are typed in percent and
/// bytes in gigabytes. Pure; used on one circuit.
/// </summary>
internal sealed class SettingsForm
{
    private const double Giga = 1_000_000_000;
    private readonly Dictionary<string, string> typed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> wrong = new(StringComparer.Ordinal);
    private readonly HashSet<string> savedByBoth = new(StringComparer.Ordinal);
    private readonly JsonObject values;

    public SettingsForm(SettingsView view)
    {
        View = view;
        values = JsonSerializer.SerializeToNode(view.Values, SettingsJson.Options)!.AsObject();
        Windows = view.Values.Windows;
        Policies = view.Values.Policies;
        Constraints = view.Values.Constraints;
        Servers = view.Values.Servers;
    }

    /// <summary>What is edited; its ETag is quoted when it is saved.</summary>
    public SettingsView View { get; }

    /// <summary>Windows as they would be saved.</summary>
    public IReadOnlyList<WindowRule> Windows { get; set; }

    /// <summary>Policies as they would be saved, in the order in which they are asked.</summary>
    public IReadOnlyList<AutoApplyPolicy> Policies { get; set; }

    /// <summary>Constraints as they would be saved.</summary>
    public IReadOnlyList<ConstraintRule> Constraints { get; set; }

    /// <summary>What would be stated about servers.</summary>
    public IReadOnlyList<ServerRule> Servers { get; set; }

    /// <summary>The values that would be saved. Fields that cannot be read keep their old values.</summary>
    public SettingsValues Values => values.Deserialize<SettingsValues>(SettingsJson.Options)! with { Windows = Windows, Policies = Policies, Constraints = Constraints, Servers = Servers };

    /// <summary>What cannot be read or is out of range, by field.</summary>
    public IReadOnlyDictionary<string, string> Wrong => wrong;

    /// <summary>Names of the windows, policies and constraints that were changed here, and meanwhile by somebody else too: saving puts what is here in the place of theirs.</summary>
    public IReadOnlyList<string> SavedByBoth => [.. ChangedRules.Where(savedByBoth.Contains)];

    /// <summary>How many fields, windows, policies and constraints differ from what is in force.</summary>
    public int Changes => View.Fields.Count(IsChanged) + ChangedRules.Count;

    /// <summary>The unit in which a field is typed.</summary>
    public static string UnitOf(SettingField field) => field.Kind switch { "bytes" => "GB", "ratio" => $"% {field.Unit}".TrimEnd(), _ => field.Unit };

    /// <summary>What stands in a field: what was typed, or the value in force.</summary>
    public string TextOf(SettingField field) => typed.TryGetValue(field.Name, out var text) ? text : Shown(field, Raw(field.Name));

    /// <summary>The value in force, as it is typed.</summary>
    public string SavedText(SettingField field) => Shown(field, RawIn(field.Name));

    /// <summary>Default and limits of a field, for reading: "Default: 250 millicores. Range: 1 to 1 000 000.".</summary>
    public static string RangeOf(SettingField field)
    {
        if (field.Kind is "switch" or "word")
        {
            return $"Default: {Spoken(field, field.Default)}.";
        }

        var usual = double.TryParse(field.Default, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? Said(field, number) : field.Default;
        return $"Default: {usual}{(field.Kind == "bytes" ? "" : $" {UnitOf(field)}")}. Range: {Limits(field)}.";
    }

    /// <summary>A raw value as people read it, with the unit that it is typed in: "70 %", "4 GB", "off".</summary>
    public static string Spoken(SettingField field, string raw) => double.TryParse(raw, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
        ? field.Kind switch { "ratio" => $"{Said(field, value)}\u00A0%", "bytes" => Show.Bytes(value), _ => $"{Show.Number(value)} {field.Unit}".TrimEnd() }
        : field.Kind == "switch" ? (raw == "true" ? "on" : "off") : raw;

    /// <summary>Whether a switch is on.</summary>
    public bool IsOn(SettingField field) => Raw(field.Name) == "true";

    /// <summary>Whether a field differs from what is in force.</summary>
    public bool IsChanged(SettingField field) => wrong.ContainsKey(field.Name) || Raw(field.Name) != RawIn(field.Name);

    /// <summary>Takes what was typed. What cannot be read, or is out of range, is kept as typed and named in <see cref="Wrong"/>.</summary>
    public void Set(SettingField field, string text)
    {
        typed[field.Name] = text;
        wrong.Remove(field.Name);
        switch (field.Kind)
        {
            case "switch":
                values[field.Name] = text == "true";
                break;
            case "word":
                values[field.Name] = text;
                break;
            default:
                SetNumber(field, text);
                break;
        }
    }

    /// <summary>The same changes of what somebody else has saved meanwhile.</summary>
    public SettingsForm On(SettingsView newer)
    {
        var form = new SettingsForm(newer);
        foreach (var field in newer.Fields.Where(f => typed.ContainsKey(f.Name) && IsChanged(f)))
        {
            form.Set(field, typed[field.Name]);
        }

        form.savedByBoth.UnionWith(savedByBoth);
        form.Windows = NamedRules.Merge(View.Values.Windows, Windows, newer.Values.Windows, w => w.Name, form.savedByBoth);
        form.Policies = NamedRules.Merge(View.Values.Policies, Policies, newer.Values.Policies, p => p.Name, form.savedByBoth);
        form.Constraints = NamedRules.Merge(View.Values.Constraints, Constraints, newer.Values.Constraints, c => c.Name, form.savedByBoth);
        form.Servers = NamedRules.Merge(View.Values.Servers, Servers, newer.Values.Servers, s => s.Name, form.savedByBoth);
        return form;
    }

    /// <summary>All that differs from what is in force, for <see cref="TakeBack"/>.</summary>
    public string Draft() => JsonSerializer.Serialize(new Kept(View.Etag, typed, Windows, Policies, Constraints, Servers), SettingsJson.Options);

    /// <summary>Takes a <see cref="Draft"/> up again. False: somebody saved since, so that its windows, policies and constraints stay out; they would take that person's away.</summary>
    public bool TakeBack(string draft)
    {
        var kept = JsonSerializer.Deserialize<Kept>(draft, SettingsJson.Options)!;
        foreach (var field in View.Fields.Where(f => kept.Typed.ContainsKey(f.Name)))
        {
            Set(field, kept.Typed[field.Name]);
        }

        if (kept.Etag != View.Etag)
        {
            return false;
        }

        (Windows, Policies, Constraints, Servers) = (kept.Windows, kept.Policies, kept.Constraints, kept.Servers ?? Servers);
        return true;
    }

    private IReadOnlyList<string> ChangedRules =>
    [
        .. NamedRules.Changed(View.Values.Windows, Windows, w => w.Name), .. NamedRules.Changed(View.Values.Policies, Policies, p => p.Name),
        .. NamedRules.Changed(View.Values.Constraints, Constraints, c => c.Name), .. NamedRules.Changed(View.Values.Servers, Servers, s => s.Name),
    ];

    private void SetNumber(SettingField field, string text)
    {
        // Thousands may stand apart, as they do in the range beside the field.
        var digits = string.Concat(text.Where(c => !char.IsWhiteSpace(c)));
        var value = double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number * Factor(field) : double.NaN;
        var whole = field.Kind is "whole" or "bytes";
        if (!(value >= field.Min && value <= field.Max) || (field.Kind == "whole" && number != Math.Floor(number)))
        {
            wrong[field.Name] = field.Kind == "bytes" ? $"Enter a size in {UnitOf(field)}, from {Limits(field)}."
                : $"Enter {(field.Kind == "whole" ? "a whole number" : "a number")} from {Limits(field)} {UnitOf(field)}.";
            return;
        }

        values[field.Name] = whole ? JsonValue.Create((long)Math.Round(value)) : JsonValue.Create(Math.Round(value, 9));
    }

    private static string Limits(SettingField field) => $"{Said(field, field.Min)} to {Said(field, field.Max)}";

    // For reading. What is typed has no unit and no thousands that stand apart.
    private static string Said(SettingField field, double value) => field.Kind switch
    {
        "bytes" => Show.Bytes(value),
        "ratio" => Shown(field, value.ToString("R", CultureInfo.InvariantCulture)),
        _ => Show.Number(value),
    };

    private string Raw(string name) => RawOf(values[name]);

    private string RawIn(string name) => RawOf(JsonSerializer.SerializeToNode(View.Values, SettingsJson.Options)![name]);

    private static string RawOf(JsonNode? node) => node is null ? "" : node.GetValueKind() == JsonValueKind.String ? node.GetValue<string>() : node.ToJsonString();

    private static string Shown(SettingField field, string raw) =>
        Factor(field) != 1 && double.TryParse(raw, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) ? Math.Round(value / Factor(field), value >= 10 * Giga ? 1 : value >= Giga ? 3 : 9).ToString("0.#########", CultureInfo.InvariantCulture) : raw;

    private static double Factor(SettingField field) => field.Kind switch { "bytes" => Giga, "ratio" => 0.01, _ => 1 };

    private sealed record Kept(
        string Etag, Dictionary<string, string> Typed, IReadOnlyList<WindowRule> Windows, IReadOnlyList<AutoApplyPolicy> Policies, IReadOnlyList<ConstraintRule> Constraints,
        IReadOnlyList<ServerRule>? Servers);
}
