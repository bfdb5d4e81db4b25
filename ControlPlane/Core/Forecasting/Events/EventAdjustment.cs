namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// Takes the effect of events out of a series' history, so that what is learnt from it is the quiet load, and puts it into its forecast. What an occurrence did to the
/// load is measured against <see cref="QuietLevel"/>, and the next one is expected by the factor that all past ones make together.
/// </summary>
internal sealed class EventAdjustment
{
    /// <summary>Days before an occurrence that tell how restless its time of day is.</summary>
    private const int OrdinaryDays = 3;

    private readonly List<(CalendarEvent Event, double Factor)> learnt = [];

    private readonly List<IReadOnlyList<double>> observed = [];

    private EventAdjustment(float[] quiet) => Quiet = quiet;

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

        var adjustment = new EventAdjustment(quiet);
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
        double factor = 1;
        foreach (var (known, times) in learnt)
        {
            foreach (var span in known.Occurrences(start, start + step))
            {
                factor *= 1 + ((times - 1) * span.ShareOf(start, step));
            }
        }

        return factor;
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

    // Sum of what came over the sum of what would have come; 0 unknown.
    private double Observe(float[] values, (int From, int To) steps, int day)
    {
        double actual = 0, usual = 0;
        var moved = QuietLevel.Moved(Quiet, steps.From, steps.To, day);
        for (var i = steps.From; i < steps.To; i++)
        {
            var level = moved * QuietLevel.Usual(Quiet, i, day);
            if (!float.IsNaN(values[i]) && level > 0)
            {
                actual += values[i];
                usual += level;
            }
        }

        return usual > 0 ? actual / usual : 0;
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
