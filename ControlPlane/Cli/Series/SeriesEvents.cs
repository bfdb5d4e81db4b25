using System.IO.Enumeration;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.ControlPlane.Cli.Series;

/// <summary>Matches the events of a file with series, whose names they give with * and ?.</summary>
internal sealed class SeriesEvents(EventFile file, InputWarnings warnings)
{
    /// <summary>By line: an event's pattern until a series matches it, then null.</summary>
    private readonly SortedDictionary<long, string?> unmatched = [];

    private (DateTimeOffset From, DateTimeOffset To) span = (DateTimeOffset.MaxValue, DateTimeOffset.MinValue);
    private IReadOnlyList<FileEvent> events = [];

    /// <summary>The events of each series, during its history and its forecast.</summary>
    public IReadOnlyList<CalendarEvent>[] Of(ReadSeries[] batch, int horizon)
    {
        var from = batch.Min(series => series.Last - (series.Step * series.State.Length));
        var to = batch.Max(series => series.Last + (series.Step * (horizon + 1)));
        if (from < span.From || to > span.To)
        {
            span = (from < span.From ? from : span.From, to > span.To ? to : span.To);
            events = file.Between(span.From, span.To);
        }

        foreach (var entry in events)
        {
            if (unmatched.TryAdd(entry.Line, entry.Target) && entry.Event is { Factor: null, IsMark: false, Rule.Repeat: EventRepeat.Once })
            {
                warnings.Add(entry.Line, EventFile.NoFactor);
            }
        }

        return Array.ConvertAll(batch, series => Match(series.Name));
    }

    /// <summary>Warns of the events that have matched no series.</summary>
    public void Finish()
    {
        foreach (var (line, pattern) in unmatched.Where(entry => entry.Value is not null))
        {
            warnings.Add(line, $"no series matches '{RawText.Excerpt(pattern!)}' (case matters), so the event is ignored");
        }
    }

    private IReadOnlyList<CalendarEvent> Match(string name)
    {
        var found = events.Where(e => e.Target.Length == 0 || FileSystemName.MatchesSimpleExpression(e.Target, name, ignoreCase: false));
        var known = new List<CalendarEvent>();
        foreach (var entry in found)
        {
            unmatched[entry.Line] = null;
            known.Add(entry.Event);
        }

        return known;
    }
}
