using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Each segment's CPU over a few seconds, in millicores; NaN if it was not measured.</summary>
internal sealed record LoadSample(TimeSpan Span, float[] Cpu, float[] FollowerCpu)
{
    /// <summary>Each node's CPU that belongs to no segment.</summary>
    public IReadOnlyDictionary<NodeId, double>? Keyless { get; init; }

    public float[] Of(LoadRole role) => role == LoadRole.Lead ? Cpu : FollowerCpu;

    public double Sum(LoadRole role, IEnumerable<int> segments)
    {
        var values = Of(role);
        return segments.Sum(segment => segment < values.Length && values[segment] > 0 ? (double)values[segment] : 0);
    }
}

/// <summary>
/// The last minutes of load, which tell a burst from a lasting rise. It is kept per segment, so a move does not reset the evidence.
/// </summary>
internal sealed class LoadWindow
{
    /// <summary>The window's length as a multiple of <see cref="Lasting"/>, so that a short dip resets nothing.</summary>
    public const double LengthFactor = 1.5;

    /// <summary><see cref="Lasting"/> with default settings.</summary>
    public static readonly TimeSpan DefaultLasting = TimeSpan.FromMinutes(2);

    private readonly List<LoadSample> samples = [];
    private readonly TimeSpan covered;
    private readonly Lazy<float[]> earlier;

    /// <param name="recent">Oldest first; at least one. Those before the window are dropped.</param>
    public LoadWindow(IEnumerable<LoadSample> recent, TimeSpan lasting)
    {
        (Lasting, earlier) = (lasting, new(MeanOfOlderHalf));
        foreach (var sample in recent.Reverse())
        {
            samples.Insert(0, sample);
            covered += sample.Span;
            if (covered >= LengthFactor * lasting)
            {
                break;
            }
        }
    }

    /// <summary>How long a load has to be present within the window to be sustained.</summary>
    public TimeSpan Lasting { get; }

    /// <summary>False in the first minutes after a start, when no load can be shown to have lasted.</summary>
    public bool IsComplete => covered >= Lasting;

    public LoadSample Newest => samples[^1];

    /// <summary>Each leader's mean CPU in the older half of the window; NaN if it was never measured then.</summary>
    public float[] Earlier => earlier.Value;

    /// <summary>The newest samples that cover a time, oldest first.</summary>
    public List<LoadSample> Last(TimeSpan duration)
    {
        var first = samples.FindLastIndex(sample => (duration -= sample.Span) <= TimeSpan.Zero);
        return samples[Math.Max(0, first)..];
    }

    /// <summary>The sample with the highest load that was reached for a time in all.</summary>
    /// <param name="duration">If the window is still shorter, two thirds of it are enough.</param>
    public LoadSample ReachedFor(TimeSpan duration, Func<LoadSample, double> load)
    {
        var left = covered >= duration ? duration : covered / LengthFactor;
        return samples.OrderByDescending(load).First(sample => (left -= sample.Span) <= TimeSpan.Zero);
    }

    /// <summary>A node's sustained CPU that belongs to no segment; infinite if it has not reported for long enough.</summary>
    public double SustainedKeyless(NodeId node)
    {
        double Keyless(LoadSample sample) => sample.Keyless?.GetValueOrDefault(node, double.PositiveInfinity) ?? double.PositiveInfinity;
        return Keyless(ReachedFor(Lasting, Keyless));
    }

    private float[] MeanOfOlderHalf()
    {
        var older = samples[..((samples.Count + 1) / 2)];
        return [.. older[0].Cpu.Select((_, s) => older.Select(o => o.Cpu[s]).Where(float.IsFinite).DefaultIfEmpty(float.NaN).Average())];
    }
}
