using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Commands.Sets;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>What a command does with a union, an intersection or a difference.</summary>
internal enum AlgebraResult
{
    Members,
    Stored,
    Count,
}

/// <summary>The options that follow the keys of ZUNION, ZINTER, ZDIFF and their variants.</summary>
internal sealed class AlgebraOptions
{
    private double[]? weights;

    public bool WithScores { get; private set; }

    /// <summary>The count at which ZINTERCARD may stop.</summary>
    public long Limit { get; private set; } = long.MaxValue;

    /// <summary>Combines the score so far with a member's next weighted score, which may be NaN.</summary>
    public Func<double, double, double> Aggregate { get; private set; } = Sum;

    /// <summary>Infinity times zero, and the sum of opposite infinities, count as zero.</summary>
    public static double ZeroIfNaN(double score) => double.IsNaN(score) ? 0 : score;

    public double WeightOf(int operand) => weights?[operand] ?? 1;

    /// <summary>Reads the arguments from <paramref name="at"/> on. Returns the error, or null.</summary>
    public string? Parse(CommandArgs args, int at, int keys, SetOperation operation, AlgebraResult result)
    {
        var combines = operation != SetOperation.Difference && result != AlgebraResult.Count;
        string? error = null;
        for (var i = at; i < args.Count && error is null; i++)
        {
            var left = args.Count - i - 1;
            if (combines && left >= keys && args.Is(i, "WEIGHTS"u8))
            {
                weights = new double[keys];
                for (var key = 0; key < keys && error is null; key++)
                {
                    error = FloatText.TryParse(args[++i], out weights[key]) ? null : "ERR weight value is not a float";
                }
            }
            else if (combines && left > 0 && args.Is(i, "AGGREGATE"u8))
            {
                Aggregate = args.Is(++i, "MIN"u8) ? Min : args.Is(i, "MAX"u8) ? Max : Sum;
                error = args.Is(i, "MIN"u8) || args.Is(i, "MAX"u8) || args.Is(i, "SUM"u8) ? null : Errors.Syntax;
            }
            else if (result == AlgebraResult.Count && left > 0 && args.Is(i, "LIMIT"u8))
            {
                error = RespNumber.TryParseInteger(args[++i], out var limit) && limit >= 0 ? null : "ERR LIMIT can't be negative";
                Limit = limit == 0 ? long.MaxValue : limit;
            }
            else
            {
                WithScores = result == AlgebraResult.Members && args.Is(i, "WITHSCORES"u8);
                error = WithScores ? null : Errors.Syntax;
            }
        }

        return error;
    }

    private static double Sum(double total, double next) => ZeroIfNaN(total + next);

    private static double Min(double total, double next) => next < total ? next : total;

    private static double Max(double total, double next) => next > total ? next : total;
}
