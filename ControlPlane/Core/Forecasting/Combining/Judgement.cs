using ShardConsole.ControlPlane.Core.Forecasting.Models;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Combining;

/// <summary>Remembers what the experts and their combination forecast for each horizon of the grid, and compares it with what came.</summary>
internal sealed class Judgement(StreamOptions options, IExpert[] experts, ExpertWeights weigher)
{
    /// <summary>The largest that the form of an error that is kept can hold: beyond it infinity would spoil every mean.</summary>
    private static readonly double LargestError = (double)Half.MaxValue;

    private readonly int[] running = Experts.Running(options);
    private readonly double[] forecasts = new double[experts.Length];
    private readonly double[] weights = new double[experts.Length];
    private double[] projected = [];
    private int[] due = [];
    private int[] horizons = [];

    // Per horizon of the grid of this cadence: what is left of an error after a step, in a young series and in a grown one.
    private Cadence? prepared;
    private double[] young = [];
    private double[] grown = [];

    /// <summary>The limit of an error in a tally, so that one wild value does not decide a cycle's trial.</summary>
    public double LargestTallied { get; set; }

    /// <summary>Makes the forecasts of the moment after index <paramref name="i"/> and remembers what cannot be asked again.</summary>
    /// <param name="sparseBefore">See <see cref="Replay.SparseBefore"/>; 0 scores all forecasts.</param>
    public void Issue(Workspace work, SeriesState state, int i, int sparseBefore)
    {
        var (cadence, number, count) = (Prepare(state.Cadence), state.First + i, 0);
        var grid = cadence.Grid.Length;
        for (var g = 0; g < grid && number % cadence.IssueEvery[g] == 0; g++)
        {
            if (i >= sparseBefore || Replay.KeepsError(state, i, g))
            {
                (due[count], horizons[count]) = (g, cadence.Grid[g]);
                count++;
            }
            else
            {
                Issued(state, g, number)[^1] = float.NaN;
            }
        }

        if (count == 0)
        {
            return;
        }

        foreach (var e in running)
        {
            experts[e].Project(work, state, state.MemoryOf(e), i, horizons.AsSpan(0, count), projected.AsSpan(e * grid, count));
        }

        for (var k = 0; k < count; k++)
        {
            var issued = Issued(state, due[k], number);
            foreach (var e in running)
            {
                forecasts[e] = projected[(e * grid) + k];
                if (Experts.IssuedAt[e] >= 0)
                {
                    issued[Experts.IssuedAt[e]] = (float)forecasts[e];
                }
            }

            weigher.Fill(state, due[k], weights);
            issued[^1] = (float)weigher.Combine(weights, forecasts);
        }
    }

    /// <summary>The value at index <paramref name="i"/> has come: adds the errors of what was forecast for it.</summary>
    /// <param name="tally">If given, the combination's absolute errors on the measured load are added to it, per grid horizon.</param>
    public void Judge(Workspace work, SeriesState state, int i, int sparseBefore, double[]? tally)
    {
        var (cadence, number) = (Prepare(state.Cadence), state.First + i);
        for (var g = 0; g < cadence.Grid.Length; g++)
        {
            var (h, every) = (cadence.Grid[g], cadence.IssueEvery[g]);
            if ((number - h) % every != 0 || number - h < state.LearnFrom || h > i)
            {
                continue;
            }

            var issued = Issued(state, g, number - h);
            if (float.IsNaN(issued[^1]))
            {
                continue;
            }

            if (tally is not null)
            {
                tally[g] += Math.Min(LargestTallied, Math.Abs(state.Values[i] - work.Cycles.Restore(i, issued[^1])));
            }

            Recall(work, state, i - h, cadence.Grid.AsSpan(g, 1), issued);
            var weight = i - h < sparseBefore ? cadence.ResidualEvery[g] : every;
            Add(state, g, weight, i, work.Values[i], work.Cycles.IsActive ? WithCycles(work, state, i, h, issued[^1]) : issued[^1]);
            if (number % cadence.ResidualEvery[g] < every)
            {
                var slot = number / cadence.ResidualEvery[g] % cadence.ResidualKept[g];
                var error = (work.Values[i] - issued[^1]) / Math.Sqrt(issued[^1] + state.Offset);
                state.Residuals[cadence.ResidualAt[g] + (int)slot] = (Half)Math.Clamp(error, -LargestError, LargestError);
            }
        }
    }

    // Skill compares the combination with yesterday on the measured load, not on what remains of it without the cycles. Both forecasts
    // are shifted so that their distance from the remainder is their error on the load. Returns the combination.
    private double WithCycles(Workspace work, SeriesState state, int i, int h, double combined)
    {
        var (d, shift) = (state.Cadence.Day, work.Values[i] - work.Cycles.Load(i));
        var yesterday = i - ((h + d - 1) / d * d);
        if (yesterday >= 0)
        {
            forecasts[Experts.Yesterday] += work.Cycles.Load(yesterday) - work.Values[yesterday] + shift;
        }

        return work.Cycles.Restore(i, combined) + shift;
    }

    private static Span<float> Issued(SeriesState state, int g, long origin)
    {
        var cadence = state.Cadence;
        var slot = cadence.IssueAt[g] + (int)(origin / cadence.IssueEvery[g] % cadence.IssueKept[g]);
        return state.Issued.AsSpan(slot * Experts.Issued, Experts.Issued);
    }

    private Cadence Prepare(Cadence cadence)
    {
        if (!ReferenceEquals(prepared, cadence))
        {
            var grid = cadence.Grid.Length;
            (prepared, projected, due, horizons) = (cadence, new double[grid * experts.Length], new int[grid], new int[grid]);
            (young, grown) = (Left(cadence, options.YoungWeightDays), Left(cadence, options.WeightDays));
        }

        return cadence;
    }

    private double[] Left(Cadence cadence, double days) =>
        [.. cadence.Grid.Select(h => Math.Pow(0.5, 1 / ((days * cadence.Day) + (options.WeightDaysPerDay * h))))];

    private void Recall(Workspace work, SeriesState state, int t, ReadOnlySpan<int> horizon, ReadOnlySpan<float> issued)
    {
        foreach (var e in running)
        {
            if (Experts.IssuedAt[e] >= 0)
            {
                forecasts[e] = issued[Experts.IssuedAt[e]];
            }
            else
            {
                experts[e].Project(work, state, default, t, horizon, forecasts.AsSpan(e, 1));
            }
        }
    }

    private void Add(SeriesState state, int g, int every, int i, double actual, double combined)
    {
        var (step, decay) = (i <= 2 * state.Cadence.Day ? young[g] : grown[g], 1.0);
        for (var k = 0; k < every; k++)
        {
            decay *= step;
        }

        foreach (var e in running)
        {
            AddError(state, (g * Experts.Judged) + e, Math.Abs(actual - forecasts[e]), every, decay);
        }

        AddError(state, (g * Experts.Judged) + Experts.Combined, Math.Abs(actual - combined), every, decay);
    }

    private static void AddError(SeriesState state, int at, double error, int weight, double decay)
    {
        var isKnown = !double.IsNaN(error);
        state.ErrorSum[at] = (state.ErrorSum[at] * decay) + (isKnown ? weight * error : 0);
        state.ErrorCount[at] = (state.ErrorCount[at] * decay) + (isKnown ? weight : 0);
    }
}
