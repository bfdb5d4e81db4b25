using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>What a changed calendar asks to be learnt anew: as little as makes a difference.</summary>
public sealed class LearntEventsTests
{
    private const int Segments = 1000;
    private static readonly DateTimeOffset End = new(2026, 3, 15, 12, 0, 0, TimeSpan.Zero);
    private static readonly DateTimeOffset From = End.AddDays(-14);

    [Theory]
    [InlineData("daily 10:00", 4.0, 3)]
    [InlineData("daily 10:00", 1.1, 0)]
    [InlineData("daily 10:00", null, 0)]
    [InlineData("once 2026-03-20 10:00", 4.0, 0)]
    [InlineData("weekly friday 10:00", 0.5, 3)]
    public void Only_segments_in_whose_history_a_new_event_did_something_are_learnt_anew(string rule, double? factor, int stale)
    {
        var learnt = new LearntEvents(Segments, []);
        var calendar = new[] { Event(1, rule, factor, 5, 6, 900) };

        Assert.Equal(stale == 0 ? [] : [5, 6, 900], learnt.Follow(calendar, From, End));
        Assert.Equal(stale == 0, learnt.InForce().Count == 1);
        learnt.Replace([5, 6, 900], calendar);
        Assert.Empty(learnt.Follow(calendar, From, End));
        Assert.Equal([5, 6, 900], Assert.Single(learnt.InForce()).Segments!.Select(s => (int)s.Value));
    }

    [Fact]
    public void Small_corrections_of_a_factor_leave_the_one_that_was_taken_out_until_they_add_up()
    {
        var learnt = new LearntEvents(Segments, [Event(1, "daily 10:00", 4, 5)]);

        Assert.Empty(learnt.Follow([Event(1, "daily 10:00", 4.4, 5)], From, End));
        Assert.Equal(4, Assert.Single(learnt.InForce()).Factor);
        Assert.Equal([5], learnt.Follow([Event(1, "daily 10:00", 4.9, 5)], From, End));
    }

    [Fact]
    public void An_event_that_changes_its_segments_touches_those_that_it_leaves_and_those_that_it_joins()
    {
        var learnt = new LearntEvents(Segments, [Event(1, "daily 10:00", 4, 5, 6), Event(2, "daily 12:00", 4, 8)]);

        Assert.Equal([5, 7], learnt.Follow([Event(1, "daily 10:00", 4, 6, 7), Event(2, "daily 12:00", 4, 8)], From, End));
    }

    [Fact]
    public void What_recurs_is_learnt_again_when_it_is_removed_and_what_came_once_stays_out()
    {
        var learnt = new LearntEvents(Segments, [Event(1, "daily 10:00", 4, 5), Event(2, "once 2026-03-10 10:00", 4, 8)]);

        Assert.Equal([5], learnt.Follow([], From, End));
    }

    [Fact]
    public void It_is_read_back_as_it_was_written()
    {
        var learnt = new LearntEvents(Segments, [Event(1, "daily 10:00", 4, 5), Event(2, "once 2026-03-20 10:00", null)]);
        learnt.Replace([7, 8], [Event(3, "monthly last 10:00", 2, 7)]);
        using var memory = new MemoryStream();
        learnt.Write(new BinaryWriter(memory));
        memory.Position = 0;

        var again = LearntEvents.Read(new BinaryReader(memory));

        Assert.Equal(learnt.InForce().Select(Words), again.InForce().Select(Words));
        memory.Position = 0;
        memory.WriteByte(0xff);
        memory.Position = 0;
        Assert.Throws<InvalidDataException>(() => LearntEvents.Read(new BinaryReader(memory)));
    }

    private static string Words(FleetEvent e) => $"{e.Id} {e.Event} {e.Factor} {string.Join(',', e.Segments ?? [])}";

    private static FleetEvent Event(long id, string rule, double? factor, params int[] segments)
    {
        Assert.True(EventRule.TryParse(rule, out var parsed));
        return new FleetEvent(new CalendarEvent("e", parsed, TimeSpan.FromHours(1), TimeZoneInfo.Utc, null), segments.Length == 0 ? null : [.. segments.Select(s => new SegmentId((ushort)s))], factor) { Id = id };
    }
}
