using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>The keys of a sample that have the same slot, tag and prefix, with their shares of it.</summary>
internal readonly record struct KeyMix(KeyName Name, double OfKeys, double OfBytes)
{
    /// <summary>A whole name is kept only if that key is half of the sample or more.</summary>
    public static KeyMix[] Of(IReadOnlyCollection<SampledKey> sample)
    {
        var bytes = sample.Sum(key => Math.Max(1.0, key.Bytes));
        var dominant = sample.CountBy(key => key.Name).Where(same => 2 * same.Value >= sample.Count).Select(same => same.Key).ToList();
        return
        [
            .. sample.GroupBy(key => dominant.Contains(key.Name) ? key.Name : key.Name with { Key = null }).Select(same =>
                new KeyMix(same.Key, same.Count() / (double)sample.Count, same.Sum(key => Math.Max(1.0, key.Bytes)) / bytes)),
        ];
    }
}

/// <summary>The smallest part of the keyspace that a cluster measures: a slot on Valkey and Redis, a segment on our nodes.</summary>
/// <param name="Slot">Null for a whole segment.</param>
/// <param name="Capacity">The CPU of its node, in millicores.</param>
internal sealed record KeyCell(int? Slot, int Segment, string Node, double Capacity, double Millicores, long Keys, long Bytes)
{
    public bool LoadMeasured { get; init; }

    public bool MemoryMeasured { get; init; }

    /// <summary>From a sample of its stored keys; empty before the first.</summary>
    public IReadOnlyList<KeyMix> Stored { get; init; } = [];

    /// <summary>From a sample of recent requests; empty without one.</summary>
    public IReadOnlyList<KeyMix> Requested { get; init; } = [];
}
