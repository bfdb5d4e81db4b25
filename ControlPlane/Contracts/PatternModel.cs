using System.Globalization;
using System.IO.Hashing;
using System.Text;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A summary of the access patterns.</summary>
/// <param name="Accesses">Sampled and imported accesses, with exponential decay.</param>
/// <param name="HalfLifeHours">Half-life of the decay, in model hours.</param>
/// <param name="MemoryBytes">Maximum memory for access patterns.</param>
/// <param name="At">The last pattern detection, in model time; null before the first.</param>
/// <param name="LocalShare">Share of co-accesses that stay within a co-access group, 0..1.</param>
internal sealed record PatternSummary(
    double Accesses, double HalfLifeHours, long MemoryBytes, DateTimeOffset? At, int Links, int Clumps, int Chains, double LocalShare);

/// <summary>A co-access group: segments that clients use together.</summary>
/// <param name="PerSecond">Co-accesses per second, estimated from samples.</param>
/// <param name="LocalShare">Share of the members' co-accesses that stay within the group, 0..1.</param>
internal sealed record ClumpView(IReadOnlyList<SegmentId> Segments, double PerSecond, double LocalShare);

/// <summary>Segments that are accessed in sequence.</summary>
/// <param name="Count">Lower bound of the decayed count.</param>
/// <param name="Confidence">Completion rate: the share of started sequences that reach the last segment.</param>
/// <param name="Lift">Frequency relative to chance; NaN if the expected frequency is zero.</param>
internal sealed record ChainView(IReadOnlyList<SegmentId> Segments, double Count, double PerSecond, double Confidence, double Lift)
{
    /// <summary>It was seen only in the samples of one node, so steps on other nodes may be missing.</summary>
    public bool MayBeIncomplete { get; init; }
}

/// <summary>Two segments that are accessed together.</summary>
internal sealed record LinkView(SegmentId One, SegmentId Other, double Count, double PerSecond, double Lift);

/// <summary>A segment that is accessed directly after another.</summary>
/// <param name="Count">Lower bound of the decayed count.</param>
/// <param name="Error">Maximum undercount.</param>
/// <param name="Probability">Lower bound of the transition's probability.</param>
internal sealed record TransitionView(SegmentId From, SegmentId To, double Count, double Error, double Probability);

/// <summary>A hot key. Counts are decayed sample counts.</summary>
/// <param name="Key">The key, possibly truncated; null if only its hash is known.</param>
/// <param name="Hash">XXH64 of the whole key, hexadecimal.</param>
/// <param name="Least">Lower bound of its count.</param>
/// <param name="Most">Upper bound of its count.</param>
/// <param name="Share">Lower bound of its share of the segment's accesses.</param>
internal sealed record HotKeyView(int Segment, string? Key, string Hash, double Least, double Most, double Share)
{
    // Half of all, and two standard deviations above what a share that was sampled so often may be off by.
    private const double Half = 0.5;

    /// <summary>The node that measured it; null for a sampled key. A measured key has no counts, and its share is of the segment's load.</summary>
    public string? Node { get; init; }

    /// <summary>Share of that node's time in commands, 0..1; null for a sampled key.</summary>
    public double? ShareOfNode { get; init; }

    /// <summary>Its slot; null for a sampled key.</summary>
    public int? Slot { get; init; }

    /// <summary>Whether the key has significantly more than half of its segment's accesses, so that moving the segment only moves the hot spot.</summary>
    public bool SetsThePace => Node is not null ? Share > Half && ShareOfNode > Half : Share > 0 && Share - (2 * Math.Sqrt(Half * Half * Share / Least)) > Half;

    /// <summary>As it is told.</summary>
    public static HotKeyView Of(HeavyKey key) => new(key.Segment, key.Key, key.Hash.ToString("x16", CultureInfo.InvariantCulture), key.Sure, key.Count, key.Share);

    /// <summary>A key that a server measured.</summary>
    public static HotKeyView Of(ServerHotKey key)
    {
        var hash = XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(key.Key)).ToString("x16", CultureInfo.InvariantCulture);
        return new(key.Segment, key.Key, hash, double.NaN, double.NaN, key.ShareOfSegment)
        {
            Node = key.Node, ShareOfNode = key.ShareOfNode, Slot = key.Slot,
        };
    }
}

/// <summary>What is asked about access patterns.</summary>
internal interface IPatternQueries
{
    /// <summary>What is known.</summary>
    PatternSummary Summary();

    /// <summary>Clumps, heaviest first.</summary>
    IReadOnlyList<ClumpView> ClumpViews();

    /// <summary>Chains, most frequent first; of one segment, or all.</summary>
    IReadOnlyList<ChainView> ChainViews(int? segment);

    /// <summary>Links, heaviest first; of one segment, or all.</summary>
    IReadOnlyList<LinkView> LinkViews(int? segment);

    /// <summary>What comes after a segment, most frequent first.</summary>
    IReadOnlyList<TransitionView> Transitions(int segment);

    /// <summary>Hot keys of one segment, or of all, most often seen first. What was seen a few times is none.</summary>
    IReadOnlyList<HotKeyView> HotKeys(int? segment, int count);
}

/// <summary>What is asked about seasons of the request rate.</summary>
internal interface ISeasonQueries
{
    /// <summary>Seasons of the last four weeks before <paramref name="now"/> (model time), by the hours of a zone. Empty where nothing was measured or imported.</summary>
    Task<SeasonProfile> SeasonsAsync(DateTimeOffset now, TimeZoneInfo zone, CancellationToken cancellation);
}
