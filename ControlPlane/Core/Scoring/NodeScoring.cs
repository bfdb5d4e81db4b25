namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Score of a node: what it leads and follows, and the rest of its process.</summary>
internal static class NodeScoring
{
    /// <summary>Plans use this share of a cache's allowance, since they rest on sampled sizes and a job is weighed exactly.</summary>
    private const double EvictionMargin = 0.75;

    /// <summary>Shares of a memory limit.</summary>
    private const double SmallMove = 0.01, MostFullForSmallMove = 0.85;

    /// <summary>The score of one member.</summary>
    /// <param name="hosted">What it carries, see <see cref="Placement.Hosted"/>.</param>
    public static NodeScore Score(ScoreInput input, ScoringOptions options, LoadField field, float[] trust, MemberLoad member, IEnumerable<(int Segment, LoadRole Role)> hosted)
    {
        var node = member.Member.Id;
        var sum = new LoadSum(field, member.BaseMillicores);
        double trustedLoad = 0, load = 0;
        foreach (var (segment, role) in hosted)
        {
            sum.Add(role, segment);
            var weight = field.Means(role, segment)[0] + 1e-9;
            trustedLoad += weight * trust[segment];
            load += weight;
        }

        var capacity = member.Member.Capacity;
        var comfort = capacity.CpuMillicores > 0 ? options.ComfortZone * capacity.CpuMillicores : double.NaN;
        var scores = sum.Scores();
        var peak = Scorer.PeakStep(scores, field.StepCount);
        var (crosses, minutes) = Scorer.Over(field, scores, comfort);
        return new NodeScore(
            node, member.BaseMillicores, member.Use?.CpuMillicores ?? Attributed(input, hosted), scores, scores[peak],
            capacity.CpuMillicores > 0 ? scores[peak] / capacity.CpuMillicores : double.NaN, field.Starts[peak], crosses, minutes,
            double.MinNumber(UsedMemoryHeadroom(options, member), member.Resident?.RoomForKeys ?? double.NaN),
            Headroom(options, capacity.DiskBytesPerSecond, member.Use?.DiskBytesPerSecond),
            Headroom(options, capacity.NetworkBytesPerSecond, member.Use?.NetworkBytesPerSecond),
            Scorer.Confidence(sum, peak, load > 0 ? trustedLoad / load : 1));
    }

    private static double UsedMemoryHeadroom(ScoringOptions options, MemberLoad member)
    {
        var (capacity, used) = (member.Member.Capacity.MemoryBytes, member.Use?.MemoryBytes);
        if (member.MayEvictBytes > 0)
        {
            return EvictionMargin * (member.MayEvictBytes + Math.Max(0, capacity - used ?? 0));
        }

        // Beyond its comfort zone a server still takes a small move, or no hot key could leave a well-filled cluster's busiest one.
        var small = Math.Min(SmallMove * capacity, (MostFullForSmallMove * capacity) - used ?? double.NaN);
        return Math.Max(Headroom(options, capacity, used), small);
    }

    private static double Headroom(ScoringOptions options, double capacity, double? use) =>
        capacity > 0 && use is not null ? (options.ComfortZone * capacity) - use.Value : double.NaN;

    // Measured load of what a node hosts.
    private static double Attributed(ScoreInput input, IEnumerable<(int Segment, LoadRole Role)> hosted) =>
        hosted.Sum(held => (double)(input.Measured.Of(held.Role, held.Segment) ?? 0));
}
