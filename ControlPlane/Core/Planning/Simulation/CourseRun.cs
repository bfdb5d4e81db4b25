using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>
/// Follows the coming hours without a move, with a plan, and under the reactive policy. What that one sees is the forecast come true: the load that plans are judged by, not the one that is
/// expected. All three are then judged alike, by the quantile of the forecast, as the plan was.
/// </summary>
internal sealed class CourseRun
{
    /// <summary>The reactive policy runs this often, as it does in a what-if replay.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromMinutes(1);

    private readonly PlanningInput input;
    private readonly ScoringOptions scoring;
    private readonly DateTimeOffset until;
    private readonly CancellationToken cancellation;
    private readonly IReadOnlySet<NodeId> alive;
    private readonly LoadField ahead;
    private (ShardMap Map, double[] Busiest, int[] Over)? judged;

    private CourseRun(PlanningInput input, ScoringOptions scoring, DateTimeOffset until, CancellationToken cancellation)
    {
        (this.input, this.scoring, this.until, this.cancellation) = (input, scoring, until, cancellation);
        (ahead, alive) = (input.Scores.Field, Placement.Alive(input.Scores.Members));
    }

    private DateTimeOffset End => ahead.Starts[^1] + ahead.Spans[^1];

    /// <summary>The three courses.</summary>
    /// <param name="input">Its scores have to rest on a forecast.</param>
    /// <param name="withPlan">What the plan makes of a map in each step.</param>
    /// <param name="until">Minutes over a limit are counted of the steps that begin before, as they are of a plan; null: of all.</param>
    /// <param name="reacting">The control step without a forecast.</param>
    public static PlanCourses Of(PlanningInput input, Func<ShardMap, IReadOnlyList<ShardMap>> withPlan, DateTimeOffset? until, ScoringOptions scoring, PlanningOptions planning,
        IPaperPolicy reacting, CancellationToken cancellation)
    {
        var run = new CourseRun(input, scoring, until ?? DateTimeOffset.MaxValue, cancellation);
        var now = After(input.Scores.Map, input.UnderWay);
        var (after, paper) = (withPlan(now), run.Reactive(now, planning, reacting));
        return new PlanCourses(
            input.Scores.ForecastAt ?? input.Now, input.Scores.Field.Starts, run.Follow(_ => now),
            run.Follow(_ =>
            {
                var map = paper.Map;
                paper.Step();
                return map;
            }),
            run.Follow(step => after[step]));
    }

    // Moves under way count as done, as in every plan.
    private static ShardMap After(ShardMap map, IReadOnlyList<MoveUnderWay> underWay)
    {
        var owners = map.Owners.ToBuilder();
        foreach (var move in underWay)
        {
            owners[move.Segment.Value] = move.To;
        }

        return map with { Owners = owners.ToImmutable() };
    }

    private Course Follow(Func<int, ShardMap> next)
    {
        var (sums, ticks, minutes) = (new double[ahead.StepCount], new int[ahead.StepCount], 0.0);
        for (var at = input.Now; at < End; at += Tick)
        {
            cancellation.ThrowIfCancellationRequested();
            var step = StepAt(at);
            var (_, cpu, over) = Judge(next(step));
            sums[step] += cpu[step];
            ticks[step]++;
            minutes += ahead.Starts[step] < until ? over[step] * Tick.TotalMinutes : 0;
        }

        // The maximum would draw the minutes before a reaction as a whole hour of overload.
        return new Course([.. sums.Zip(ticks, (sum, count) => sum / count)], minutes);
    }

    private int StepAt(DateTimeOffset at) => Math.Max(0, Array.FindLastIndex(ahead.Starts, s => s <= at));

    // How busy the busiest node is in each step under a map, and whether a limit is exceeded.
    private (ShardMap Map, double[] Busiest, int[] Over) Judge(ShardMap map)
    {
        if (judged is { } known && ReferenceEquals(known.Map, map))
        {
            return known;
        }

        var (shards, nodes) = Sums(map);
        var (busiest, over) = (new double[ahead.StepCount], new int[ahead.StepCount]);
        for (var k = 0; k < busiest.Length; k++)
        {
            var used = input.Scores.Members.Select((m, n) => m.Alive && m.Member.Capacity.CpuMillicores > 0 ? nodes[n].Score(k) / m.Member.Capacity.CpuMillicores : double.NaN).Where(double.IsFinite).ToArray();
            busiest[k] = used.Length == 0 ? double.NaN : used.Max();
            over[k] = shards.Any(s => s.Score(k) > scoring.ThresholdMillicores) || used.Any(u => u > scoring.ComfortZone) ? 1 : 0;
        }

        judged = (map, busiest, over);
        return judged.Value;
    }

