using ShardConsole.ControlPlane.Core.Forecasting.Combining;
using ShardConsole.ControlPlane.Core.Forecasting.Cycles;
using ShardConsole.ControlPlane.Core.Forecasting.Days;
using ShardConsole.ControlPlane.Core.Forecasting.Models;

namespace ShardConsole.ControlPlane.Core.Forecasting.Streaming;

/// <summary>
/// Forecasts one series after the other in constant time per step: experts behind one interface, combined by what each really predicted (aggregation by a high power
/// of the decayed error), with quantiles from the combination's own errors. Deterministic: the same values in the same order give the same bits. One instance per thread.
/// </summary>
internal sealed class StreamCore
{
    /// <summary>Days of forecasts that are judged in a fit: what the quantiles remember, and a day for the farthest horizon.</summary>
    private const int JudgedDays = 15;

    /// <summary>Times its largest value that a series younger than a day is believed to reach: its few errors at the farther horizons are of its first values, and say anything.</summary>
    private const double YoungReach = 2;

    /// <summary>Times its largest value that a rescaled error may be. Above 1, so that the ordinary spikes of a thin series stay whole.</summary>
    private const double ErrorReach = 2;

    /// <summary>Horizons that must fit into a young series for its bias to be believed at all.</summary>
    private const double DoubtedHorizons = 4;

    /// <summary>Days from which on the bias of a series' forecasts is believed.</summary>
    private const double DoubtedDays = 4;

    private readonly StreamOptions options;
    private readonly Workspace work = new();
    private readonly CycleSelector cycles;
    private readonly IExpert[] experts;
    private readonly int[] running;
    private readonly int[] learners;
    private readonly ExpertWeights weigher;
    private readonly Judgement judgement;
    private readonly ErrorQuantiles errors;
    private readonly BaselineCorrections corrections;
    private readonly double[] forecasts = new double[Experts.Count];
    private readonly double[] weights = new double[Experts.Count];
    private ForecastPath? reused;
    private double[] projected = [];
    private int[] steps = [];

    public StreamCore(StreamOptions options)
    {
        this.options = options;
        experts = Experts.Create(options);
        running = Experts.Running(options);
        learners = [.. running.Where(e => !experts[e].Recallable)];
        weigher = new ExpertWeights(options);
        judgement = new Judgement(options, experts, weigher);
        errors = new ErrorQuantiles(options);
        cycles = new CycleSelector(Train);
        (work.Kept, work.Skipped) = (options.Kept, options.Skipped);
        corrections = new BaselineCorrections(work, options);
    }

    /// <summary>Steps that are never set aside; at first those of the options.</summary>
    public IReadOnlyList<StepRange> Kept { get => work.Kept; set => work.Kept = value; }

    // A forced model forecasts alone, without the cycles.
    private bool UsesCycles => options.Runs(ForecastStage.Cycles) && options.Forced is null or Experts.Cycle;

    /// <summary>A path of this core to be filled and read; the next call with the same horizon returns the same one.</summary>
    public ForecastPath PathOf(int horizon) => reused is { } path && path.Horizon == horizon ? path : reused = new ForecastPath(horizon);

    /// <summary>The next value in time. NaN is a gap; what cannot be a load is refused, counted and becomes a gap.</summary>
    public void Append(SeriesState state, float value)
    {
        SeriesIntake.Push(state, value);
        if (state.Largest <= 0)
        {
            return;
        }

        var count = state.First + state.Length;
        // A quarter more than it was fitted to. Not of the moment, which may count from any origin.
        var next = state.FittedAt + Math.Clamp((state.FittedAt - state.First) / 4, 4, options.RefitDays * state.Cadence.Day);
        if (state.FittedAt == 0 || count >= next)
        {
            Fit(state);
            return;
        }

        if (UsesCycles && cycles.MaybeUpdate(state))
        {
            return;
        }

        work.Load(state);
        Step(state, state.Length - 1, state.First + state.Length > state.LearnFrom);
    }

    /// <summary>Appends many values to a trained series, at the cost of training on them alone. A negative value is a gap.</summary>
    public void Extend(SeriesState state, ReadOnlySpan<float> values)
    {
        foreach (var value in values)
        {
            SeriesIntake.Push(state, float.IsNegative(value) ? float.NaN : value);
        }

        work.Load(state);
        for (var i = Math.Max(0, state.Length - values.Length); i < state.Length; i++)
        {
            Step(state, i, state.First + i >= state.LearnFrom, Replay.SparseBefore(state));
        }
    }

    /// <summary>
    /// Makes a series whose values were only taken in ready for a forecast: until <see cref="Fit"/> has learnt from them, which takes a hundred times as long, the profile of its last days
    /// speaks for it (<see cref="SeriesState.Waits"/>).
    /// </summary>
    public void Prepare(SeriesState state)
    {
        work.Unpack(state);
        Standardiser.Apply(work, state);
    }

    /// <summary>Learns everything anew from the values that are kept, one by one; see <see cref="Replay"/>.</summary>
    public void Fit(SeriesState state)
    {
        if (UsesCycles)
        {
            cycles.Fit(state);
            return;
        }

        state.Cycles = [];
        Train(state, long.MaxValue);
    }

