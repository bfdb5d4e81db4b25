using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// Whether a forecast is too vague to decide on. Load without a pattern is forecast as well as can be and yet says nothing of who will be over a limit: deciding ahead
/// would only move more. Judged by what the nodes carry, not by segments: errors of many small segments even out.
/// </summary>
internal static class Vagueness
{
    /// <summary>Why measured load is used instead, in words; null where the forecast is good enough.</summary>
    /// <param name="field">Made of the forecast.</param>
    /// <param name="most">See <see cref="ScoringOptions.MostVague"/>.</param>
    public static string? Of(ScoreInput input, LoadField field, IReadOnlySet<NodeId> alive, double most)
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

        if (deviation <= most * mean)
        {
            return null;
        }

        var errs = mean > 0 ? string.Create(CultureInfo.InvariantCulture, $"an hour ahead it errs by {100 * deviation / mean:0} % of what a node carries, limit {100 * most:0} %") : "it knows of no load yet";
        return $"the forecast is too vague: {errs}";
    }
}
