using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>The only place that combines forecast and measurement. Each view of demand is a list of the same stages.</summary>
/// <remarks>
/// A forecast is corrected but never replaced while it reaches beyond now. The previous day and the current load are members of its
/// ensemble, so neither would do better.
/// </remarks>
internal sealed class DemandEstimator
{
    private const float TrustWithoutForecast = 0.3f;

    /// <summary>The share of values that the 10 to 90 % interval should cover.</summary>
    private const double NominalCoverage = 0.8;

    /// <summary>A measurement that exceeds the forecast by less than this share of the lowest CPU limit is noise.</summary>
    private const double Noise = 0.05;

    private readonly ScoreInput input;
    private readonly ScoringOptions options;
    private readonly bool isLikely;
    private readonly ForecastGap? gap;
    private readonly OwnedSegments owned;
    private readonly IReadOnlySet<NodeId> alive;
    private readonly int[][] ledByNode;
    private readonly TimeSpan lasts;
    private readonly double noiseMillicores;

    public DemandEstimator(ScoreInput input, ScoringOptions options, bool isLikely = false)
    {
        (this.input, this.options, this.isLikely, gap) = (input, options, isLikely, GapOf(input));
        (owned, alive) = (OwnedSegments.Of(input.Map), Placement.Alive(input.Members));
        ledByNode = [.. input.Map.Shards.GroupBy(LeaderOf).Select(led => led.SelectMany(shard => owned.Of(shard.Id)).ToArray())];
        lasts = TimeSpan.FromMinutes(options.ReactiveHorizonMinutes);
        var comfortZones = input.Members.Select(m => options.ComfortZone * m.Member.Capacity.CpuMillicores).Where(limit => limit > 0);
        noiseMillicores = Noise * comfortZones.Append(options.ThresholdMillicores).Min();
    }

    /// <summary>What plans are sized for. It follows a measurement at once.</summary>
    public Outlook Expected() => WithLikely(input.Measured, mayRaise: true);

    /// <summary>What a size is advised from, and what confirms a hot spot. It has no burst and no assumed demand.</summary>
    public (Outlook Outlook, MeasuredLoad Measured) Sustained()
    {
        var measured = input.Measured with
        {
            Cpu = SustainedLoad(LoadRole.Lead, input.Measured.Cpu),
            FollowerCpu = SustainedLoad(LoadRole.Follow, input.Measured.FollowerCpu),
            LatestCpu = [],
            Saturated = [],
        };
        return (WithLikely(measured, mayRaise: measured.Window is not { IsComplete: false }), measured);
    }

    /// <summary>The forecast without the load that it did not foresee. The planner weighs that load by its age.</summary>
    public Outlook Foreseen() => Corrected(input.Measured, mayRaise: false);

    private static ForecastGap? GapOf(ScoreInput input)
    {
        if (input.Cpu?.Frame is not { } frame)
        {
            return ForecastGap.NotYetMade;
        }

        if (frame.Starts[^1] + frame.Spans[^1] <= input.Now)
        {
            return ForecastGap.Expired;
        }

        return frame.Mean[0].Length == input.Map.SegmentCount ? null : ForecastGap.OtherSegments;
    }

    private static float TrustOf(ScoreInput input, int segment)
    {
        var coverage = input.Cpu!.Coverage[segment];
        var held = float.IsNaN(coverage) ? NominalCoverage : Math.Min(1, coverage / NominalCoverage);
        return (float)(held * Math.Min(1, 0.5 + (0.5 * input.Cpu.HistoryDays)));
    }

    private NodeId LeaderOf(ShardInfo shard) => Placement.LeaderOf(shard, alive);

    private LoadField Flat(Func<LoadRole, int, double> load) =>
        LoadField.Certain([input.Now], [lasts], input.Map.SegmentCount, (role, segment, _) => load(role, segment));

    private float[] SustainedLoad(LoadRole role, float[] mean)
    {
        if (input.Measured.Window is not { } window)
        {
            return mean;
        }

        float[] sustained = [.. mean];
        foreach (var segments in input.Map.Shards.Select(shard => owned.Of(shard.Id)))
        {
            var sample = window.ReachedFor(window.Lasting, sample => sample.Sum(role, segments));
            var (level, values) = (sample.Sum(role, segments), sample.Of(role));

            // Where the two agree, the moving mean has less noise than one sample.
            if (Math.Abs(segments.Sum(segment => input.Measured.Of(role, segment) ?? 0) - level) > Noise * level)
            {
                Array.ForEach(segments, segment => sustained[segment] = float.IsNaN(values[segment]) ? mean[segment] : values[segment]);
            }
        }

        return sustained;
    }

