using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.KeyGroups.Core;

/// <summary>The keys of a sample that have the same slot, tag and prefix, with their shares of it.</summary>
internal readonly record struct KeyMix(KeyName Name, double OfKeys, double OfBytes)
{
    private const int MostBigKeys = 8;

    /// <summary>The memory of the one big key for which it stands; 0 for other keys.</summary>
    public long BigBytes { get; init; }

    /// <summary>A whole name is kept only if that key is big, or half of the sample or more.</summary>
    public static KeyMix[] Of(IReadOnlyCollection<SampledKey> sample)
    {
        var bytes = sample.Sum(key => Math.Max(1.0, key.Bytes));
        var big = sample.Where(key => key.Bytes >= CostlyKey.BigBytes).OrderByDescending(key => key.Bytes).Take(MostBigKeys).ToList();
        var dominant = sample.CountBy(key => key.Name).Where(same => 2 * same.Value >= sample.Count).Select(same => same.Key)
            .Concat(big.Select(key => key.Name)).ToList();
        return
        [
            .. sample.GroupBy(key => dominant.Contains(key.Name) ? key.Name : key.Name with { Key = null }).Select(same =>
                new KeyMix(same.Key, same.Count() / (double)sample.Count, same.Sum(key => Math.Max(1.0, key.Bytes)) / bytes)
                {
                    BigBytes = big.Where(key => key.Name == same.Key).Sum(key => key.Bytes),
                }),
        ];
    }

    /// <summary>
    /// Divides a segment of our nodes. A weighed key has its own size. The drawn keys stand for the rest, unless they are far too
    /// small for that: the sample has then missed a large key, and the shares add up to less than 1.
    /// </summary>
    public static KeyMix[] Of(KeySample sample, long keys, long bytes)
    {
        var weighed = sample.Weighed ?? [];
        var drawn = sample.Keys.Where(key => weighed.All(known => known.Name != key.Name)).ToList();
        double allKeys = Math.Max(keys, weighed.Count + Math.Sign(drawn.Count));
        double allBytes = Math.Max(Math.Max(1, bytes), weighed.Sum(key => key.Bytes));
        var (restOfKeys, restOfBytes) = (1 - (weighed.Count / allKeys), 1 - (weighed.Sum(key => key.Bytes) / allBytes));
        var explained = drawn.Count == 0 ? 0 : drawn.Average(key => key.Bytes) * restOfKeys * allKeys / allBytes;
        var isOneTenant = drawn.TrueForAll(key => key.Name.Tag is not null && key.Name.Tag == drawn[0].Name.Tag);
        var ofBytes = isOneTenant || 2 * explained >= restOfBytes ? restOfBytes : explained;
        return
        [
            .. weighed.Select(key => Of([key])[0] with { OfKeys = 1 / allKeys, OfBytes = key.Bytes / allBytes }),
            .. Of(drawn).Select(mix => mix with { OfKeys = restOfKeys * mix.OfKeys, OfBytes = ofBytes * mix.OfBytes }),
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

    /// <summary>Its keys have changed since that sample.</summary>
    public bool IsStale { get; init; }

    /// <summary>Its node's data has hardly changed since that sample, so the sample can stand for other cells.</summary>
    public bool IsRecent { get; init; } = true;

    /// <summary>Null if it is not followed.</summary>
    public Baseline? Usual { get; init; }

    /// <summary>From a sample of recent requests; empty without one.</summary>
    public IReadOnlyList<KeyMix> Requested { get; init; } = [];

    /// <summary>The same with a key that the server's logs have named. A sample of a few keys is likely to miss it.</summary>
    public KeyCell With(CostlyKey key)
    {
        var cell = this with { Requested = 2 * key.Millicores > Millicores ? [new KeyMix(key.Name, 1, 1)] : Requested };
        if (!key.IsBig || Stored.Any(mix => mix.Name == key.Name && mix.BigBytes > 0))
        {
            return cell;
        }

        var (ofBytes, ofKeys) = (Math.Min(1, key.Bytes!.Value / Math.Max(1.0, Bytes)), 1 / Math.Max(1.0, Keys));
        var others = Stored.Where(mix => mix.Name != key.Name).ToList();
        return cell with
        {
            Stored =
            [
                new KeyMix(key.Name, ofKeys, ofBytes) { BigBytes = key.Bytes.Value },
                .. others.Select(mix => mix with
                {
                    OfKeys = (1 - ofKeys) * mix.OfKeys / others.Sum(m => m.OfKeys),
                    OfBytes = (1 - ofBytes) * mix.OfBytes / others.Sum(m => m.OfBytes),
                }),
            ],
        };
    }
}
