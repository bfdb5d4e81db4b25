using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Turns the rows of one series, in any order and with gaps, into regular steps.</summary>
internal sealed class SeriesBuilder(int horizon, TimeZoneInfo zone, InputWarnings warnings)
{
    /// <summary>A series with more missing steps than this for each row is refused.</summary>
    private const int MaxGapsPerRow = 1000;

    /// <summary>Any step will do for a single value.</summary>
    private const int SingleStepSeconds = 300;

    private TimeSpan step;

    /// <summary>Null, with a warning, if the series has no value.</summary>
    /// <param name="points">In the order of the file. They are reordered.</param>
    public ReadSeries? Build(string name, List<SeriesPoint> points)
    {
        Order(name, points);
        var positions = new long[1];
        if (points.Count > 1 && points.Exists(IsLoad))
        {
            (step, positions) = SeriesStep.Find(name, points, zone, warnings);
        }

        var state = new SeriesState(Cadence.Of(positions.Length > 1 ? (int)step.TotalSeconds : SingleStepSeconds, horizon));
        var first = positions.Length - 1;
        while (first > 0 && positions[first] - positions[first - 1] <= state.Cadence.Kept)
        {
            first--;
        }

        if (first > 0)
        {
            warnings.Add(
                points[first].Line, $"series '{RawText.Excerpt(name)}' resumes after a gap longer than the history that is used; "
                + "its earlier rows are ignored");
        }

        if (positions[^1] - positions[first] > (long)MaxGapsPerRow * (positions.Length - first))
        {
            throw new InputException(
                points[^1].Line, $"series '{RawText.Excerpt(name)}' has a value in fewer than 1 of {MaxGapsPerRow} steps of {step}");
        }

        for (var i = first; i < positions.Length; i++)
        {
            for (var position = i == first ? positions[i] : positions[i - 1] + 1; position < positions[i]; position++)
            {
                SeriesIntake.Push(state, float.NaN);
            }

            if (i > first && positions[i] - positions[i - 1] > 1)
            {
                warnings.Add(points[i].Line, "rows are missing before this time; they count as gaps");
            }

            SeriesIntake.Push(state, points[i].Value);
        }

        if (state.Length == 0)
        {
            warnings.Add(points[0].Line, $"series '{RawText.Excerpt(name)}' has no value of 0 or more, and is not forecast");
            return null;
        }

        return new ReadSeries(name, state, points[^1].At, step);
    }

    private static bool IsLoad(SeriesPoint point) => float.IsFinite(point.Value) && point.Value >= 0;

    private void Order(string name, List<SeriesPoint> points)
    {
        if (points[0].Ticks > points[^1].Ticks)
        {
            points.Reverse();
        }

        // When clocks go back, the second row with a local time is the later one.
        var repeated = new HashSet<long>();
        var isSorted = true;
        for (var i = 0; i < points.Count; i++)
        {
            if (points[i] is { RepeatMinutes: > 0 } point && !repeated.Add(point.Ticks))
            {
                points[i] = point with { Ticks = point.Ticks + (point.RepeatMinutes * TimeSpan.TicksPerMinute) };
            }

            isSorted &= i == 0 || points[i - 1].Ticks < points[i].Ticks;
        }

        if (!isSorted)
        {
            points.Sort((a, b) => (a.Ticks, a.Line).CompareTo((b.Ticks, b.Line)));
            RemoveDuplicates(name, points);
        }
    }

    private void RemoveDuplicates(string name, List<SeriesPoint> points)
    {
        var kept = 1;
        for (var i = 1; i < points.Count; i++)
        {
            var (before, point) = (points[kept - 1], points[i]);
            if (before.Ticks != point.Ticks)
            {
                points[kept++] = point;
            }
            else if (before.Value.Equals(point.Value))
            {
                warnings.Add(point.Line, "skipped a duplicate row");
            }
            else
            {
                throw new InputException(
                    point.Line, $"series '{RawText.Excerpt(name)}' already has another value at {point.At:u}, in line {before.Line}; "
                    + "set --zone if clocks went back, or --columns series=NAME if another column names the series");
            }
        }

        points.RemoveRange(kept, points.Count - kept);
    }
}
