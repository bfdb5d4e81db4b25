using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables.Yaml;

namespace ShardConsole.ControlPlane.Api.Configuration.Core;

/// <summary>Adds, replaces or removes one item.</summary>
/// <param name="Stored">The index of the stored item; null adds one.</param>
/// <param name="Wanted">Null removes the stored item.</param>
internal sealed record ItemEdit<T>(int? Stored, T? Wanted, ConfigurationChange Change)
    where T : class;

/// <summary>What is wrong with one key of an item.</summary>
internal sealed record KeyProblem(string Key, string Text)
{
    /// <summary>From the form "key: problem" that the checks of REST return.</summary>
    public static KeyProblem? Of(string? problem) => problem?.Split(": ", 2) is [var key, var text] ? new(key, text) : null;
}

/// <summary>Matches the items of one section with the stored ones, by name.</summary>
/// <param name="Check">Gets a new or changed item, and the stored one that it replaces.</param>
internal sealed record SectionPlan<T>(string Section, IReadOnlyList<T> Stored, Func<T, string> NameOf, Func<T, T?, KeyProblem?> Check)
    where T : class
{
    private const int MaxShown = 200;
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Puts an item into the form in which it is stored.</summary>
    public Func<T, T> Normalize { get; init; } = item => item;

    public bool AllowsSameName { get; init; }

    public IReadOnlyList<ItemEdit<T>> Edits(YamlContent file, bool prune)
    {
        var wanted = (file.Root[Section] as JsonArray ?? []).Select((node, index) => Read(file, node!, index)).ToList();
        if (!AllowsSameName && wanted.Index().GroupBy(w => NameOf(w.Item)).FirstOrDefault(same => same.Count() > 1) is { } twice)
        {
            throw file.Error($"{Section}[{twice.ElementAt(1).Index}].name", $"\"{twice.Key}\" is used twice; give each its own name");
        }

        // Equal items are paired first, so that items of the same name keep their identity.
        var free = Stored.Select((item, index) => (Index: index, Item: item, Node: NodeOf(item))).ToList();
        var unequal = wanted.Select((item, index) => (Index: index, Item: item, Node: NodeOf(item)))
            .Where(w => Take(s => NameOf(s.Item) == NameOf(w.Item) && !Differences(s.Node, w.Node).Any()) is null).ToList();
        var edits = new List<ItemEdit<T>>();
        foreach (var (index, item, node) in unequal)
        {
            var stored = Take(s => NameOf(s.Item) == NameOf(item));
            if (Check(item, stored?.Item) is { } problem)
            {
                throw file.Error($"{Section}[{index}].{problem.Key}", problem.Text);
            }

            var action = stored is null ? ConfigurationAction.Add : ConfigurationAction.Change;
            edits.Add(new(stored?.Index, item, new(action, Section, NameOf(item), string.Join(", ", Differences(stored?.Node, node)))));
        }

        return [.. edits, .. free.Where(_ => prune).Select(s => new ItemEdit<T>(s.Index, null, Removal(s.Item)))];

        (int Index, T Item, JsonObject Node)? Take(Predicate<(int Index, T Item, JsonObject Node)> matches)
        {
            if (free.FindIndex(matches) is not (>= 0 and var at))
            {
                return null;
            }

            var found = free[at];
            free.RemoveAt(at);
            return found;
        }
    }

    /// <summary>The stored items after the edits. New ones come last.</summary>
    public IReadOnlyList<T> After(IReadOnlyList<ItemEdit<T>> edits) =>
    [
        .. Stored.Select((item, index) => edits.FirstOrDefault(edit => edit.Stored == index) is { } edit ? edit.Wanted : item).OfType<T>(),
        .. edits.Where(edit => edit.Stored is null).Select(edit => edit.Wanted!),
    ];

    private static string Shown(JsonNode? value) =>
        (value?.ToJsonString(Readable) ?? "none") is var text && text.Length > MaxShown ? $"{text[..MaxShown]}…" : text;

    private ConfigurationChange Removal(T item) => new(ConfigurationAction.Remove, Section, NameOf(item), "");

    private JsonObject NodeOf(T item) => ConfigurationState.NodeOf(item, ConfigurationShape.KeysOf(Section));

    private T Read(YamlContent file, JsonNode node, int index)
    {
        try
        {
            return Normalize(node.Deserialize<T>(ConfigurationState.Json)!);
        }
        catch (JsonException e) when (e.Path is ['$', '.', .. var key])
        {
            // The shape accepts 2026-02-30.
            throw file.Error($"{Section}[{index}].{key}", $"{Shown(node[key])} does not exist; correct it");
        }
    }

    private IEnumerable<string> Differences(JsonObject? stored, JsonObject wanted) =>
        from key in ConfigurationShape.KeysOf(Section)
        let isSecret = key.Value is YamlText { IsSecret: true }
        where key.Key != "name" && !JsonNode.DeepEquals(stored?[key.Key], wanted[key.Key]) && !(isSecret && wanted[key.Key] is null)
        select isSecret ? $"{key.Key}: (hidden)"
            : $"{key.Key}: {(stored is null ? "" : $"{Shown(stored[key.Key])} → ")}{Shown(wanted[key.Key])}";
}
