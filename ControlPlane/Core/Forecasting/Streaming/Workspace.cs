using ShardConsole.ControlPlane.Core.Forecasting.Cycles;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Working memory of one thread: what is derived from a series' values while it is worked on. Holds nothing between two series.</summary>
internal sealed class Workspace
{
    /// <summary>A value may be this many times the largest of the day before it, or of the same hour a week ago.</summary>
    private const float MaxGrowth = 4;

    /// <summary>Values from which on that is asked.</summary>
    private const int FewValues = 12;

    /// <summary>Constants of the flat exponential means.</summary>
    public static readonly double[] Alphas = [0.5, 0.2, 0.05];

    private readonly SinglePeaks peaks = new();
    private readonly SingleBursts bursts = new();

    /// <summary>Values without their <see cref="Cycles"/>, index 0 the oldest; what rises out of nothing is limited, see <see cref="Limit"/>.</summary>
    public float[] Values { get; private set; } = [];

    /// <summary>Values as they are expected to come again: without <see cref="SinglePeaks"/> and <see cref="SingleBursts"/>.</summary>
    public float[] Usual { get; private set; } = [];

    /// <summary>Which of them were measured.</summary>
    public bool[] Known { get; private set; } = [];

    /// <summary>Flat exponential means of <see cref="Usual"/>, α 0.5, 0.2 and 0.05.</summary>
    public float[][] Levels { get; private set; } = [[], [], []];

    /// <summary>The series' own cycles, which were removed from <see cref="Values"/>.</summary>
    public CycleAdjustment Cycles { get; } = new();

    /// <summary>The two transforms.</summary>
    public Scale[] Scales { get; } = [new(), new()];

    /// <summary>Errors, for quantiles.</summary>
    public float[] Errors { get; } = new float[8192];

    /// <summary>Weights of <see cref="Errors"/>.</summary>
    public float[] Weights { get; } = new float[8192];

    /// <summary>Derives everything from the values that the state keeps.</summary>
    /// <param name="ahead">Steps that will be forecast.</param>
    public void Load(SeriesState state, int ahead = 0)
    {
        Unpack(state, ahead);
        Transform(state);
    }

    /// <summary>Values and the flat means, which need no scale.</summary>
    public void Unpack(SeriesState state, int ahead = 0)
    {
        var n = state.Length;
        if (Values.Length < n)
        {
            var size = Math.Max(n, 1024);
            Values = new float[size];
            Usual = new float[size];
            Known = new bool[size];
            Levels = [new float[size], new float[size], new float[size]];
        }

        for (var i = 0; i < n; i++)
        {
            Values[i] = Math.Abs(state.Values[i]);
            Known[i] = !float.IsNegative(state.Values[i]);
        }

        Cycles.Remove(state, Values.AsSpan(0, n), Known.AsSpan(0, n), ahead);
        Limit(state.Cadence, n);
        peaks.Cut(state.Cadence, Values.AsSpan(0, n), Usual.AsSpan(0, n));
        bursts.Cut(state.Cadence, Values.AsSpan(0, n), Usual.AsSpan(0, n));

        // One loop for the three means, so that their chains of dependent additions overlap.
        var (usual, fast, medium, slow) = (Usual, Levels[0], Levels[1], Levels[2]);
        double first = usual[0], second = first, third = first;
        for (var i = 0; i < n; i++)
        {
            fast[i] = (float)(first += Alphas[0] * (usual[i] - first));
            medium[i] = (float)(second += Alphas[1] * (usual[i] - second));
            slow[i] = (float)(third += Alphas[2] * (usual[i] - third));
        }
    }

    // One wild value must not bend tomorrow, a new level must be followed: the limit grows with what it let through, so a level a thousand times as high is reached in
    // six steps. What comes again after a week passes whole. The search for the last day's largest value nearly always ends at its first step.
    private void Limit(Cadence cadence, int n)
    {
        var (values, d, w) = (Values, cadence.Day, cadence.Week);
        for (var i = FewValues; i < n; i++)
        {
            var (raw, most) = (values[i], values[i - 1]);
            for (var k = i - 2; raw > MaxGrowth * most && k >= Math.Max(0, i - d); k--)
            {
                most = Math.Max(most, values[k]);
            }

            if (raw > MaxGrowth * most && most > 0)
            {
                for (var k = Math.Max(0, i - w - 2); k <= i - w + 2 && raw > MaxGrowth * most; k++)
                {
                    most = Math.Max(most, values[k]);
                }

                values[i] = Math.Min(raw, MaxGrowth * most);
            }
        }
    }

    /// <summary>The transforms, by the scale that the state holds.</summary>
    public void Transform(SeriesState state)
    {
        var n = state.Length;
        for (var transform = 0; transform < SeriesState.Transforms; transform++)
        {
            var scale = Scales[transform];
            scale.Reserve(n);
            var (centre, per) = (state.Centre[transform], 1 / state.Scale[transform]);
            var (z, usual) = (scale.Z, scale.Usual);
            for (var i = 0; i < n; i++)
            {
                z[i] = (float)(((transform == 0 ? Math.Log(Values[i] + state.Offset) : Values[i]) - centre) * per);
                usual[i] = Usual[i] == Values[i] ? z[i] : (float)(((transform == 0 ? Math.Log(Usual[i] + state.Offset) : Usual[i]) - centre) * per);
            }

            scale.Derive(state.Cadence, n);
        }
    }
}