    private (LoadSum[] Shards, LoadSum[] Nodes) Sums(ShardMap map)
    {
        LoadSum[] lead = [.. map.Shards.Select(_ => new LoadSum(ahead))], follow = [.. map.Shards.Select(_ => new LoadSum(ahead))];
        var places = map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(s => s.Id, s => s.i);
        for (var s = 0; s < map.SegmentCount; s++)
        {
            lead[places[map.Owners[s]]].Add(LoadRole.Lead, s);
            follow[places[map.Owners[s]]].Add(LoadRole.Follow, s);
        }

        return (lead, [.. input.Scores.Members.Select(member =>
        {
            var sum = new LoadSum(ahead, member.BaseMillicores);
            for (var i = 0; i < map.Shards.Length; i++)
            {
                if (Placement.RoleOf(member.Member.Id, map.Shards[i], alive) is { } role)
                {
                    sum.Add(role == LoadRole.Lead ? lead[i] : follow[i]);
                }
            }

            return sum;
        })]);
    }

    private PaperRun Reactive(ShardMap map, PlanningOptions planning, IPaperPolicy policy)
    {
        var members = input.Scores.Members;
        var lost = members.Where(m => !m.Alive).Select(m => m.Member.Id).ToHashSet();
        var cluster = new PaperCluster(map, [.. members.Select(m => m.Member)], lost, input.SegmentBytes)
        {
            BaseMillicores = members.ToDictionary(m => m.Member.Id, m => m.BaseMillicores),
        };
        var options = new PaperOptions
        {
            TickSeconds = (int)Tick.TotalSeconds, MovesAtOnce = input.MovesAtOnce, MovesPerNode = input.MovesPerNode, NodeBytesPerSecond = input.NodeBytesPerSecond ?? planning.CopyBytesPerSecond,
            ClusterBytesPerSecond = input.ClusterBytesPerSecond ?? double.PositiveInfinity, SecondsPerMove = planning.SecondsPerMove, CopyMillisecondsPerMegabyte = planning.CopyMillisecondsPerMegabyte,
            ComfortZone = scoring.ComfortZone, Frozen = input.Frozen,
        };

        // At normal speed: a fast clock stretches every copy, which only reacting pays for.
        var onChange = new OnChange(policy, at => at < input.Now ? -1 : StepAt(at), TimeSpan.FromMinutes(planning.CoolDownMinutes));
        return new PaperRun(cluster, Loads(map), onChange, options, input.Now, End);
    }

    // The load that a node is judged by, spread over its segments like what is expected of them. A shard that is judged to pass its threshold does so on paper too.
    private PaperLoads Loads(ShardMap map)
    {
        var (shards, nodes) = Sums(map);
        var leaders = map.Shards.Select(s => Placement.LeaderOf(s, alive)).Select(id => input.Scores.Members.ToList().FindIndex(m => m.Member.Id == id)).ToArray();
        double Factor(int shard, int step)
        {
            static double Ratio(LoadSum sum, int step, double fixedLoad) => sum.Mean(step) > fixedLoad ? (sum.Score(step) - fixedLoad) / (sum.Mean(step) - fixedLoad) : 1;
            return shards[shard].Score(step) > scoring.ThresholdMillicores || leaders[shard] < 0 ? Ratio(shards[shard], step, 0)
                : Ratio(nodes[leaders[shard]], step, input.Scores.Members[leaders[shard]].BaseMillicores);
        }

        var places = map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(s => s.Id, s => s.i);
        float[][] Steps(LoadRole role) =>
        [
            .. Enumerable.Range(0, ahead.StepCount).Select(k =>
            {
                var factors = Enumerable.Range(0, shards.Length).Select(i => Factor(i, k)).ToArray();
                return map.Owners.Select((owner, s) => (float)(factors[places[owner]] * ahead.Means(role, s)[k])).ToArray();
            }),
        ];
        var (lead, follow) = (Steps(LoadRole.Lead), Steps(LoadRole.Follow));
        var ticks = Enumerable.Range(0, (int)Math.Ceiling((End - input.Now) / Tick)).Select(i => StepAt(input.Now + (i * Tick))).ToArray();
        return new PaperLoads(input.Now, Tick, [.. ticks.Select(k => lead[k])], [.. ticks.Select(k => follow[k])], 0);
    }

    /// <summary>Skips a policy that had no orders until the map or the measured load changes, or a cooldown ends.</summary>
    private sealed class OnChange(IPaperPolicy policy, Func<DateTimeOffset, int> stepAt, TimeSpan cooldown) : IPaperPolicy
    {
        private (ulong Epoch, int OldestStep, int NewestStep, int CoolingDown)? idleAt;

        /// <inheritdoc/>
        public PaperOrders Decide(PaperMoment moment)
        {
            var since = moment.Now - cooldown;
            var coolingDown = moment.Past.Count(move => move.EndedAt > since) + moment.PastTransfers.Count(t => t.EndedAt > since);
            var state = (moment.Map.Epoch, stepAt(moment.Now - PaperRun.Recent), stepAt(moment.Now - Tick), coolingDown);
            if (idleAt == state)
            {
                return PaperOrders.None;
            }

            var orders = policy.Decide(moment);

            // The control step waits for a new load to last, and for its last move to settle.
            var recent = moment.Now - PaperRun.Recent;
            var isSettled = stepAt(recent) == stepAt(moment.Now - Tick) && !moment.Past.Any(move => move.EndedAt > recent)
                && !moment.PastTransfers.Any(transfer => transfer.EndedAt > recent);
            idleAt = isSettled && orders.Moves.Count + orders.Transfers.Count == 0 ? state : null;
            return orders;
        }
    }
}
