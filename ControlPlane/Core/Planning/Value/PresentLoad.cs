using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>
/// The measured CPU load, layered by age. Layer k holds the load that each segment has now and also had in the k-th period before now.
/// A rise is thus in as many layers as it is old, and a key that has cooled is in none.
/// </summary>
internal sealed class PresentLoad
{
    /// <summary>The ages at which the layers end, in seconds. A young rise needs the finest ones.</summary>
    private static readonly double[] Edges = [5, 10, 15, 20, 30, 40, 55, 75, 95, 120, 150, 180, 480, 1200, 3600];

    /// <summary>The share by which a segment's load varies from one sample to the next, and from one period to the next.</summary>
    private const double SampleNoise = 0.3, PeriodNoise = 0.2;

    private const double SteadySeconds = 60;

    private readonly ScoreBoard board;
    private readonly MeasuredLoad measured;

    public PresentLoad(Evaluation placement)
    {
        (board, measured) = (placement.Model.Input.Scores, placement.Model.Input.Scores.Measured);
        var samples = Samples(placement.Model.Input.Episodes?.Open.Max(episode => (double?)episode.Seconds) ?? 0);
        var layers = Edges.Prepend(0).Zip(Edges).Select(edge => Layer.Of(samples, edge.First, edge.Second)).OfType<Layer>().ToList();
        Ages = [.. layers.Select(layer => (layer.From, layer.To))];
        Served = FieldOf(1, (role, segment, _) => Latest(role, segment, samples[0].Sample));

        var minute = samples.TakeWhile(sample => sample.From < SteadySeconds).Skip(1).Select(sample => sample.Sample).ToArray();
        var steady = FieldOf(1, (role, segment, _) => Steady(Served.Means(role, segment)[0], minute, role, segment));
        double Lasting(LoadRole role, int segment, int layer) =>
            Lasted(steady.Means(role, segment)[0], layers[layer].MeanOf(role, segment));
        var lasting = FieldOf(layers.Count, Lasting);
        var factors = DemandFactors(placement.Model, layers);
        Layers = factors.Count == 0 ? lasting
            : FieldOf(layers.Count, (role, s, k) => lasting.Means(role, s)[k] * factors.GetValueOrDefault((s, k), 1));
    }

    /// <summary>One step: the latest measurement.</summary>
    public LoadField Served { get; }

    public LoadField Layers { get; }

    /// <summary>The period of each layer, in seconds before now.</summary>
    public (double From, double To)[] Ages { get; }

    // The mean since the load last changed by more than its noise.
    private static double Steady(double latest, LoadSample[] earlier, LoadRole role, int segment)
    {
        var (mean, count) = (latest, 1);
        foreach (var sample in earlier)
        {
            if (segment >= sample.Of(role).Length || !(Math.Abs(sample.Of(role)[segment] - mean) <= SampleNoise * mean))
            {
                break;
            }

            mean += (sample.Of(role)[segment] - mean) / ++count;
        }

        return mean;
    }

    // The lower of two noisy values would be too low.
    private static double Lasted(double now, double then) => then < (1 - PeriodNoise) * now ? then : now;

    private LoadField FieldOf(int steps, Func<LoadRole, int, int, double> load) => LoadField.Certain(
        [.. Enumerable.Repeat(board.MadeAt, steps)], [.. Enumerable.Repeat(TimeSpan.Zero, steps)], board.Map.SegmentCount, load);

    // A segment that was not measured has its expected load.
    private double Latest(LoadRole role, int segment, LoadSample newest) =>
        segment < newest.Of(role).Length && newest.Of(role)[segment] is >= 0 and var load ? load : board.Field.Means(role, segment)[0];

