namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>An entry of the operator's calendar.</summary>
/// <param name="Name">For people.</param>
/// <param name="Rule">When it begins.</param>
/// <param name="Length">How long it lasts, above 0, at most <see cref="MaxLengthOf"/>.</param>
/// <param name="Zone">The zone that the rule's times are meant in.</param>
/// <param name="Factor">What the load is multiplied by, as announced, above 0; null: learn it from what past occurrences did.</param>
internal sealed record CalendarEvent(string Name, EventRule Rule, TimeSpan Length, TimeZoneInfo Zone, double? Factor)
{
    /// <summary>The longest that a recurring event may last. A single one that lasts longer is a break.</summary>
    public static readonly TimeSpan MaxLength = TimeSpan.FromDays(2);

    /// <summary>The longest break. It leaves a week of the 28 days that are learnt from.</summary>
    public static readonly TimeSpan MaxBreak = TimeSpan.FromDays(21);

    /// <summary>The same for a rule: what comes daily is over when it comes again, or its factor would count twice.</summary>
    public static TimeSpan MaxLengthOf(EventRule rule) => rule.Repeat switch
    {
        EventRepeat.Once => MaxBreak,
        EventRepeat.Daily => TimeSpan.FromDays(1),
        _ => MaxLength,
    };

    /// <summary>The largest factor that may be announced or is learnt; 1 divided by it is the smallest.</summary>
    public const double MaxFactor = 1000;

    /// <summary>Occurrences that were over by then are none: the rule spoke of what was to come. By default all are.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>Whether its time is a gap in what is learnt. No factor could restore the daily shape of a holiday week.</summary>
    public bool IsBreak => Rule.Mark == HistoryMark.Ignore || (Rule.Mark == HistoryMark.None && Length > MaxLength);

    /// <summary>Whether it sets history aside or keeps it. Such an entry has no factor to learn.</summary>
    public bool IsMark => IsBreak || Rule.Mark == HistoryMark.Keep;

    /// <summary>Occurrences that touch [from, to), ascending.</summary>
    public IEnumerable<EventSpan> Occurrences(DateTimeOffset from, DateTimeOffset to) =>
        Rule.Beginnings(from - Length, to, Zone).Select(at => new EventSpan(at, at + Length)).Where(span => span.To > from && span.To > Since);
}

/// <summary>When something happens: from, inclusive, to, exclusive.</summary>
internal readonly record struct EventSpan(DateTimeOffset From, DateTimeOffset To)
{
    /// <summary>The share of a step that lies within, 0..1.</summary>
    public double ShareOf(DateTimeOffset start, TimeSpan step)
    {
        var from = start > From ? start : From;
        var to = start + step < To ? start + step : To;
        return to <= from ? 0 : (to - from) / step;
    }
}
