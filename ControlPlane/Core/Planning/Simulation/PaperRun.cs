using System.Collections.Immutable;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Planning.Simulation;

/// <summary>
/// Runs a cluster on paper, one step at a time: asks the policy, carries the moves on, adds up what every node bears (what it leads, what it follows, what copying costs it)
/// and judges it. A move relieves its source from the step after its end on. The same arguments give the same result.
/// </summary>
internal sealed class PaperRun
{
    /// <summary>How far back a policy sees measured load.</summary>
    public static readonly TimeSpan Recent = LoadWindow.LengthFactor * LoadWindow.DefaultLasting;

    private readonly PaperCluster cluster;
    private readonly PaperLoads loads;
    private readonly IPaperPolicy policy;
    private readonly PaperOptions options;
    private readonly DateTimeOffset from;
    private readonly DateTimeOffset to;
    private readonly int columnTicks;
    private readonly MemberLoad[] members;
    private readonly IReadOnlySet<NodeId> alive;
    private readonly PaperMoveQueue queue;
    private readonly List<PastTransfer> transfers = [];
    private readonly List<PaperMove> ended = [];
    private readonly Dictionary<SegmentId, PaperMove> last = [];
    private readonly List<float[]> columns = [];
    private ShardMap map;
    private PaperBurden burden;
    private DateTimeOffset now;
    private int ticks;
    private double overload, violation, worst, peak, sum;
    private long judged;

    /// <param name="columnTicks">Steps that are folded into one column of the result, at least 1.</param>
    /// <exception cref="ArgumentException">The options are not usable, or the sizes do not fit each other.</exception>
    public PaperRun(PaperCluster cluster, PaperLoads loads, IPaperPolicy policy, PaperOptions options, DateTimeOffset from, DateTimeOffset to, int columnTicks = 5)
    {
        if (options.Problems() is { Count: > 0 } problems)
        {
            throw new ArgumentException(string.Join(' ', problems));
        }

        if (cluster.SegmentBytes.Count != cluster.Map.SegmentCount || (loads.Lead.Count > 0 && loads.Lead[0].Length != cluster.Map.SegmentCount))
        {
            throw new ArgumentException($"The map has {cluster.Map.SegmentCount} segments, there are {cluster.SegmentBytes.Count} sizes and {(loads.Lead.Count > 0 ? loads.Lead[0].Length : 0)} loads.");
        }

        ArgumentOutOfRangeException.ThrowIfLessThan(columnTicks, 1);
        (this.cluster, this.loads, this.policy, this.options, this.from, this.to, this.columnTicks) = (cluster, loads, policy, options, from, to, columnTicks);
        members = [.. cluster.Members.Select(m => new MemberLoad(m, !cluster.Lost.Contains(m.Id), null)
        {
            BaseMillicores = cluster.BaseMillicores.GetValueOrDefault(m.Id),
        })];
        alive = Placement.Alive(members);
        map = cluster.Map;
        now = from;
        queue = new PaperMoveQueue(options, map, alive);
        burden = new PaperBurden(map, members, alive);
    }

    /// <summary>Share of the time that is done, 0..1.</summary>
    public double Progress => to <= from ? 1 : (now - from) / (to - from);

    /// <summary>Who owns and leads what by now.</summary>
    public ShardMap Map => map;

    /// <summary>One step; false when the end is reached.</summary>
    public bool Step()
    {
        if (now >= to)
        {
            return false;
        }

        if (!options.IsFrozen(now))
        {
            Ask();
        }

        var span = TimeSpan.FromSeconds(Math.Min(options.TickSeconds, (to - now).TotalSeconds));
        var copied = new Dictionary<NodeId, double>();
        var mcore = burden.Of(loads, map.Owners, now);
        var room = Room(mcore);
        var done = queue.Advance(now, span, n => room[n], copied);
        Judge(mcore, copied, span);
        foreach (var move in done)
        {
            ended.Add(move);
            last[move.Segment] = move;
        }

        if (done.Count > 0)
        {
            var owners = map.Owners.ToBuilder();
            foreach (var move in done)
            {
                owners[move.Segment.Value] = move.To;
            }

            map = map with { Epoch = map.Epoch + (ulong)done.Count, Owners = owners.ToImmutable() };
        }

        now += span;
        ticks++;
        return now < to;
    }

    /// <summary>Steps to the end.</summary>
    public PaperResult Finish()
    {
        while (Step())
        {
        }

        return Result();
    }

