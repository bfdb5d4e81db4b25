using System.Numerics;
using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Days;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>Working memory of one thread: what is derived from a series' values while it is worked on. Holds nothing between two series.</summary>
internal sealed class Workspace
{
    /// <summary>A value may be this many times the largest of the day before it, or of the same hour a week ago.</summary>
    private const float MaxGrowth = 4;

    /// <summary>Values from which on that is asked.</summary>
    private const int FewValues = 12;

    /// <summary>Steps after which a running mean has forgotten its start.</summary>
    private const int SettlingSteps = 300;

    /// <summary>Unusual values that are standardized at once.</summary>
    private const int Run = 8;

    public Workspace()
    {
        Unusual = new UnusualStretches(Days);
        Errors = new OrdinaryErrors(Days, Unusual);
    }

    public SeasonalBaseline Days { get; } = new();

    public UnusualStretches Unusual { get; }

    public OrdinaryErrors Errors { get; }

    public ForecastStage Skipped { get; set; }

    /// <summary>Steps that are never set aside.</summary>
    public IReadOnlyList<StepRange> Kept { get; set; } = [];

    /// <summary>Values without their <see cref="Cycles"/>, index 0 the oldest; what rises out of nothing is limited, see <see cref="Limit"/>.</summary>
    public float[] Values { get; private set; } = [];

    /// <summary>Values as they are expected to come again: without the <see cref="Unusual"/> stretches.</summary>
    public float[] Usual { get; private set; } = [];

    /// <summary>Which of them were measured.</summary>
    public bool[] Known { get; private set; } = [];

    /// <summary>The series' own cycles, which were removed from <see cref="Values"/>.</summary>
    public CycleAdjustment Cycles { get; } = new();

    /// <summary>The two transforms.</summary>
    public Scale[] Scales { get; } = [new(), new()];

    /// <summary>The past errors at a grid horizon that intervals are made of.</summary>
    public ReadOnlySpan<Half> ErrorsAt(SeriesState state, int g) => Skipped.HasFlag(ForecastStage.OrdinaryErrors)
        ? state.Residuals.AsSpan(state.Cadence.ResidualAt[g], state.Cadence.ResidualKept[g]) : Errors.Of(state, g);

    /// <summary>Derives what learning the newest value and forecasting from it need.</summary>
    /// <param name="ahead">Steps that will be forecast.</param>
    public void Load(SeriesState state, int ahead = 0)
    {
        // Running means are read up to a horizon and a day back, and have to have settled by then.
        var (day, horizon) = (state.Cadence.Day, state.Cadence.Horizon);
        var from = Math.Max(0, state.Length - horizon - day - Cadence.Batch - Math.Max(2 * day, SettlingSteps));
        Unpack(state, ahead);
        Transform(state, from);
    }

    /// <summary>The values, which need no scale.</summary>
    public void Unpack(SeriesState state, int ahead = 0)
    {
        var n = state.Length;
        if (Values.Length < n)
        {
            var size = Math.Max(n, 1024);
            Values = new float[size];
            Usual = new float[size];
            Known = new bool[size];
        }

        VectorOps.SplitSigns(state.Values.AsSpan(0, n), Values, Known);
        Cycles.Remove(state, Values.AsSpan(0, n), Known.AsSpan(0, n), ahead);
        Days.Load(state.Cadence.Day, state.First, Values.AsSpan(0, n), Known.AsSpan(0, n));
        Unusual.Find(Kept, state.First);
        if (!Skipped.HasFlag(ForecastStage.GrowthLimit))
        {
            Limit(state.Cadence, n);
        }

        Values.AsSpan(0, n).CopyTo(Usual);
        if (!Skipped.HasFlag(ForecastStage.UnusualStretches))
        {
            Unusual.Replace(Usual);
        }
    }

    // One wild value must not bend tomorrow, a new level must be followed: the limit grows with what it let through, so a level a thousand times as high is reached in
    // six steps. What comes again after a week passes whole. The search for the last day's largest value nearly always ends at its first step.
    private void Limit(Cadence cadence, int n)
    {
        var (values, d, w) = (Values, cadence.Day, cadence.Week);
        for (var i = FewValues; i < n; i++)
        {
            while (i + Vector<float>.Count < n
                && Vector.LessThanOrEqualAll(new Vector<float>(values, i), MaxGrowth * new Vector<float>(values, i - 1)))
            {
                i += Vector<float>.Count;
            }

            var (raw, most) = (values[i], values[i - 1]);
            if (raw <= MaxGrowth * most)
            {
                continue;
            }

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
    public void Transform(SeriesState state, int from = 0)
    {
        var n = state.Length;
        for (var transform = 0; transform < SeriesState.Transforms; transform++)
        {
            var scale = Scales[transform];
            scale.Reserve(n);
            var (centre, spread, offset) = (state.Centre[transform], state.Scale[transform], transform == 0 ? state.Offset : (double?)null);
            VectorOps.Standardize(Values, offset, centre, spread, scale.Z.AsSpan(0, n));
            scale.Z.AsSpan(0, n).CopyTo(scale.Usual);

            // Few values differ from what is usual, and they come in runs.
            for (var i = 0; (i += Bits(Values, i, n).CommonPrefixLength(Bits(Usual, i, n))) < n; i = Math.Min(n, i + Run))
            {
                VectorOps.Standardize(Usual.AsSpan(i), offset, centre, spread, scale.Usual.AsSpan(i, Math.Min(Run, n - i)));
            }

            scale.Derive(state.Cadence, n, from);
        }
    }

    private static ReadOnlySpan<int> Bits(float[] values, int from, int to) => MemoryMarshal.Cast<float, int>(values.AsSpan(from..to));
}
