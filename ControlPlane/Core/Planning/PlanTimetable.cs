using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>
/// When each move of a plan begins: where the fleet's load is low, early enough to be done before the limit is passed that it is for, with no more moves at once than the
/// limits allow, outside of freezes, and where copying itself pushes nobody over a limit. A move for load that may not come (the quantile that is judged passes the limit, the one as far below the mean does not), or that
/// comes within <see cref="Near"/>, waits as long as it can: a newer forecast may show that it is not needed. Moves are placed in their order, each at the best moment that is left. What can no longer be in time begins at once.
/// </summary>
internal sealed class PlanTimetable
{
    /// <summary>How much longer than estimated a copy may take and still be done in time.</summary>
    public const double DurationReserve = 1.5;

    /// <summary>How much earlier than that a move begins that waits for what may not come: load that is likely to pass a limit passes it earlier or later than foreseen.</summary>
    private static readonly TimeSpan Early = TimeSpan.FromMinutes(15);

    /// <summary>What passes its limit within this time has no trough worth beginning earlier for.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromHours(3);

    /// <summary>Steps whose fleet load is within this ratio of the lowest are as good; the first of them is taken.</summary>
    private const double NearlyLowest = 0.02;

    private readonly PlanningInput input;
    private readonly PlanningOptions options;
    private readonly Layout layout;
    private readonly LoadField field;
    private readonly DateTimeOffset notBefore;
    private readonly double[] fleet;

    // What the sources carry with all that the plan brings them, and without what leaves them by the moves that were placed so far: who makes room for others goes before these fill it.
    private readonly Dictionary<Limited, LoadSum> carried = [];
    private readonly DateTimeOffset[][] lanes;
    private readonly Dictionary<(int Node, int Step), DateTimeOffset[]> nodes = [];

    private PlanTimetable(PlanningInput input, PlanningOptions options, Layout layout, DateTimeOffset notBefore)
    {
        (this.input, this.options, this.layout, field, this.notBefore) = (input, options, layout, input.Scores.Field, notBefore);
        fleet = [.. Enumerable.Range(0, field.StepCount).Select(k => layout.Shards.Sum(s => s.Sum.Mean(k)))];
        lanes = [.. Enumerable.Range(0, field.StepCount).Select(k => Free(k, input.MovesAtOnce))];
    }

    /// <summary>Start of each move, in the order of the moves; all of them now where the plan rests on measured load.</summary>
    /// <param name="notBefore">Nothing begins earlier; not before now.</param>
    public static IReadOnlyList<DateTimeOffset> Of(PlanningInput input, PlanningOptions options, PlanSearch search, DateTimeOffset notBefore)
    {
        if (input.Scores.Reactive is not null)
        {
            return [.. search.Moves.Select(_ => input.Now)];
        }

        var table = new PlanTimetable(input, options, search.Layout, notBefore);
        foreach (var move in search.Moves)
        {
            table.Carry(move, -1);
        }

        var crossing = search.Moves.Select(m => table.PassedAt(m.From)).Min();
        return [.. search.Moves.Select(m =>
        {
            var start = table.Place(m, table.PassedAt(m.From) ?? crossing);
            table.Carry(m, 1);
            return start;
        })];
    }

    /// <summary>How long a move takes with all places taken, model time.</summary>
    public static TimeSpan DurationOf(PlanningInput input, PlanningOptions options, int segment) =>
        TimeSpan.FromSeconds(input.ClockFactor * (options.SecondsPerMove + (input.SegmentBytes[segment] / RateOf(input, options))));

