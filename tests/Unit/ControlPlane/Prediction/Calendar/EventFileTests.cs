using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.Unit.ControlPlane.Prediction.Calendar;

public sealed class EventFileTests
{
    private const string Start = "DTSTART;TZID=Europe/Berlin:20260302T140000|DURATION:PT1H|";

    private static readonly DateTimeOffset Now = new(2026, 3, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("name,series,rule,minutes,factor,zone\n\"Sale, spring\", all, once 2026-03-02 13:00, 60, 1.5\n\n")]
    [InlineData("Events\rFactor\tMinutes\tRule\tScope\tName\r1,5\t60\tOnce 2026-03-02T13:00:00\t*\tSale, spring\r\t\t\r")]
    [InlineData("""
        BEGIN:VCALENDAR
        BEGIN:VEVENT
        SUMMARY:Sale\, sp
         ring
        DTSTART:20260302T130000Z
        DTEND:20260302T140000Z
        DESCRIPTION:Mailing\nFactor: 1.5
        BEGIN:VALARM
        DESCRIPTION:factor: 9
        END:VALARM
        END:VEVENT
        END:VCALENDAR
        """)]
    public void An_ordinary_file_gives_the_event_of_a_clean_one(string text) =>
        Assert.Equal(
            new EventInput("Sale, spring", "once 2026-03-02 13:00", 60, "UTC", "all", 1.5), Assert.Single(Read(text).Events).Input);

    [Theory]
    [InlineData(Start + "RRULE:FREQ=WEEKLY;BYDAY=MO", "weekly monday 14:00")]
    [InlineData("DTSTART;TZID=Europe/Berlin:20261224T140000|DURATION:PT1H", "once 2026-12-24 14:00")]
    [InlineData(Start + "RRULE:FREQ=MONTHLY;BYMONTHDAY=-1", "monthly last 14:00")]
    [InlineData("DTSTART;TZID=W. Europe Standard Time:20200101T090000|DURATION:PT1H|RRULE:FREQ=DAILY", "daily 09:00")]
    [InlineData(Start + "RRULE:FREQ=WEEKLY;INTERVAL=4;COUNT=2", "once 2026-03-02 14:00, once 2026-03-30 14:00")]
    [InlineData(Start + "RRULE:FREQ=DAILY;COUNT=2|EXDATE;TZID=Europe/Berlin:20260302T140000", "once 2026-03-03 14:00")]
    [InlineData("DTSTART;TZID=Europe/Berlin:20260528T140000|DURATION:PT1H|RRULE:FREQ=DAILY",
        "once 2026-05-28 14:00, once 2026-05-29 14:00")]
    [InlineData(
        Start + "RRULE:FREQ=DAILY;COUNT=2|END:VEVENT|BEGIN:VEVENT|UID:1|RECURRENCE-ID:20260303T130000Z|"
        + "DTSTART;TZID=Europe/Berlin:20260303T180000|DURATION:PT1H",
        "once 2026-03-02 14:00, once 2026-03-03 18:00")]
    public void A_recurrence_becomes_a_rule_or_single_events(string properties, string rules)
    {
        var events = Read(Calendar(properties)).Events;

        Assert.Equal(rules, string.Join(", ", events.Select(e => e.Input.Rule)));
        Assert.All(events, e => Assert.Equal(("Europe/Berlin", 60.0), (e.Input.Zone, e.Input.Minutes)));
    }

    [Fact]
    public void An_all_day_event_lasts_its_day_and_takes_its_own_properties() => Assert.Equal(
        new EventInput("Untitled event", "once 2026-03-05 00:00", 1440, "UTC", "segments 3", 2),
        Assert.Single(Read(Calendar("DTSTART;VALUE=DATE:20260305 |X-SHARDCONSOLE-FACTOR:2|X-SHARDCONSOLE-SCOPE:segments 3")).Events).Input);

    [Theory]
    [InlineData(Start + "RRULE:FREQ=SECONDLY", "line 2: the event recurs by the second")]
    [InlineData(Start + "RRULE:FREQ=HOURLY;COUNT=2000000000", "line 2: the file's COUNTs")]
    [InlineData(Start + "RRULE:FREQ=DAILY;BYMONTH=2;BYMONTHDAY=30", "line 2: the event's recurrence rule matches no date")]
    [InlineData(Start + "RRULE:FREQ=SOMETIMES", "line 2: the event is not valid iCalendar")]
    [InlineData("DTSTART;TZID=Moon/Crater:20260302T140000|DURATION:PT1H", "Moon/Crater")]
    [InlineData("DTSTART:10000101T000000Z|DURATION:PT1H|RRULE:FREQ=HOURLY", "too far in the past")]
    [InlineData(Start + "STATUS:CANCELLED", "no future event")]
    [InlineData("DTSTART:20260302T140000Z|DURATION:P3D|RRULE:FREQ=WEEKLY", "at most 2 days")]
    [InlineData("DTSTART:20260302T140000Z|DURATION:P22D", "at most 21 days")]
    public void A_calendar_that_cannot_be_used_is_refused_with_the_cause(string properties, string cause) =>
        Assert.Contains(cause, Assert.Throws<InputException>(() => Read(Calendar(properties))).Message, StringComparison.Ordinal);

    [Fact]
    public void A_break_is_one_entry_even_if_it_is_over()
    {
        var read = Read(Calendar($"DTSTART;VALUE=DATE:{Now.AddDays(-12):yyyyMMdd}|DURATION:P9D"));

        Assert.Equal(
            new EventInput("Untitled event", $"once {Now.AddDays(-12):yyyy-MM-dd} 00:00", 9 * 1440, "UTC", "all", null),
            Assert.Single(read.Events).Input);
        Assert.Empty(read.Warnings);
    }

    [Theory]
    [InlineData("name,series,rule,minutes,factor\nK\u00f6ln,*,daily 09:00,1,2\n", 2)]
    [InlineData("BEGIN:VCALENDAR\nBEGIN:VEVENT\nUID:1\nSUMMARY:K\u00f6ln\nEND:VEVENT\n", 4)]
    public void Text_that_is_not_utf8_is_refused_with_its_line(string text, int line) => Assert.Equal(
        $"line {line}: the text is not UTF-8; save the file as UTF-8.",
        Assert.Throws<InputException>(() => EventImport.Read(Encoding.Latin1.GetBytes(text), "UTC", null, [], Now, default)).Message);

    [Fact]
    public void The_number_of_events_is_limited()
    {
        var text = "name,series,rule,minutes,factor\n" + string.Concat(Enumerable.Repeat("x,*,daily 09:00,1,2\n", EventFile.MaxEvents + 1));

        Assert.StartsWith(
            "line 10002: there are more than", Assert.Throws<InputException>(() => Read(text)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_size_of_a_file_is_limited() => Assert.Contains(
        "16 MiB",
        Assert.Throws<InputException>(() => EventImport.Read(new byte[EventFile.MaxBytes + 1], "UTC", null, [], Now, default)).Message,
        StringComparison.Ordinal);

    private static string Calendar(string properties) =>
        $"BEGIN:VCALENDAR|BEGIN:VEVENT|UID:1|{properties}|END:VEVENT|END:VCALENDAR|".Replace("|", "\r\n", StringComparison.Ordinal);

    private static EventImport Read(string text) =>
        EventImport.Read(Encoding.UTF8.GetBytes(text), "UTC", null, [], Now, CancellationToken.None);
}
