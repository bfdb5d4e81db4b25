using System.Text.Json.Nodes;

namespace ShardConsole.ControlPlane.Platform.Tables.Yaml;

/// <summary>A YAML file that has its shape, as JSON.</summary>
/// <param name="Lines">The line of each path, such as "policies[0].maxMoves".</param>
internal sealed record YamlContent(JsonObject Root, IReadOnlyDictionary<string, long> Lines)
{
    /// <summary>An error at a path. If the file leaves that key out, the line is that of the nearest key above it.</summary>
    public InputException Error(string path, string problem)
    {
        var known = path;
        while (known.Length > 0 && !Lines.ContainsKey(known))
        {
            known = known[..Math.Max(0, known.LastIndexOfAny(['.', '[']))];
        }

        return new InputException(Lines.GetValueOrDefault(known), $"{path}: {problem.TrimEnd('.')}");
    }
}