    /// <summary>How long the moves of a search take with as many at once as the limits allow, model time: the busiest node decides, or the places of the cluster. With this the planner decides; what is shown is <see cref="PlanDuration"/>.</summary>
    public static TimeSpan DurationOf(PlanningInput input, PlanningOptions options, PlanSearch search)
    {
        var (cluster, nodes) = (TimeSpan.Zero, new Dictionary<int, TimeSpan>());
        foreach (var move in search.Moves)
        {
            var duration = DurationOf(input, options, move.Segment);
            cluster += duration / input.MovesAtOnce;
            foreach (var node in new[] { search.Layout.LeaderOf(move.From), search.Layout.LeaderOf(move.To) }.Distinct())
            {
                nodes[node] = nodes.GetValueOrDefault(node) + (duration / input.MovesPerNode);
            }
        }

        return nodes.Values.Append(cluster).Max();
    }

    /// <summary>The first moment from <paramref name="start"/> on at which something may begin.</summary>
    public static DateTimeOffset AfterFreezes(PlanningInput input, DateTimeOffset start)
    {
        foreach (var frozen in input.Frozen)
        {
            start = frozen.Start <= start && start < frozen.End ? frozen.End : start;
        }

        return start;
    }

    private static double RateOf(PlanningInput input, PlanningOptions options) =>
        Math.Max(1, Math.Min(Math.Min(options.CopyBytesPerSecond, input.NodeBytesPerSecond ?? double.MaxValue) / input.MovesPerNode, (input.ClusterBytesPerSecond ?? double.MaxValue) / input.MovesAtOnce));

    // When the shard or one of its nodes passes its limit, with the moves placed so far done; null where none does. One move may be enough in the morning and five be needed
    // at noon: those that only noon needs wait, and may turn out not to be needed.
    private DateTimeOffset? PassedAt(int shard)
    {
        Limited[] all = [layout.Shards[shard], .. layout.Roles[shard].Select(r => layout.Nodes[r.Node])];
        for (var k = 0; k < field.StepCount; k++)
        {
            if (Array.Exists(all, l => carried[l].Score(k) is var score && (l.Before[k] > l.Limit ? score > l.Relief : score > l.Limit)))
            {
                return field.Starts[k];
            }
        }

        return null;
    }

    // Lets a move leave its source (1), or not yet (-1). Where a node carries both shards only its role changes.
    private void Carry(PickedMove move, int sign)
    {
        Carried(layout.Shards[move.From]).Add(LoadRole.Lead, move.Segment, -sign);
        foreach (var (node, role) in layout.Roles[move.From])
        {
            Carried(layout.Nodes[node]).Add(role, move.Segment, -sign);
            foreach (var (_, after) in layout.Roles[move.To].Where(r => r.Node == node))
            {
                Carried(layout.Nodes[node]).Add(after, move.Segment, sign);
            }
        }
    }

    // Begins with what is carried when all is done.
    private LoadSum Carried(Limited limited) => carried.TryGetValue(limited, out var sum) ? sum : carried[limited] = limited.Sum.Copy();

    // Whether the shard or one of its nodes passes its limit almost certainly.
    private bool IsCertain(int shard)
    {
        Limited[] all = [layout.Shards[shard], .. layout.Roles[shard].Select(r => layout.Nodes[r.Node])];
        return Array.Exists(all, l => l.BeforeLow.Any(low => low > l.Limit));
    }

