using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>
/// What nodes will take of their memory, disk and network. What a segment exchanges goes with its CPU, which is forecast; what it holds follows its <see cref="MemoryGrowth"/>.
/// </summary>
internal static class ResourceOutlook
{
    /// <summary>A resource of which no node will use as much of its comfort zone as that is left out: no plan could fill anybody, and planning is quicker without it.</summary>
    private const double NearShare = 0.6;

    /// <summary>CPU below which a segment says nothing of how much it exchanges for it, mcore.</summary>
    private const double LeastMillicores = 0.1;

    /// <summary>What all nodes will take, and of that the resources that some node will be near the end of.</summary>
    /// <param name="field">CPU of the time that is judged.</param>
    public static (IReadOnlyList<ResourceCourse> All, IReadOnlyList<ResourceLoad> Near) Of(ScoreInput input, LoadField field, IReadOnlySet<NodeId> alive, double comfortZone)
    {
        if (input.Bytes is null || (input.Prices ?? ResourcePrices.Of(input, alive)) is not { } prices)
        {
            return ([], []);
        }

        var growth = new MemoryGrowth(input.Bytes.Sizes, new SizeSample(input.Now, input.Bytes.Data), OwnedSegments.Of(input.Map));
        var per = new Exchange(input, field, growth);
        var replicas = ResourcePrices.Replicas(input.Map);
        var (all, near) = (new List<ResourceCourse>(), new List<ResourceLoad>());
        Look(NodeResource.Memory, prices.MemoryBase, m => m.Evicts ? 0 : m.Member.Capacity.MemoryBytes, (_, s, k) => prices.Memory * per.Data(s, k));
        Look(NodeResource.Disk, 0, m => m.Member.Capacity.DiskBytesPerSecond, (_, s, k) => prices.Disk * per.Written(s, k));
        Look(NodeResource.Network, 0, m => m.Member.Capacity.NetworkBytesPerSecond,
            (role, s, k) => prices.Network * (role == LoadRole.Lead ? (replicas * per.Received(s, k)) + per.Sent(s, k) : per.Received(s, k)));
        if (growth.IsGrowing)
        {
            var hosted = Placement.Hosted(input.Map, alive);
            var members = input.Members.ToDictionary(m => m.Member.Id);
            var minutes = (field.Starts[^1] + field.Spans[^1] - input.Now).TotalMinutes;
            all = all.ConvertAll(course => course.Resource != NodeResource.Memory ? course : course with
            {
                FullAt = input.Now + UntilFull(members[course.Node], minutes, at => prices.Memory * hosted[course.Node].Sum(c => growth.Of(c.Segment, at))),
            });
        }

        return (all, near);

        void Look(NodeResource resource, double basis, Func<MemberLoad, double> capacityOf, Func<LoadRole, int, int, double> load)
        {
            double[] capacities = [.. input.Members.Select(m => m.Alive ? capacityOf(m) : 0)];
            var courses = Courses(input, field, alive, resource, capacities, basis, load);
            all.AddRange(courses);
            if (courses.Exists(c => c.PerStep.Max() > NearShare * comfortZone))
            {
                var own = LoadField.Certain(field.Starts, field.Spans, field.SegmentCount, load);
                near.Add(new ResourceLoad(resource, own, basis, capacities) { Price = resource == NodeResource.Memory ? prices.Memory : 1 });
            }
        }
    }

    // Starts from the node's own reported use, since that is what it compares with its limit. Growth is monotonic, so bisection finds the minute.
    private static TimeSpan? UntilFull(MemberLoad node, double minutes, Func<double, double> growthAfter)
    {
        var free = node.Member.Capacity.MemoryBytes - node.Use?.MemoryBytes;
        if (!(growthAfter(minutes) > Math.Max(0, free ?? long.MaxValue)))
        {
            return null;
        }

        double early = 0, late = minutes;
        while (late - early > 1)
        {
            var middle = (early + late) / 2;
            (early, late) = growthAfter(middle) > free ? (early, middle) : (middle, late);
        }

        return TimeSpan.FromMinutes(early);
    }

