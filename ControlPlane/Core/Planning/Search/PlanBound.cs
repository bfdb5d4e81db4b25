using ShardConsole.ControlPlane.Core.Planning.Explaining;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Search;

/// <summary>
/// What no plan can go below: the load of all shards together (and of all nodes, where every shard has as many replicas) is the same wherever the
/// segments are, so what exceeds the room of all of them stays over some limit. Segments count as divisible, and the scores of several are together never below the score of their sum: the true least is never lower.
/// </summary>
internal static class PlanBound
{
    /// <summary>Least excess that can be left, minutes × ratio, in the unit of <see cref="Limited.Excess"/>.</summary>
    public static double Excess(Layout layout, IReadOnlyList<TimeSpan> spans) =>
        Of(layout, spans.Count, (limited, k) => limited.Triggered ? limited.Relief : Math.Max(limited.Relief, limited.Before[k]), limited => limited.Relief);

    /// <summary>Least that can be left above the limits in the first steps, in the unit of <see cref="PlanReport.SoonLeft"/>.</summary>
    public static double Soon(Layout layout, int steps) => Of(layout, steps, (limited, _) => limited.Limit, limited => limited.Limit);

    private static double Of(Layout layout, int steps, Func<Limited, int, double> roomOf, Func<Limited, double> unitOf)
    {
        var equal = layout.Roles.Select(r => r.Length).Distinct().Count() <= 1;
        return Of(layout.Shards, steps, roomOf, unitOf) + (equal ? Of(layout.Members, steps, roomOf, unitOf) : 0);
    }

    private static double Of(IReadOnlyList<Limited> all, int steps, Func<Limited, int, double> roomOf, Func<Limited, double> unitOf)
    {
        if (all.Count == 0)
        {
            return 0;
        }

        var total = new LoadSum(all[0].Field);
        foreach (var limited in all)
        {
            total.Add(limited.Sum);
        }

        double bound = 0;
        for (var k = 0; k < steps; k++)
        {
            double room = 0, largest = 0;
            foreach (var limited in all)
            {
                // Who is not judged may carry anything, so nothing follows for the others.
                room += limited.IsJudged(k) ? roomOf(limited, k) : double.PositiveInfinity;
                largest = Math.Max(largest, unitOf(limited));
            }

            bound += double.IsFinite(room) && largest > 0 ? all[0].Field.SpanMinutes[k] * Math.Max(0, total.Score(k) - room) / largest : 0;
        }

        return bound;
    }
}