    /// <summary>The forecast of the steps 1..horizon after the newest value.</summary>
    /// <param name="state">Fitted, with at least one value.</param>
    /// <param name="path">Where it goes; its length decides the horizon.</param>
    /// <param name="returnRate">Of the series' cluster; see <see cref="PeakReturns"/>.</param>
    public void Forecast(SeriesState state, ForecastPath path, double returnRate = 1)
    {
        work.Load(state, path.Horizon);
        var cadence = state.Cadence;
        var (grid, levels) = (cadence.Grid.Length, ForecastPath.Levels.Length);
        Span<double> quantiles = stackalloc double[grid * levels];
        Span<double> spreads = stackalloc double[grid];
        Span<double> shifts = stackalloc double[grid];
        Span<double> gridWeights = stackalloc double[grid * Experts.Count];
        for (var g = 0; g < grid; g++)
        {
            weigher.Fill(state, g, weights);
            path.Best[g] = weights.AsSpan().IndexOf(weights.Max());
            weights.CopyTo(gridWeights[(g * Experts.Count)..]);
        }

        Project(state, path.Horizon, gridWeights);
        var reach = state.Length < cadence.Day ? YoungReach * state.Largest : double.MaxValue;
        for (var h = 1; h <= path.Horizon; h++)
        {
            var (low, share) = cadence.Locate(h);
            var high = share > 0 ? low + 1 : low;
            foreach (var e in running)
            {
                forecasts[e] = projected[(e * path.Horizon) + h - 1];
                weights[e] = ((1 - share) * gridWeights[(low * Experts.Count) + e]) + (share * gridWeights[(high * Experts.Count) + e]);
            }

            path.Point[h - 1] = Math.Min(reach, weigher.Combine(weights, forecasts));
        }

        for (var g = 0; g < grid; g++)
        {
            spreads[g] = errors.Fill(work, state, g, quantiles.Slice(g * levels, levels), out shifts[g], LargestResidual(state, path, g));
            Doubt(state, g, quantiles.Slice(g * levels, levels), ref shifts[g]);
        }

        for (var h = 1; h <= path.Horizon; h++)
        {
            var (low, share) = cadence.Locate(h);
            var high = share > 0 ? low + 1 : low;
            var f = path.Point[h - 1];
            var root = Math.Sqrt(f + state.Offset);
            path.Mean[h - 1] = Math.Clamp(f + (root * (((1 - share) * shifts[low]) + (share * shifts[high]))), 0, reach);
            path.Sd[h - 1] = Math.Min(reach, root * (((1 - share) * spreads[low]) + (share * spreads[high])));
            double previous = 0;
            for (var q = 0; q < levels; q++)
            {
                var r = ((1 - share) * quantiles[(low * levels) + q]) + (share * quantiles[(high * levels) + q]);
                previous = Math.Max(previous, Math.Min(reach, f + (r * root)));
                path.Set(h, q, previous);
                if (q == ForecastPath.Median)
                {
                    path.Point[h - 1] = Math.Clamp(f + (0.5 * r * root), 0, reach);
                }
            }
        }

        corrections.Apply(state, path, returnRate);
        work.Cycles.Restore(state, path);
        if (options.Runs(ForecastStage.RecordCeiling))
        {
            RecordCeiling.Apply(state, path);
        }

        path.Cycles = work.Cycles.IsActive ? DetectedCycle.Of(state.Cycles, cadence) : [];
    }

    /// <summary>The forecast of a cluster's segment, which is also limited during its first day of history.</summary>
    public void ForecastSegment(SeriesState state, ForecastPath path, double returnRate = 1)
    {
        Forecast(state, path, returnRate);
        if (options.Runs(ForecastStage.FirstDay))
        {
            YoungForecast.Limit(state, path);
        }
    }

    /// <summary>The baseline at a step from 1 on; NaN without one. Of the series that was forecast last.</summary>
    public double UsualAt(SeriesState state, int step) =>
        work.Days.IsActive ? work.Cycles.Restore(state.Length - 1 + step, work.Days.UsualAt(state.Length - 1 + step)) : double.NaN;

    /// <summary>The errors at a grid horizon that intervals are made of. Of the series that was forecast last.</summary>
    public ReadOnlySpan<Half> OrdinaryErrors(SeriesState state, int g) => work.ErrorsAt(state, g);