    // By the sums of shards, which are much fewer than segments.
    private static List<ResourceCourse> Courses(
        ScoreInput input, LoadField field, IReadOnlySet<NodeId> alive, NodeResource resource, double[] capacities, double basis, Func<LoadRole, int, int, double> load)
    {
        if (!Array.Exists(capacities, c => c > 0))
        {
            return [];
        }

        var shards = input.Map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(s => s.Id, s => s.i);
        double[][] sums = [.. Enumerable.Range(0, 2 * shards.Count).Select(_ => new double[field.StepCount])];
        for (var s = 0; s < input.Map.SegmentCount; s++)
        {
            for (var role = 0; role < 2 && shards.TryGetValue(input.Map.Owners[s], out var shard); role++)
            {
                var sum = sums[(2 * shard) + role];
                for (var k = 0; k < sum.Length; k++)
                {
                    sum[k] += load((LoadRole)role, s, k);
                }
            }
        }

        var courses = new List<ResourceCourse>();
        for (var i = 0; i < capacities.Length; i++)
        {
            var id = input.Members[i].Member.Id;
            double[][] carried = capacities[i] <= 0 ? [] : [.. input.Map.Shards.Select((s, n) => Placement.RoleOf(id, s, alive) is { } role ? sums[(2 * n) + (int)role] : null).OfType<double[]>()];
            if (carried.Length > 0)
            {
                courses.Add(new ResourceCourse(id, resource, [.. Enumerable.Range(0, field.StepCount).Select(k => (basis + carried.Sum(c => c[k])) / capacities[i])]));
            }
        }

        return courses;
    }

    /// <summary>Bytes of each segment per step.</summary>
    private sealed class Exchange
    {
        private readonly MeasuredBytes bytes;
        private readonly LoadField field;
        private readonly MemoryGrowth growth;
        private readonly double[] minutesAhead;
        private readonly double[] writtenShares;
        private readonly (double In, double Out)[] perMillicore;

        public Exchange(ScoreInput input, LoadField field, MemoryGrowth growth)
        {
            (this.field, this.growth, bytes) = (field, growth, input.Bytes!);
            minutesAhead = [.. field.Starts.Select((s, k) => (s + field.Spans[k] - input.Now).TotalMinutes)];
            var cpu = input.Measured.Cpu;
            double received = 0, sent = 0, used = 0;
            for (var s = 0; s < field.SegmentCount; s++)
            {
                (received, sent, used) = (received + MeasuredBytes.Of(bytes.In, s), sent + MeasuredBytes.Of(bytes.Out, s), used + MeasuredBytes.Of(cpu, s));
            }

            var usualShare = received > 0 ? bytes.Written.Sum(w => w > 0 ? (double)w : 0) / received : 1;
            writtenShares = [.. Enumerable.Range(0, field.SegmentCount).Select(s => MeasuredBytes.Of(bytes.In, s) is > 0 and var all
                ? MeasuredBytes.Of(bytes.Written, s) / all : usualShare)];
            var usual = used > 0 ? (received / used, sent / used) : default;
            perMillicore = [.. Enumerable.Range(0, field.SegmentCount).Select(s => MeasuredBytes.Of(cpu, s) is >= LeastMillicores and var own
                ? (MeasuredBytes.Of(bytes.In, s) / own, MeasuredBytes.Of(bytes.Out, s) / own) : usual)];
        }

        public double Received(int segment, int step) => perMillicore[segment].In * field.Means(LoadRole.Lead, segment)[step];

        public double Written(int segment, int step) => writtenShares[segment] * Received(segment, step);

        public double Sent(int segment, int step) => perMillicore[segment].Out * field.Means(LoadRole.Lead, segment)[step];

        public double Data(int segment, int step) => MeasuredBytes.Of(bytes.Data, segment) + growth.Of(segment, minutesAhead[step]);
    }
}
