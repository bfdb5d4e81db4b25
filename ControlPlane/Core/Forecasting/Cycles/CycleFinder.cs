using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.ControlPlane.Core.Forecasting.Cycles;

/// <summary>
/// Finds the cycles of a series. <see cref="PeriodScan"/> proposes periods, <see cref="CycleTuner"/> fits each, and
/// <see cref="CycleEvidence"/> accepts or rejects it. The best one is removed, and the search repeats on the rest. One instance per thread.
/// </summary>
internal sealed class CycleFinder
{
    /// <summary>Longest period, in days. The week has its own models.</summary>
    public const double MaxDays = 6.25;

    private const int MaxCandidates = 3;

    /// <summary>Factor by which a longer period must beat a shorter one, since any multiple of a period predicts about as well.</summary>
    private const double LongerMustSave = 1.1;

    /// <summary>Evidence that a new cycle needs. A known one needs half, so that a weak cycle does not come and go.</summary>
    private const double MinScore = 17;

    /// <summary>Share of the error and of the variance that a new cycle must remove. A known one needs half.</summary>
    private const double MinGain = 0.04;

    /// <summary>Least root mean square of a cycle, relative to the mean load.</summary>
    private const double MinSize = 0.005;

    /// <summary>The newest repetitions, or days if that is more, on which a cycle is tuned and tested.</summary>
    private const int TestedRepetitions = 36, TestedDays = 2;

    /// <summary>Probes in a day, and probes between two full searches.</summary>
    private const int ProbesPerDay = 48, ProbesPerSearch = 12;

    private readonly CycleProfile profile = new();
    private readonly CycleLayer layer = new();

    /// <summary>
    /// Whether to search after the newest value. A full search is due every six hours, and more often while a cycle is young and its
    /// period imprecise. In between, a cheap probe of the last day looks for a new short cycle.
    /// </summary>
    public bool IsSearchDue(SeriesState state)
    {
        // The offset is an arbitrary number per series, so the searches of a cluster are spread over the ticks.
        var (day, end) = (state.Cadence.Day, state.First + state.Length);
        var (tick, probe) = (end + (BitConverter.DoubleToInt64Bits(state.Offset) % 1_000_003), Math.Max(1, day / ProbesPerDay));
        if (tick % probe != 0)
        {
            return false;
        }

        var age = state.Cycles.Select(cycle => end - cycle.Since).Append(long.MaxValue).Min();
        var probes = ProbesPerSearch;
        while (probes > 1 && probes * probe > age / 4)
        {
            probes /= 2;
        }

        return tick % (probes * probe) == 0 || Probe(state);
    }

    /// <summary>The cycles of a series, the best supported first. Those that it already has are tested again.</summary>
    public IReadOnlyList<Cycle> Find(SeriesState state)
    {
        var series = Tail(state, state.Length);
        var found = new List<Cycle>();
        while (found.Count < Cycle.MaxPerSeries && Next(series, (int)(MaxDays * series.Day), state.Cycles, found) is { } cycle)
        {
            found.Add(cycle);
            Remove(series, cycle);
        }

        return found.Count == 0 ? [] : [.. found];
    }

    private static Series Tail(SeriesState state, int length)
    {
        var (from, values, known) = (state.Length - length, new float[length], new bool[length]);
        for (var i = 0; i < length; i++)
        {
            (values[i], known[i]) = (Math.Abs(state.Values[from + i]), !float.IsNegative(state.Values[from + i]));
        }

        return new Series(values, known, state.First + from, state.Cadence.Day);
    }

    // A cycle's profile includes every period that divides its own.
    private static bool Contains(Cycle cycle, double period) =>
        Cycle.IsSame(cycle.Period, period)
        || (period < cycle.Period && Math.Abs(Math.IEEERemainder(cycle.Period, period)) <= 0.05 * period);

    private static double Energy(float[] values) => values.Sum(value => (double)value * value);

    // A burst far above what most repetitions reach would dominate every sum of errors.
    private static float[] WithoutOutliers(float[] values, double period)
    {
        float[] peaks = [.. values.Chunk((int)Math.Ceiling(period)).Select(repetition => repetition.Max()).OrderDescending()];
        var limit = 3 * peaks[Math.Min(peaks.Length - 1, Math.Max(1, peaks.Length / 4))];
        return Array.ConvertAll(values, value => Math.Min(value, limit));
    }