    // Newest first: the window's samples, and then the buckets of the last hour that lie before it.
    private List<(double From, double To, LoadSample Sample)> Samples(double oldestOverload)
    {
        var (samples, age) = (new List<(double, double, LoadSample)>(), 0.0);
        var pace = LoadWindow.DefaultLasting / (measured.Window?.Lasting ?? LoadWindow.DefaultLasting);
        var recent = measured.Window?.Last(TimeSpan.MaxValue) ?? [new(LoadWindow.DefaultLasting, measured.Cpu, measured.FollowerCpu)];
        foreach (var sample in Enumerable.Reverse(recent))
        {
            samples.Add((age, age += Math.Max(1e-3, pace * sample.Span.TotalSeconds), sample));
        }

        var (newest, length) = ((board.MadeAt - ForecastInput.Floor(board.MadeAt)).TotalSeconds, ForecastInput.Bucket.TotalSeconds);
        foreach (var (back, cpu) in measured.RecentCpu.Reverse().Index().Where(bucket => Array.Exists(bucket.Item, float.IsFinite)))
        {
            var follower = measured.RecentFollowerCpu.ElementAtOrDefault(^(back + 1)) ?? [];
            samples.Add(
                (Math.Max(age, newest + (back * length)), newest + ((back + 1) * length), new(ForecastInput.Bucket, cpu, follower)));
        }

        // An overload can be older than the measurements, as after a restart or in a replay.
        if (samples[^1] is var (_, end, oldest) && oldestOverload > end)
        {
            samples.Add((end, oldestOverload, oldest));
        }

        return samples;
    }

    // A saturated node serves less than its clients ask for, but only in the layers in which it was saturated. A busy node that
    // noise or a copy has just filled would otherwise seem to have lacked half of its capacity for an hour.
    private Dictionary<(int Segment, int Layer), double> DemandFactors(ClusterModel model, List<Layer> layers)
    {
        var factors = new Dictionary<(int, int), double>();
        var saturated = Enumerable.Range(0, board.Map.SegmentCount).Where(measured.IsSaturated).ToHashSet();
        if (saturated.Count == 0)
        {
            return factors;
        }

        var hosted = Placement.Hosted(board.Map, model.Alive);
        foreach (var node in board.Members.Where(node => node.IsSaturated))
        {
            var carried = hosted[node.Member.Id];
            double LoadOf(int segment, LoadRole role, int layer) =>
                layers[layer].MeanOf(role, segment) is >= 0 and var load ? load : Served.Means(role, segment)[0];
            double LoadIn(int layer) => node.BaseMillicores + carried.Sum(c => LoadOf(c.Segment, c.Role, layer));
            var least = Saturation.StayUtilisation * Math.Min(LoadIn(0), node.Member.Capacity.CpuMillicores);
            var full = Enumerable.Range(0, layers.Count).Where(layer => LoadIn(layer) >= least).ToList();
            foreach (var (segment, _) in carried.Where(c => c.Role == LoadRole.Lead && saturated.Contains(c.Segment)))
            {
                var batching = segment < measured.BatchingGains.Length ? measured.BatchingGains[segment] : 1;
                full.ForEach(layer => factors[(segment, layer)] = Saturation.DemandFactor * batching);
            }
        }

        return factors;
    }

    private sealed record Layer(double From, double To, (double Seconds, LoadSample Sample)[] Samples)
    {
        /// <summary>Null if nothing was measured then.</summary>
        public static Layer? Of(List<(double From, double To, LoadSample Sample)> all, double from, double to)
        {
            (double Seconds, LoadSample)[] inside =
                [.. all.Select(s => (Math.Min(to, s.To) - Math.Max(from, s.From), s.Sample)).Where(part => part.Item1 > 0)];
            return inside.Length == 0 ? null : new(from, from + inside.Sum(part => part.Seconds), inside);
        }

        /// <summary>NaN if the segment was not measured then.</summary>
        public double MeanOf(LoadRole role, int segment)
        {
            double sum = 0, known = 0;
            foreach (var (seconds, sample) in Samples)
            {
                if (sample.Of(role) is var loads && segment < loads.Length && loads[segment] >= 0)
                {
                    (sum, known) = (sum + (seconds * loads[segment]), known + seconds);
                }
            }

            return sum / known;
        }
    }
}
