using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

internal enum RangeBy
{
    Rank,
    Score,
    Lex,
}

/// <summary>The two bounds of a range of a sorted set.</summary>
internal readonly ref struct RangeBounds
{
    private readonly RangeBy by;
    private readonly ReadOnlySpan<byte> min;
    private readonly ReadOnlySpan<byte> max;
    private readonly long start;
    private readonly long stop;
    private readonly double low;
    private readonly double high;

    public RangeBounds(RangeBy by, ReadOnlySpan<byte> min, ReadOnlySpan<byte> max)
    {
        this.by = by;
        this.min = min;
        this.max = max;
        Error = by switch
        {
            RangeBy.Rank when !RespNumber.TryParseInteger(min, out start) || !RespNumber.TryParseInteger(max, out stop) =>
                Errors.NotInteger,
            RangeBy.Score when !TryParseScore(min, out low) || !TryParseScore(max, out high) => "ERR min or max is not a float",
            RangeBy.Lex when !IsLex(min) || !IsLex(max) => "ERR min or max not valid string range item",
            _ => null,
        };
    }

    /// <summary>Null if the bounds are valid.</summary>
    public string? Error { get; }

    /// <param name="isReversed">Whether ranks count from the highest score.</param>
    public RankRange Resolve(Collection set, bool isReversed = false)
    {
        if (by == RangeBy.Rank)
        {
            var range = RankRange.OfIndexes(start, stop, set.Count);
            return new RankRange(0, set.Count).Slice(range.First, range.Count, isReversed);
        }

        var first = CountBelow(set, min, low, orEqual: IsOpen(min));
        return new RankRange(first, Math.Max(0, CountBelow(set, max, high, orEqual: !IsOpen(max)) - first));
    }

    private static bool IsOpen(ReadOnlySpan<byte> bound) => bound is [(byte)'(', ..];

    private static bool IsLex(ReadOnlySpan<byte> bound) => bound is [(byte)'(' or (byte)'[', ..] or [(byte)'-' or (byte)'+'];

    private static bool TryParseScore(ReadOnlySpan<byte> bound, out double score) =>
        FloatText.TryParseBound(IsOpen(bound) ? bound[1..] : bound, out score);

    private long CountBelow(Collection set, ReadOnlySpan<byte> bound, double score, bool orEqual) =>
        by == RangeBy.Score ? new ScoredMembers(set).CountBelow(score, orEqual)
        : bound[0] == '-' ? 0
        : bound[0] == '+' ? set.Count
        : new ScoredMembers(set).CountBelow(bound[1..], orEqual);
}
