using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// How much this node has copied as the source of migrations. Gossip carries it, because progress otherwise reaches only the meta
/// group's leader. Safe for concurrent use.
/// </summary>
internal sealed class SourceProgress
{
    /// <summary>A copy that has not reported for this long is over, or has another source.</summary>
    private const long ExpiryMicros = 5_000_000;

    private readonly Lock gate = new();
    private readonly Dictionary<ulong, (long Bytes, long AtMicros)> copies = [];

    public void Note(ulong migration, long copiedBytes, long nowMicros)
    {
        lock (gate)
        {
            copies[migration] = (copiedBytes, nowMicros);
        }
    }

    /// <summary>What the node publishes, newest first.</summary>
    /// <param name="logged">The unfinished migrations in its replica of the meta group; null if it has none.</param>
    public List<MigrationGossip> Publish(IEnumerable<MigrationGossip>? logged, long nowMicros)
    {
        var listed = logged?.Take(NodeGossip.MaxMigrations).ToList();
        lock (gate)
        {
            foreach (var expired in copies.Where(c => nowMicros - c.Value.AtMicros > ExpiryMicros).Select(c => c.Key).ToList())
            {
                copies.Remove(expired);
            }

            return listed?.ConvertAll(m => m with { CopiedBytes = Math.Max(m.CopiedBytes, copies.GetValueOrDefault(m.Id).Bytes) })
                ?? [.. copies.OrderByDescending(c => c.Key)
                    .Select(c => new MigrationGossip(c.Key, MigrationPhase.Shadowing, c.Value.Bytes))];
        }
    }
}
