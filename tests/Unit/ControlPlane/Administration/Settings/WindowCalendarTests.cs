using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Administration.Settings;

public sealed class WindowCalendarTests
{
    private static readonly WindowRule Nights = new("nights", WindowKind.Maintenance, true, [], new TimeOnly(22, 0), new TimeOnly(6, 0), "Europe/Berlin");

    [Fact]
    public void A_window_over_midnight_is_open_on_both_days_of_its_zone()
    {
        Assert.NotNull(WindowCalendar.Open(Nights, At("2026-01-10T21:00:00Z")));
        Assert.NotNull(WindowCalendar.Open(Nights, At("2026-01-11T04:59:00Z")));
        Assert.Null(WindowCalendar.Open(Nights, At("2026-01-11T05:00:00Z")));
        Assert.Null(WindowCalendar.Open(Nights, At("2026-01-10T20:59:00Z")));
    }

    [Fact]
    public void The_day_of_a_window_is_the_day_on_which_it_begins()
    {
        var sunday = Nights with { Days = [DayOfWeek.Sunday] };

        Assert.NotNull(WindowCalendar.Open(sunday, At("2026-01-12T03:00:00Z"))); // Monday morning, of Sunday's night
        Assert.Null(WindowCalendar.Open(sunday, At("2026-01-11T03:00:00Z"))); // Sunday morning, of Saturday's night
    }

    [Fact]
    public void When_the_clock_changes_a_window_keeps_its_wall_clock()
    {
        var gap = Nights with { From = new TimeOnly(2, 30), To = new TimeOnly(4, 0) };

        Assert.Equal(At("2026-03-29T01:00:00Z"), WindowCalendar.Occurrences(gap, At("2026-03-29T00:00:00Z")).First().Start); // 02:30 does not exist: 03:00 summer time
        Assert.Equal(At("2026-10-25T00:30:00Z"), WindowCalendar.Occurrences(gap, At("2026-10-24T12:00:00Z")).First().Start); // 02:30 comes twice: the first
        Assert.Equal(At("2026-10-25T03:00:00Z"), WindowCalendar.Occurrences(gap, At("2026-10-24T12:00:00Z")).First().End);
    }

    [Fact]
    public void A_freeze_ends_at_the_last_coming_of_its_end()
    {
        var nights = Nights with { From = new TimeOnly(0, 0), To = new TimeOnly(2, 30) };

        Assert.Equal(At("2026-10-25T00:30:00Z"), WindowCalendar.Occurrences(nights, At("2026-10-24T23:00:00Z")).First().End);
        Assert.Equal(At("2026-10-25T01:30:00Z"), WindowCalendar.Occurrences(nights with { Kind = WindowKind.Freeze }, At("2026-10-24T23:00:00Z")).First().End);
    }

    [Fact]
    public void A_window_that_the_change_to_summer_time_skips_comes_right_after_it()
    {
        var skipped = Nights with { From = new TimeOnly(2, 0), To = new TimeOnly(3, 0) };

        var span = WindowCalendar.Occurrences(skipped, At("2026-03-28T12:00:00Z")).First();

        Assert.Equal((At("2026-03-29T01:00:00Z"), At("2026-03-29T02:00:00Z")), (span.Start, span.End));
        Assert.NotNull(WindowCalendar.Open(skipped, At("2026-03-29T01:30:00Z")));
    }

    [Fact]
    public void Freezes_ahead_are_told_with_the_one_that_is_open()
    {
        var freeze = Nights with { Kind = WindowKind.Freeze };

        Assert.Equal(
            [new FrozenTime(At("2026-01-10T21:00:00Z"), At("2026-01-11T05:00:00Z")), new FrozenTime(At("2026-01-11T21:00:00Z"), At("2026-01-12T05:00:00Z"))],
            WindowCalendar.Frozen([freeze, Nights, freeze with { Enabled = false }], At("2026-01-10T22:00:00Z"), At("2026-01-11T22:00:00Z")));
    }

    [Fact]
    public void The_next_window_leaves_out_what_is_frozen()
    {
        var freeze = new WindowRule("sale", WindowKind.Freeze, true, [], new TimeOnly(0, 0), new TimeOnly(0, 0), "UTC", new DateOnly(2026, 1, 10), new DateOnly(2026, 1, 11));

        var next = WindowCalendar.Next([Nights, freeze], At("2026-01-10T12:00:00Z"));

        Assert.Equal(At("2026-01-12T00:00:00Z"), next!.Value.Start); // the night of the 11th, from the end of the freeze on
        Assert.Equal(At("2026-01-10T12:00:00Z").AddHours(9), WindowCalendar.Next([Nights], At("2026-01-10T12:00:00Z"))!.Value.Start);
        Assert.Null(WindowCalendar.Next([freeze], At("2026-01-10T12:00:00Z")));
    }

    private static DateTimeOffset At(string text) => DateTimeOffset.Parse(text, System.Globalization.CultureInfo.InvariantCulture);
}
