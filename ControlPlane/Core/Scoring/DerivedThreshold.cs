using System.Globalization;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The sharding threshold where none is set, and the node size that it follows from.</summary>
internal sealed record DerivedThreshold(int NodeMillicores, int ShardsPerNode)
{
    /// <summary>It uses the default comfort zone, so that changing one limit does not move the other.</summary>
    public double Millicores =>
        Math.Clamp(ScoringOptions.SuitableThreshold(NodeMillicores, ShardsPerNode, new ScoringOptions().ComfortZone), 1, 1e6);

    /// <summary>"84 % of a node's 500 millicores, divided by its 4 shards".</summary>
    public string Basis => string.Create(
        CultureInfo.InvariantCulture,
        $"84 % of a node's {NodeMillicores} millicores{(ShardsPerNode > 1 ? $", divided by its {ShardsPerNode} shards" : "")}");

    /// <summary>The threshold for the median node; null if there is no shard or no known capacity.</summary>
    /// <param name="nodeMillicores">The configured capacity of each member, whether it is up or down; 0 if unknown.</param>
    public static DerivedThreshold? Of(IEnumerable<int> nodeMillicores, int shards)
    {
        int[] sizes = [.. nodeMillicores.Where(size => size > 0).Order()];
        return sizes.Length == 0 || shards == 0 ? null : new DerivedThreshold(
            sizes[(sizes.Length - 1) / 2], Math.Max(1, (int)Math.Round((double)shards / sizes.Length, MidpointRounding.AwayFromZero)));
    }
}

/// <summary>
/// Keeps a derived threshold from flapping while nodes join, leave or are replaced: after the first value, another one applies only once
/// it has held for a while. Not safe for concurrent use.
/// </summary>
internal sealed class ThresholdSettler
{
    public static readonly TimeSpan SettleTime = TimeSpan.FromMinutes(10);

    private DerivedThreshold? current;
    private DerivedThreshold? candidate;
    private DateTimeOffset candidateSince;

    /// <summary>The threshold to apply from now on; null if nothing changes.</summary>
    public DerivedThreshold? Next(DerivedThreshold? derived, DateTimeOffset now)
    {
        if (derived != candidate)
        {
            (candidate, candidateSince) = (derived, now);
        }

        return derived is null || derived == current || (current is not null && now - candidateSince < SettleTime)
            ? null
            : current = derived;
    }
}
