using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>The arguments of ZRANGE, of its older forms and of ZRANGESTORE: "key start stop [options]".</summary>
internal readonly ref struct RangeQuery
{
    private readonly RangeBounds bounds;
    private readonly long offset;
    private readonly long limit = -1;

    /// <param name="keyAt">The index of the source key; 2 in ZRANGESTORE.</param>
    /// <param name="by">Null if the options choose the kind of range and its direction.</param>
    public RangeQuery(CommandArgs args, int keyAt, RangeBy? by, bool isReversed)
    {
        var mayReverse = by is null;
        IsReversed = isReversed;
        for (var i = keyAt + 3; i < args.Count && Error is null; i++)
        {
            if (keyAt == 1 && args.Is(i, "WITHSCORES"u8))
            {
                WithScores = true;
            }
            else if (i + 2 < args.Count && args.Is(i, "LIMIT"u8))
            {
                var isValid = RespNumber.TryParseInteger(args[++i], out offset) && RespNumber.TryParseInteger(args[++i], out limit);
                Error = isValid ? null : Errors.NotInteger;
            }
            else if (mayReverse && !IsReversed && args.Is(i, "REV"u8))
            {
                IsReversed = true;
            }
            else if (by is null && (args.Is(i, "BYLEX"u8) || args.Is(i, "BYSCORE"u8)))
            {
                by = args.Is(i, "BYLEX"u8) ? RangeBy.Lex : RangeBy.Score;
            }
            else
            {
                Error = Errors.Syntax;
            }
        }

        var kind = by ?? RangeBy.Rank;
        var isSwapped = IsReversed && kind != RangeBy.Rank;
        bounds = new RangeBounds(kind, args[keyAt + (isSwapped ? 2 : 1)], args[keyAt + (isSwapped ? 1 : 2)]);
        offset = kind == RangeBy.Rank ? 0 : offset;
        Error ??= kind switch
        {
            RangeBy.Rank when limit != -1 => "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX",
            RangeBy.Lex when WithScores => "ERR syntax error, WITHSCORES not supported in combination with BYLEX",
            _ => bounds.Error,
        };
    }

    /// <summary>Null if the arguments are valid.</summary>
    public string? Error { get; }

    public bool IsReversed { get; }

    public bool WithScores { get; }

    public RankRange Resolve(Collection set) =>
        offset < 0 ? default : bounds.Resolve(set, IsReversed).Slice(offset, limit < 0 ? long.MaxValue : limit, IsReversed);
}