    /// <summary>
    /// What whole hours lay off their forecasts, in units of √(forecast + c), an hour apart and the newest first; NaN = not known. The forecast is that for the middle of the hour. An hour errs by less
    /// than its buckets, the more so the more restless they are. Of the series that was forecast last.
    /// </summary>
    /// <param name="g">A horizon of the grid of which an error is kept each hour at least.</param>
    public void HourErrors(SeriesState state, int g, Span<float> errors)
    {
        var (cadence, half) = (state.Cadence, Math.Max(1, state.Cadence.Day / 48));
        var every = cadence.ResidualEvery[g];
        var ring = new ResidualRing(state, g, OrdinaryErrors(state, g));
        var (apart, newest) = (Math.Max(1, 2 * half / every), (state.First + state.Length - 1) / every);
        for (var k = 0; k < errors.Length; k++)
        {
            errors[k] = float.NaN;
            var slot = newest - (k * apart);
            var middle = (int)((slot * every) - state.First);
            var error = (double)ring[k * apart];
            if (double.IsNaN(error) || middle < half || middle + half > state.Length)
            {
                continue;
            }

            // error = (value - forecast) ÷ root, and root² = forecast + c.
            var value = (double)work.Values[middle];
            var root = (Math.Sqrt((error * error) + (4 * (value + state.Offset))) - error) / 2;
            double sum = 0;
            for (var i = middle - half; i < middle + half; i++)
            {
                sum += work.Values[i] / (2.0 * half);
            }

            errors[k] = (float)(error + ((sum - value) / root));
        }
    }

    // Residuals are in units of √(forecast + c). One from a time when the series was idle is huge in these units, and scaled to a
    // busy forecast it would be an error of hundreds of times any load that the series has had.
    private static float LargestResidual(SeriesState state, ForecastPath path, int g)
    {
        var grid = state.Cadence.Grid;
        var end = g + 1 < grid.Length ? Math.Min(grid[g + 1], path.Horizon) : path.Horizon;
        double highest = 0;
        for (var i = g > 0 ? grid[g - 1] : 0; i < end; i++)
        {
            highest = Math.Max(highest, path.Point[i]);
        }

        return (float)(ErrorReach * state.Largest / Math.Sqrt(highest + state.Offset));
    }

    // A rise or fall that a series has seen once or twice is no habit of its forecasts: of their bias only that share is believed which it has of some days, the less the fewer
    // horizons fit into what it has.
    private void Doubt(SeriesState state, int g, Span<double> quantiles, ref double shift)
    {
        var (n, d) = ((double)state.Length, DoubtedDays * state.Cadence.Day);
        if (n >= d || !options.Runs(ForecastStage.YoungBias))
        {
            return;
        }

        var doubted = (1 - (n / d)) * Math.Min(1, DoubtedHorizons * state.Cadence.Grid[g] / n) * quantiles[ForecastPath.Median];
        shift -= doubted;
        foreach (ref var quantile in quantiles)
        {
            quantile -= doubted;
        }
    }

    // Returns the combination's summed errors per grid horizon, from a step number on.
    private double[] Train(SeriesState state, long tallyFrom)
    {
        state.Reset();
        Prepare(state);
        work.Transform(state);
        var n = state.Length;
        var d = state.Cadence.Day;
        var from = n > 3 * d ? d : Math.Max(4, n / 8);
        state.LearnFrom = state.First + from;
        state.FittedAt = state.First + n;
        // Errors that are older than those kept for the quantiles weigh nothing any more: what would have been forecast then is not asked.
        var judged = Math.Max(from, n - (JudgedDays * d));
        judgement.LargestTallied = 20 * state.Values.Take(n).Sum(value => (double)Math.Abs(value)) / n;
        var tally = new double[state.Cadence.Grid.Length];

        // A cycle's trial needs every error: a sample of them could fall on one phase.
        var sparseBefore = tallyFrom < state.FittedAt ? 0 : Replay.SparseBefore(state);
        for (var i = 0; i < n; i++)
        {
            Step(state, i, i >= judged, sparseBefore, state.First + i >= tallyFrom ? tally : null);
        }

        return tally;
    }

    // What happens when the value at index i has become known.
    private void Step(SeriesState state, int i, bool judged, int sparseBefore = 0, double[]? tally = null)
    {
        for (var transform = 0; transform < SeriesState.Transforms; transform++)
        {
            var z = work.Scales[transform].Z[i];
            state.Low[transform] = Math.Min(state.Low[transform], z);
            state.High[transform] = Math.Max(state.High[transform], z);
        }

        if (judged && work.Known[i])
        {
            judgement.Judge(work, state, i, sparseBefore, tally);
        }

        foreach (var e in learners)
        {
            experts[e].Learn(work, state, state.MemoryOf(e), i);
        }

        if (judged)
        {
            judgement.Issue(work, state, i, sparseBefore);
        }
    }

    // The experts' forecasts of the steps 1..horizon, [expert][step]. One that weighs nothing is not asked, but for the last value: it speaks where no other can tell.
    private void Project(SeriesState state, int horizon, ReadOnlySpan<double> gridWeights)
    {
        if (steps.Length != horizon)
        {
            steps = [.. Enumerable.Range(1, horizon)];
            projected = new double[Experts.Count * horizon];
        }

        foreach (var e in running)
        {
            var isAsked = e == Experts.Last;
            for (var at = e; at < gridWeights.Length; at += Experts.Count)
            {
                isAsked |= gridWeights[at] > 0;
            }

            if (isAsked)
            {
                experts[e].Project(work, state, state.MemoryOf(e), state.Length - 1, steps, projected.AsSpan(e * horizon, horizon));
            }
        }
    }
}
