using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The segments that a word names: of a shard ("s-07"), of what a node leads (by its name), or one by its number. Console and REST read it the same way.</summary>
internal static class SegmentScope
{
    /// <summary>What a scope may be, for descriptions.</summary>
    public const string Words = "scope: a shard (s-07) or a node name, for the segments that it owns or leads now, or a segment number; "
        + "default: all segments.";

    /// <summary>What is said of a scope that names nothing.</summary>
    public static string Unknown(string? scope) => $"Unknown scope \"{scope}\". Use a shard (s-07), a node name or a segment number.";

    /// <summary>Its segments, ascending; all for an empty scope. Null for what names nothing.</summary>
    public static IReadOnlyList<int>? Of(string? scope, IClusterQueries queries)
    {
        var owners = queries.Map().Owners;
        if (string.IsNullOrWhiteSpace(scope))
        {
            return [.. Enumerable.Range(0, owners.Length)];
        }

        // A bare number is a segment, though a shard may be written so elsewhere.
        if (ShardId.TryParse(scope, out var shard) && shard.ToString() == scope && queries.Map().Shards.Any(s => s.Id == shard))
        {
            return Owned(s => s == shard);
        }

        if (queries.Nodes().FirstOrDefault(n => n.Name == scope) is { } node)
        {
            return Owned(node.Leads.Contains);
        }

        return int.TryParse(scope, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number < owners.Length ? [number] : null;

        IReadOnlyList<int> Owned(Func<ShardId, bool> isMeant) => [.. Enumerable.Range(0, owners.Length).Where(s => isMeant(owners[s]))];
    }
}
