using System.Collections.Concurrent;
using System.Globalization;

namespace ShardConsole.NodeAgent.Redis.Resp;

/// <summary>The current values of the parameters in <see cref="ConfigCatalog"/>, on this node. Safe for concurrent use.</summary>
internal sealed class ConfigParameters
{
    private readonly Lock gate = new();
    private readonly SortedDictionary<string, ConfigParameter> byName = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> values = new(StringComparer.Ordinal);

    public ConfigParameters(ClientProtocolOptions options, NodeFacts facts)
    {
        foreach (var parameter in ConfigCatalog.Live(facts).Concat(ConfigCatalog.Inert).Concat(ConfigCatalog.Immutable(options, facts)))
        {
            byName[parameter.Name] = byName[parameter.Alias ?? parameter.Name] = parameter;
            values[parameter.Name] = parameter.Default;
        }
    }

    /// <summary>Raised after each successful <see cref="Set"/>, by one thread at a time. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>All parameters and their aliases, by name.</summary>
    public IEnumerable<KeyValuePair<string, string>> All => byName.Select(p => KeyValuePair.Create(p.Key, values[p.Value.Name]));

    /// <summary>The value of a numeric parameter. Too slow for the path of a command: cache it on <see cref="Changed"/>.</summary>
    public long Number(string name) => long.Parse(values[byName[name].Name], CultureInfo.InvariantCulture);

    /// <summary>The value of any parameter.</summary>
    public string Word(string name) => values[byName[name].Name];

    /// <summary>Sets all parameters and returns null, or sets none and returns the error.</summary>
    public string? Set(IReadOnlyList<KeyValuePair<string, string>> changes)
    {
        var accepted = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, text) in changes)
        {
            if (!byName.TryGetValue(name, out var parameter))
            {
                return $"ERR Unknown option or number of arguments for CONFIG SET - '{name}'";
            }

            var (value, refusal) = accepted.ContainsKey(parameter.Name) ? (null, "duplicate parameter") : parameter.Check(text);
            if (value is null)
            {
                return $"ERR CONFIG SET failed (possibly related to argument '{name}') - {refusal}";
            }

            accepted[parameter.Name] = value;
        }

        lock (gate)
        {
            foreach (var (name, value) in accepted)
            {
                values[name] = value;
            }

            Changed?.Invoke();
        }

        return null;
    }
}