    private Outlook Extrapolate(MeasuredLoad measured)
    {
        var field = Flat((role, segment) => measured.Estimate(role, segment).Within(lasts));
        ResplitSampledNodes(field);
        return new Outlook(field, gap, [], [.. Enumerable.Repeat(TrustWithoutForecast, field.SegmentCount)], []);
    }

    private Outlook ReadForecast()
    {
        var field = ForecastField.Of(input, owned, options, isLikely);
        ResplitSampledNodes(field);
        float[] trust = [.. Enumerable.Range(0, field.SegmentCount).Select(segment => TrustOf(input, segment))];
        Array.ForEach(ledByNode, led => FieldEdits.CapSpread(field, led, options.MostVague, input.Now, trust));
        return new Outlook(field, null, [], trust, []);
    }

    private void ResplitSampledNodes(LoadField field)
    {
        var sampled = input.Members.Where(member => member.Split == LoadSplit.Sample).Select(member => member.Member.Id).ToHashSet();
        foreach (var shard in input.Map.Shards.Where(shard => sampled.Contains(LeaderOf(shard))))
        {
            FieldEdits.Resplit(field, owned.Of(shard.Id), input.Measured);
        }
    }

    private Outlook WithLikely(MeasuredLoad measured, bool mayRaise)
    {
        Outlook Likely() =>
            new DemandEstimator(input, options with { Quantile = 0.5, MostVague = 0 }, isLikely: true).Corrected(measured, mayRaise);

        return Corrected(measured, mayRaise) with { Likely = gap is null ? new(Likely) : null };
    }

    private Outlook Corrected(MeasuredLoad measured, bool mayRaise)
    {
        if (gap is not null)
        {
            return AddResources(Extrapolate(measured));
        }

        var outlook = ReadForecast();
        var overdue = new OverdueLoad(outlook.Field, measured, input.Measured.IsSaturated, noiseMillicores);
        outlook = outlook with { Lowered = overdue.Lower(input.Map) };
        return AddResources(outlook with { Raised = mayRaise ? RaiseToMeasured(outlook.Field, measured, overdue.IsPeaking) : [] });
    }

    private List<ShardId> RaiseToMeasured(LoadField field, MeasuredLoad measured, Predicate<int> isPeaking)
    {
        var (raised, until) = (new List<ShardId>(), input.Now + lasts);
        var read = input.Members.Where(member => member is { IsPrimary: false, ReadShare: > 0 }).Select(m => m.Member.Id).ToHashSet();
        var steps = field.StepsBefore(until);
        bool RisesSoon(int segment) => field.Means(LoadRole.Lead, segment)[..steps]
            .ContainsAnyExceptInRange(0, (float)(OverdueLoad.Sharp * field.Means(LoadRole.Lead, segment)[0]));
        foreach (var shard in input.Map.Shards)
        {
            // Load on different keys adds up, so segments with a predicted peak are raised apart from the others.
            int[][] parts = [.. owned.Of(shard.Id).GroupBy(s => (isPeaking(s), RisesSoon(s))).Select(part => part.ToArray())];
            var isLeaderRaised = FieldEdits.MaybeRaise(field, parts, measured, until, noiseMillicores);

            // Clients' reads on a replica rise and fall without its primary's load.
            var isReplicaRaised = shard.Replicas.Any(read.Contains)
                && FieldEdits.MaybeRaise(field, [owned.Of(shard.Id)], measured, until, noiseMillicores, LoadRole.Follow);
            if (isLeaderRaised || isReplicaRaised)
            {
                raised.Add(shard.Id);
            }
        }

        return raised;
    }

    private Outlook AddResources(Outlook outlook)
    {
        (var resources, outlook.Field.Beside) = ResourceOutlook.Of(input, outlook.Field, alive, options.ComfortZone);
        return outlook with { Resources = resources, MeasuredLasts = lasts };
    }
}
