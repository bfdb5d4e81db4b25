using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// How uncertain a forecast is, and what follows: first a wider margin, then planning on measured load.
/// Judged per node, not per segment, since the errors of many small segments even out.
/// </summary>
/// <param name="Error">Standard deviation an hour ahead ÷ predicted load, over all live nodes; infinite if only the load is 0.</param>
/// <param name="Limit">See <see cref="ScoringOptions.MostVague"/>.</param>
/// <param name="PredictsRise">The cluster's load is predicted to rise by more than the error within the planning horizon.</param>
internal readonly record struct Vagueness(double Error, double Limit, bool PredictsRise)
{
    /// <summary>Why measured load is used instead; null if the forecast can be planned on.</summary>
    public string? Refusal => Limit <= 0 || !(Error > Tolerated) ? null
        : double.IsInfinity(Error) ? "the forecast is too uncertain: it predicts no load yet"
        : string.Create(CultureInfo.InvariantCulture, $"the forecast is too uncertain: its one-hour error is {100 * Error:0} % of a node's load (limit {100 * Tolerated:0} %)");

    /// <summary>
    /// Factor on the distance between mean and load score: 1 up to the limit, √2 at twice the limit. That distance grows with the error
    /// anyway; the factor allows for the error itself being an estimate, from few or irregular days.
    /// </summary>
    public double MarginFactor => Limit > 0 && Error > Limit && Error <= Tolerated ? Math.Sqrt(Error / Limit) : 1;

    // A flat, uncertain forecast adds only noise to what is measured, and planning on it moves more data for no gain.
    private double Tolerated => PredictsRise ? 2 * Limit : Limit;

    /// <param name="field">Made of the forecast, with its whole spread.</param>
    /// <param name="horizon">The same forecast over the planning horizon.</param>
    public static Vagueness Of(ScoreInput input, LoadField field, LoadField horizon, IReadOnlySet<NodeId> alive, double limit)
    {
        var step = Math.Max(0, Array.FindLastIndex(field.Starts, s => s <= input.Now.AddHours(1)));
        var (factors, shards) = (field.FactorCount, input.Map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(s => s.Id, s => s.i));

        // Per role and shard: mean, variance of their own errors, loadings.
        double[][][] sums = [.. new[] { LoadRole.Lead, LoadRole.Follow }.Select(_ => shards.Select(_ => new double[2 + factors]).ToArray())];
        for (var s = 0; s < input.Map.SegmentCount; s++)
        {
            for (var role = 0; role < 2 && shards.TryGetValue(input.Map.Owners[s], out var shard); role++)
            {
                var sum = sums[role][shard];
                sum[0] += field.Means((LoadRole)role, s)[step];
                sum[1] += field.OwnVariances((LoadRole)role, s)[step];
                for (var f = 0; f < factors; f++)
                {
                    sum[2 + f] += field.Loadings((LoadRole)role, s)[(step * factors) + f];
                }
            }
        }

        double mean = 0, deviation = 0;
        foreach (var member in input.Members.Where(m => m.Alive))
        {
            var carried = new double[2 + factors];
            foreach (var shard in input.Map.Shards)
            {
                for (var i = 0; Placement.RoleOf(member.Member.Id, shard, alive) is { } role && i < carried.Length; i++)
                {
                    carried[i] += sums[(int)role][shards[shard.Id]][i];
                }
            }

            mean += carried[0];
            deviation += Math.Sqrt(carried[1] + carried.Skip(2).Sum(l => l * l));
        }

        var error = deviation > 0 ? deviation / mean : 0;
        return new Vagueness(error, limit, error > limit && Rises(horizon, error));
    }

    private static bool Rises(LoadField field, double ratio)
    {
        var total = new LoadSum(field);
        for (var s = 0; s < field.SegmentCount; s++)
        {
            total.Add(LoadRole.Lead, s);
        }

        return Enumerable.Range(0, field.StepCount).Max(total.Mean) > (1 + ratio) * total.Mean(0);
    }
}