    private DateTimeOffset Place(PickedMove move, DateTimeOffset? passedAt)
    {
        var duration = DurationOf(input, options, move.Segment);
        var latest = passedAt - (DurationReserve * duration);
        var found = new List<(int Step, DateTimeOffset Start, double Strain)>();
        (int Step, DateTimeOffset Start)? soonest = null;
        for (var k = 0; k < field.StepCount; k++)
        {
            if (StartIn(k, move, duration) is not { } start)
            {
                continue;
            }

            soonest = soonest is { } known && known.Start <= start ? known : (k, start);
            if (latest is null || start <= latest)
            {
                found.Add((k, start, Strain(k, move)));
            }
        }

        if (found.Count == 0)
        {
            // Nothing is in time: it is asked for at once and begins when there is a place.
            var (step, start) = soonest ?? (0, notBefore);
            Book(step, start, move, duration);
            return notBefore > input.Now ? AfterFreezes(input, notBefore) : notBefore;
        }

        var waits = !IsCertain(move.From) || passedAt <= input.Now + Near;
        if (waits && latest is not null)
        {
            // The first stays, for what is too late to be early.
            var count = found.FindLastIndex(f => f.Start <= latest - Early) + 1;
            found = found.GetRange(0, Math.Max(1, count));
        }

        // Just below its limit a node has no room for copying either.
        var calm = found.FindAll(f => f.Strain <= 1);
        var among = calm.Count > 0 ? calm : found.FindAll(f => f.Strain <= found.Min(x => x.Strain) + 1e-9);
        if (waits)
        {
            return Book(among[^1].Step, among[^1].Start, move, duration);
        }

        var enough = (1 + NearlyLowest) * among.Min(f => fleet[f.Step]);
        var best = among.First(f => fleet[f.Step] <= enough);
        return Book(best.Step, best.Start, move, duration);
    }

    // The first moment in a step at which there is a place and both leaders have room for one more, and nothing that was placed before is in the way; null where there is none.
    private DateTimeOffset? StartIn(int step, PickedMove move, TimeSpan duration)
    {
        var (from, to) = (layout.LeaderOf(move.From), layout.LeaderOf(move.To));
        var start = AfterFreezes(input, Later(lanes[step].Min(), Later(Node(from, step).Min(), Node(to, step).Min())));
        if (start >= field.Starts[step] + field.Spans[step])
        {
            return null;
        }

        for (var k = step + 1; k < field.StepCount && field.Starts[k] < start + duration; k++)
        {
            if (lanes[k].Min() > field.Starts[k] || Node(from, k).Min() > field.Starts[k] || Node(to, k).Min() > field.Starts[k])
            {
                return null;
            }
        }

        return start;
    }

    private DateTimeOffset Book(int step, DateTimeOffset start, PickedMove move, TimeSpan duration)
    {
        var end = start + duration;
        for (var k = step; k < field.StepCount && (k == step || field.Starts[k] < end); k++)
        {
            foreach (var places in new[] { lanes[k], Node(layout.LeaderOf(move.From), k), Node(layout.LeaderOf(move.To), k) }.Distinct())
            {
                places[Array.IndexOf(places, places.Min())] = end;
            }
        }

        return start;
    }

    // The fullest of those who copy, with what copying costs them, ÷ its limit: by load that is likely, as what is moved for is (Limited.Likely).
    private double Strain(int step, PickedMove move)
    {
        var rate = RateOf(input, options);
        var strain = 0.0;
        var source = layout.LeaderOf(move.From);
        foreach (var node in layout.Roles[move.To].Select(r => r.Node).Concat(layout.Roles[move.From].Select(r => r.Node).Where(n => layout.MemberOf(n) == source)).Distinct())
        {
            var limited = layout.Nodes[node];
            var copying = limited.Resource switch { null => rate / 1e6 * options.CopyMillisecondsPerMegabyte, NodeResource.Memory => 0, _ => rate };
            var before = Limited.Likely((limited.Before[step] + limited.BeforeLow[step]) / 2, limited.Before[step]);
            var after = Limited.Likely(limited.Sum.Mean(step), limited.Scores[step]);
            strain = Math.Max(strain, (Math.Max(before, after) + copying) / limited.Limit);
        }

        return strain;
    }

    private DateTimeOffset[] Node(int node, int step)
    {
        if (!nodes.TryGetValue((node, step), out var places))
        {
            nodes[(node, step)] = places = Free(step, input.MovesPerNode);
        }

        return places;
    }

    private DateTimeOffset[] Free(int step, int count)
    {
        var places = new DateTimeOffset[Math.Max(1, count)];
        Array.Fill(places, Later(field.Starts[step], notBefore));
        return places;
    }

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;
}
