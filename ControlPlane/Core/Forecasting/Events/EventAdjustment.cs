using ShardConsole.ControlPlane.Core.Forecasting.Days;

namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// Takes the effect of events out of a series' history, so that what is learnt from it is the quiet load, and puts it into its forecast. What an occurrence did to the
/// load is measured against the <see cref="SeasonalBaseline"/>, and the next one is expected by the factor that all past ones make together.
/// </summary>
internal sealed class EventAdjustment
{
    /// <summary>Days before an occurrence that tell how restless its time of day is.</summary>
    private const int OrdinaryDays = 3;

    private readonly List<(CalendarEvent Event, double Factor)> learnt = [];

    private readonly List<IReadOnlyList<double>> observed = [];
    private readonly float[] baseline;

    private EventAdjustment(float[] quiet, float[] baseline) => (Quiet, this.baseline) = (quiet, baseline);

    /// <summary>The history without the events' effect; where an occurrence's effect is not known its steps are NaN, a gap.</summary>
    public float[] Quiet { get; }

    /// <summary>What each event multiplies the load by now; an event of which nothing is known yet is not there.</summary>
    public IReadOnlyList<(CalendarEvent Event, double Factor)> Factors => learnt;

    /// <summary>Per event, per occurrence within the history: load over what it would have been; 0 unknown.</summary>
    public IReadOnlyList<IReadOnlyList<double>> Observed => observed;

    /// <summary>Measures the events over a history.</summary>
    /// <param name="values">Oldest first; NaN is a gap.</param>
    /// <param name="first">When the first value's step begins.</param>
    /// <param name="step">Length of a step.</param>
    /// <param name="day">Steps in a day.</param>
    public static EventAdjustment Of(float[] values, DateTimeOffset first, TimeSpan step, int day, IReadOnlyList<CalendarEvent> events)
    {
        var quiet = (float[])values.Clone();
        var end = first + (step * values.Length);
        var spans = events.Select(e => e.Occurrences(first, end).ToList()).ToList();
        foreach (var (from, to) in spans.SelectMany(s => s).Select(s => Steps(s, first, step, values.Length)))
        {
            quiet.AsSpan(from, to - from).Fill(float.NaN);
        }

        var adjustment = new EventAdjustment(quiet, SeasonalBaseline.Of(quiet, day, first.UtcTicks / step.Ticks));
        for (var e = 0; e < events.Count; e++)
        {
            adjustment.observed.Add([.. spans[e].Select(s => adjustment.Observe(values, Steps(s, first, step, values.Length), day))]);
            if (FactorLearning.InForce(events[e].Factor, adjustment.observed[e], adjustment.Noise(spans[e], first, step, day)) is { } factor)
            {
                adjustment.learnt.Add((events[e], factor));
            }
        }

        adjustment.Fill(values, first, step, day, spans);
        return adjustment;
    }

    /// <summary>What the load of a step is multiplied by: the product over the events that touch it, each for the share that it covers.</summary>
    public double FactorOf(DateTimeOffset start, TimeSpan step)
    {
        var events = learnt.ConvertAll(known => new FleetEvent(known.Event, null, known.Factor));
        return EventColumns.Announced(events, start, start + step).Aggregate(1.0, (factor, one) => factor * one.FactorOf(start, step));
    }

    /// <summary>The steps of a history that a span touches.</summary>
    public static (int From, int To) Steps(EventSpan span, DateTimeOffset first, TimeSpan step, int count)
    {
        var from = (int)Math.Clamp(Math.Floor((span.From - first) / step), 0, count);
        var to = (int)Math.Clamp(Math.Ceiling((span.To - first) / step), from, count);
        return (from, to);
    }

    // How far the load of ordinary days is from what is usual at the time of the event, in logarithms: what an occurrence is measured with.
    private double Noise(List<EventSpan> spans, DateTimeOffset first, TimeSpan step, int day)
    {
        double squares = 0;
        var count = 0;
        foreach (var (from, to) in spans.Select(s => Steps(s, first, step, Quiet.Length)))
        {
            for (var back = 1; back <= OrdinaryDays && from - (back * day) >= 0; back++)
            {
                var ratio = Observe(Quiet, (from - (back * day), to - (back * day)), day);
                squares += ratio > 0 ? Math.Log(ratio) * Math.Log(ratio) : 0;
                count += ratio > 0 ? 1 : 0;
            }
        }

        return count == 0 ? 0 : Math.Sqrt(squares / count);
    }

    // The load over what it would have been; 0 if that is unknown.
    private double Observe(float[] values, (int From, int To) steps, int day)
    {
        var (actual, usual) = Sums(values, steps.From, steps.To);
        return usual > 0 ? actual / usual / LevelAround(steps.From, steps.To, Math.Max(2, day / 6)) : 0;
    }

    // A deviation on both sides has lasted between them. One side alone is partly noise, so half of it counts.
    private double LevelAround(int from, int to, int near)
    {
        var (before, after) = (Sums(Quiet, from - near, from), Sums(Quiet, to, to + near));
        var ratio = (before.Actual + after.Actual) / (before.Usual + after.Usual);
        return ratio > 0 ? Math.Pow(Math.Clamp(ratio, 0.1, 10), before.Usual > 0 && after.Usual > 0 ? 1 : 0.5) : 1;
    }

    private (double Actual, double Usual) Sums(float[] values, int from, int to)
    {
        double actual = 0, usual = 0;
        for (var i = Math.Max(0, from); i < Math.Min(values.Length, to); i++)
        {
            if (!float.IsNaN(values[i]) && baseline[i] > 0)
            {
                (actual, usual) = (actual + values[i], usual + baseline[i]);
            }
        }

        return (actual, usual);
    }

    // What was taken out comes back divided by the factor in force, where there is one.
    private void Fill(float[] values, DateTimeOffset first, TimeSpan step, int day, List<List<EventSpan>> spans)
    {
        foreach (var (from, to) in spans.SelectMany(s => s).Select(s => Steps(s, first, step, values.Length)))
        {
            var observed = Observe(values, (from, to), day);
            for (var i = from; i < to; i++)
            {
                var factor = observed > 0 ? observed : FactorOf(first + (step * i), step);
                Quiet[i] = observed > 0 || factor != 1 ? (float)(values[i] / factor) : float.NaN;
            }
        }
    }
}