    /// <summary>What has become of the cluster so far.</summary>
    public PaperResult Result()
    {
        PaperMove[] all = [.. ended, .. queue.Unfinished()];
        return new PaperResult(
            from, now, overload, violation, worst, all.Sum(m => m.Bytes), all.Count(m => m.Reversed), peak, judged > 0 ? sum / judged : double.NaN, all,
            queue.UnderWay.Count() - (all.Length - ended.Count), transfers.Count, map, options.TickSeconds * columnTicks, columns);
    }

    private void Ask()
    {
        var since = now.AddHours(-options.ReversedWithinHours);
        var past = ended.Where(m => m.EndedAt > since).Select(m => new PastMove(m.Segment, m.From, m.To, m.EndedAt!.Value)).ToArray();
        var wanted = policy.Decide(new PaperMoment(now, map, members, cluster.SegmentBytes, [.. queue.UnderWay], past, [.. transfers.Where(t => t.EndedAt > since)], Measured(), options));
        Lead(wanted.Transfers);
        foreach (var move in wanted.Moves.Where(w => map.OwnerOf(w.Segment) == w.From && w.From != w.To && !queue.Holds(w.Segment)))
        {
            var reversed = last.TryGetValue(move.Segment, out var before) && before.From == move.To && before.EndedAt > since;
            queue.Ask(move, cluster.SegmentBytes[move.Segment.Value], reversed, now);
        }
    }

    // Leadership changes within a second, which is nothing beside a step.
    private void Lead(IReadOnlyList<WantedTransfer> wanted)
    {
        var before = map;
        foreach (var (id, to, cause) in wanted)
        {
            if (map.Find(id) is { } shard && shard.PreferredLeader != to && shard.Replicas.Contains(to) && alive.Contains(to))
            {
                transfers.Add(new PastTransfer(id, shard.PreferredLeader, to, now, cause));
                map = map.Apply(new ReplicasChanged(id, shard.Replicas, to));
            }
        }

        if (map != before)
        {
            queue.LeadBy(map);
            burden = new PaperBurden(map, members, alive);
        }
    }

    /// <summary>Bytes a second that each node copies at most: as much as leaves its clients' latency within the target, but never less than nodes always do. Without a limit where copying takes nothing that is limited.</summary>
    private Dictionary<NodeId, double> Room(double[] mcore) => members.Select((m, n) =>
    {
        var capacity = m.Member.Capacity.CpuMillicores;
        var free = (options.Queue.LargestUtilisation * capacity) - mcore[n];
        var isFree = capacity <= 0 || options.CopyMillisecondsPerMegabyte <= 0;
        return (m.Member.Id, Bytes: isFree ? double.PositiveInfinity : Math.Max(options.LeastBytesPerSecond, free / options.CopyMillisecondsPerMegabyte * 1e6));
    }).ToDictionary(r => r.Id, r => r.Bytes);

    private MeasuredLoad Measured()
    {
        var tick = TimeSpan.FromSeconds(options.TickSeconds);
        float[] Load(LoadRole role, int ago) => loads.Peaks(role, now - (ago * tick), now - ((ago - 1) * tick), map.SegmentCount);
        var samples = Enumerable.Range(1, (int)Math.Ceiling(Recent / tick)).Reverse()
            .Select(ago => new LoadSample(tick, Load(LoadRole.Lead, ago), Load(LoadRole.Follow, ago))).ToList();
        return new MeasuredLoad(samples[^1].Cpu, samples[^1].FollowerCpu) { Window = new LoadWindow(samples, LoadWindow.DefaultLasting) };
    }

    private void Judge(double[] mcore, Dictionary<NodeId, double> copied, TimeSpan span)
    {
        if (ticks % columnTicks == 0)
        {
            var column = new float[members.Length];
            Array.Fill(column, float.NaN);
            columns.Add(column);
        }

        for (var n = 0; n < members.Length; n++)
        {
            var capacity = members[n].Member.Capacity.CpuMillicores;
            if (capacity <= 0 || !members[n].Alive)
            {
                continue;
            }

            var copying = copied.GetValueOrDefault(members[n].Member.Id) / 1e6 * options.CopyMillisecondsPerMegabyte / span.TotalSeconds;
            var utilisation = (mcore[n] + copying) / capacity;
            var violates = options.Queue.Violates(utilisation);
            overload += utilisation > options.ComfortZone ? span.TotalMinutes : 0;
            violation += violates ? span.TotalMinutes : 0;
            worst = Math.Max(worst, options.Queue.P99Ms(utilisation));
            peak = Math.Max(peak, utilisation);
            sum += utilisation;
            judged++;
            columns[^1][n] = float.IsNaN(columns[^1][n]) ? (float)utilisation : Math.Max(columns[^1][n], (float)utilisation);
        }
    }
}