    private bool Probe(SeriesState state)
    {
        var series = Tail(state, Math.Min(state.Length, state.Cadence.Day));
        var maxPeriod = series.Day / 6;
        foreach (var cycle in state.Cycles.Where(c => c.Period <= maxPeriod))
        {
            Remove(series, cycle);
        }

        // An older one has been rejected by a full search already.
        return state.Cycles.Count < Cycle.MaxPerSeries && Next(series, maxPeriod, [], state.Cycles) is { } found
            && state.First + state.Length - found.Since <= (series.Day * ProbesPerSearch / ProbesPerDay) + (4 * found.Period);
    }

    private void Remove(Series series, Cycle cycle) =>
        layer.Remove(series.Values, series.Known, series.Day, cycle, series.IndexOf(cycle.Since), 0);

    private Cycle? Next(Series series, int maxPeriod, IReadOnlyList<Cycle> held, IReadOnlyList<Cycle> found)
    {
        var candidates = new List<PeriodCandidate>();
        foreach (var candidate in PeriodScan.Run(series.Values, series.Known, series.Day, maxPeriod))
        {
            if (candidates.Count < MaxCandidates && IsNew(candidate.Period))
            {
                candidates.Add(candidate);
            }
        }

        foreach (var cycle in held.Where(c => IsNew(c.Period)))
        {
            candidates.Add(new PeriodCandidate(cycle.Period, series.IndexOf(cycle.Since), 1, 0));
        }

        (Cycle? Cycle, double Saving) best = (null, 0);
        foreach (var candidate in candidates.OrderBy(c => c.Period))
        {
            var tested = Test(series, candidate, held.FirstOrDefault(c => Cycle.IsSame(c.Period, candidate.Period)));
            best = tested.Saving > LongerMustSave * best.Saving ? tested : best;
        }

        return best.Cycle;

        bool IsNew(double period) =>
            !found.Any(c => Contains(c, period)) && !candidates.Exists(c => Cycle.IsSame(c.Period, period));
    }

    // The fitted cycle, and the squared error that it saves over its whole life; no cycle where the evidence is too weak.
    private (Cycle? Cycle, double Saving) Test(Series series, PeriodCandidate candidate, Cycle? held)
    {
        var (n, bar) = (series.Values.Length, held is null ? 1 : 0.5);
        var start = held is null ? candidate.Start : Math.Min(candidate.Start, series.IndexOf(held.Since));
        var from = Math.Max(start, n - (int)Math.Max(TestedRepetitions * candidate.Period, TestedDays * series.Day));
        var values = WithoutOutliers(series.Values[from..], candidate.Period);
        var tuner = new CycleTuner(profile, values, series.Known[from..], series.Day, new Cycle(candidate.Period, series.First + start));
        var (without, energy) = (tuner.Deviations, Energy(tuner.Deviations));
        tuner.Denoise();
        if (Energy(tuner.Errors()) > energy && held is null)
        {
            return default;
        }

        tuner.Refine(candidate.Scale, series.Day);
        var (cycle, with) = (tuner.Best, tuner.Errors());
        var (evidence, saved) = (CycleEvidence.Of(without, with, cycle.Period), energy - Energy(with));
        var isCycle = !Cycle.IsSame(cycle.Period, series.Day) && tuner.IsBetterThanNone && evidence.Score >= bar * MinScore
            && evidence.Ratio <= 1 - (bar * MinGain) && saved >= bar * MinGain * energy
            && Math.Sqrt(saved / values.Length) >= bar * MinSize * values.Average()
            && evidence.IsRegular(without, with, cycle.Period, held is null ? series.Values.AsSpan(0, start) : [])
            && !DailyJitter.Explains(values, series.Day, cycle.Period, saved);
        return isCycle ? (cycle with { Strength = (float)(saved / energy) }, saved * (n - start) / values.Length) : default;
    }

    private sealed record Series(float[] Values, bool[] Known, long First, int Day)
    {
        public int IndexOf(long number) => (int)Math.Max(0, number - First);
    }
}
