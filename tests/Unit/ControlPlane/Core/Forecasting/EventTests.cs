using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class EventTests
{
    private const int Day = Histories.Day;

    private static readonly DateTimeOffset Start = new(2026, 3, 2, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Step = TimeSpan.FromMinutes(5);

    [Theory]
    [InlineData("once 2026-03-04 18:00", "2026-03-04T18:00")]
    [InlineData("daily 09:30", "2026-03-02T09:30 2026-03-03T09:30 2026-03-04T09:30 2026-03-05T09:30 2026-03-06T09:30 2026-03-07T09:30 2026-03-08T09:30")]
    [InlineData("weekly fri 18:00", "2026-03-06T18:00")]
    [InlineData("weekly Friday 18:00", "2026-03-06T18:00")]
    [InlineData("monthly 5 00:00", "2026-03-05T00:00")]
    [InlineData("monthly 1 00:00", "")]
    public void A_rule_names_its_moments_in_a_week(string text, string expected)
    {
        Assert.True(EventRule.TryParse(text, out var rule));
        Assert.Equal(
            expected.Split(' ', StringSplitOptions.RemoveEmptyEntries),
            rule.Beginnings(Start, Start.AddDays(7), TimeZoneInfo.Utc).Select(at => at.ToString("yyyy-MM-ddTHH:mm", System.Globalization.CultureInfo.InvariantCulture)));
        Assert.True(EventRule.TryParse(rule.ToString(), out var again));
        Assert.Equal(rule, again);
    }

    [Theory]
    [InlineData("")]
    [InlineData("hourly 09:00")]
    [InlineData("daily 25:00")]
    [InlineData("weekly fr 18:00")]
    [InlineData("monthly 0 18:00")]
    [InlineData("monthly 32 18:00")]
    [InlineData("once 2026-02-30 18:00")]
    public void What_is_no_rule_is_refused(string text) => Assert.False(EventRule.TryParse(text, out _));

    [Fact]
    public void The_last_of_every_month_is_its_last()
    {
        Assert.True(EventRule.TryParse("monthly last 12:00", out var rule));
        var from = new DateTimeOffset(2028, 1, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.Equal([31, 29, 31, 30], rule.Beginnings(from, from.AddMonths(4), TimeZoneInfo.Utc).Select(at => at.Day));
    }

    [Fact]
    public void A_month_without_the_day_is_skipped()
    {
        Assert.True(EventRule.TryParse("monthly 31 12:00", out var rule));
        var from = new DateTimeOffset(2026, 10, 1, 0, 0, 0, TimeSpan.Zero);

        Assert.Equal("monthly 31 12:00", rule.ToString());
        Assert.Equal([(10, 31), (12, 31), (1, 31)], rule.Beginnings(from, from.AddMonths(5), TimeZoneInfo.Utc).Select(at => (at.Month, at.Day)));
    }

    [Fact]
    public void Local_time_follows_the_changes_of_clocks()
    {
        var berlin = TestZone.Of("Europe/Berlin");
        Assert.True(EventRule.TryParse("daily 02:30", out var rule));

        // Spring 2026: 02:30 of March 29 does not exist; it is taken as it would have been without the change.
        var spring = new DateTimeOffset(2026, 3, 28, 0, 0, 0, TimeSpan.Zero);
        Assert.Equal([(28, 1.5), (29, 1.5), (30, 0.5)], rule.Beginnings(spring, spring.AddDays(3), berlin).Select(at => (at.Day, at.TimeOfDay.TotalHours)));

        // Autumn 2026: 02:30 of October 25 comes twice; the first counts.
        var autumn = new DateTimeOffset(2026, 10, 25, 0, 0, 0, TimeSpan.Zero);
        Assert.Equal([(25, 0.5), (26, 1.5)], rule.Beginnings(autumn, autumn.AddDays(2), berlin).Select(at => (at.Day, at.TimeOfDay.TotalHours)));
    }

    [Fact]
    public void A_factor_is_what_was_announced_until_occurrences_say_otherwise()
    {
        Assert.Null(FactorLearning.InForce(null, []));
        Assert.Equal(3, FactorLearning.InForce(3, [])!.Value, 9);
        Assert.Equal(2, FactorLearning.InForce(null, [2, 2])!.Value, 9);
        Assert.InRange(FactorLearning.InForce(3, [2])!.Value, 2.1, 2.5);
        Assert.InRange(FactorLearning.InForce(3, [2, 2, 2, 2])!.Value, 2, 2.1);
        Assert.Equal(2, FactorLearning.InForce(null, [0, 2, double.NaN])!.Value, 9);

        // Where the load of ordinary days doubles and halves as well, an occurrence says little.
        Assert.InRange(FactorLearning.InForce(3, [20, 20], noise: 0.7)!.Value, 3, 4.5);
        Assert.InRange(FactorLearning.InForce(null, [8], noise: 1.1)!.Value, 2.5, 3);
    }

    [Fact]
    public void What_events_did_is_taken_out_and_their_factor_learnt()
    {
        var values = Histories.Of(12 * Day, t => Histories.Daily(t) * Burst(t), noise: 0.1);

        var adjustment = EventAdjustment.Of(values, Start, Step, Day, [Daily(9, null)]);

        Assert.InRange(adjustment.Factors.Single().Factor, 3.6, 4.4);
        Assert.Equal(adjustment.Factors[0].Factor, adjustment.FactorOf(Start.AddDays(12).AddHours(9.5), Step), 9);
        Assert.Equal(1, adjustment.FactorOf(Start.AddDays(12).AddHours(11), Step));
        var quiet = Enumerable.Range(8 * Day, 4 * Day).Where(t => Burst(t) > 1).Average(t => adjustment.Quiet[t] / Histories.Daily(t));
        Assert.InRange(quiet, 0.85, 1.15);
    }

    [Fact]
    public void What_an_event_did_is_measured_against_the_hours_on_both_sides_of_it()
    {
        // Wednesdays are twice as busy as other days, and four times that at nine.
        var values = Histories.Of(24 * Day, t => Histories.Daily(t) * (t / Day % 7 == 2 ? 2 * Burst(t) : 1), noise: 0.1);
        var nine = new EventRule(EventRepeat.Weekly, default, DayOfWeek.Wednesday, 1, new TimeOnly(9, 0));

        var adjustment = EventAdjustment.Of(values, Start, Step, Day, [new CalendarEvent("nine", nine, TimeSpan.FromHours(1), TimeZoneInfo.Utc, null)]);

        Assert.InRange(adjustment.Factors.Single().Factor, 3.6, 4.4);
    }

    [Fact]
    public void The_first_occurrence_of_an_event_to_be_learnt_is_a_gap()
    {
        var values = Histories.Of(Day, t => 100 * Burst(t));

        var adjustment = EventAdjustment.Of(values, Start, Step, Day, [Daily(9, null)]);

        Assert.Empty(adjustment.Factors);
        Assert.Equal(12, adjustment.Quiet.Count(float.IsNaN));
    }

    [Fact]
    public void A_recurring_spike_is_proposed_after_its_third_occurrence()
    {
        // Every day at nine from the twelfth on.
        float[] Until(int day) => Histories.Of(day * Day, t => Histories.Daily(t) * (t >= 12 * Day ? Burst(t) : 1), noise: 0.1);

        Assert.Empty(Proposals(Until(14)));
        var proposal = Assert.Single(Proposals(Until(15)));
        Assert.Equal((EventRepeat.Daily, new TimeOnly(9, 0), 3, 3), (proposal.Rule.Repeat, proposal.Rule.Time, proposal.Seen, proposal.Due));
        Assert.InRange(proposal.Length.TotalMinutes, 50, 70);
        Assert.InRange(proposal.Factor, 3.4, 4.6);
    }

    [Fact]
    public void A_daily_rise_that_no_single_day_shows_is_proposed_after_its_third_occurrence()
    {
        // Noise of 50 %: twice the load for an hour is within what single half hours do.
        float[] Until(int day, double factor) => Histories.Of(day * Day, t => Histories.Daily(t) * (t >= 20 * Day && Burst(t) > 1 ? factor : 1), noise: 0.5, seed: 5);

        Assert.Empty(Proposals(Until(22, 2)));
        Assert.Empty(Proposals(Until(23, 1)));
        var proposal = Assert.Single(Proposals(Until(23, 2)));
        Assert.InRange((proposal.Rule.Time - new TimeOnly(8, 40)).TotalMinutes, 0, 40);
        Assert.Equal((EventRepeat.Daily, 3, 3), (proposal.Rule.Repeat, proposal.Seen, proposal.Due));
        Assert.InRange(proposal.Factor, 1.6, 2.5);
    }

    [Fact]
    public void A_weekly_rise_that_no_single_week_shows_is_proposed_after_its_third_occurrence()
    {
        // Thursdays from the eleventh day on, in noise of 50 %.
        float[] Until(int day) => Histories.Of(day * Day, t => Histories.Daily(t) * (t / Day is 10 or 17 or 24 && Burst(t) > 1 ? 2.2 : 1), noise: 0.5, seed: 5);

        Assert.Empty(Proposals(Until(18)));
        var proposal = Assert.Single(Proposals(Until(25)));
        Assert.Equal((EventRepeat.Weekly, DayOfWeek.Thursday, 3), (proposal.Rule.Repeat, proposal.Rule.Weekday, proposal.Seen));
        Assert.InRange((proposal.Rule.Time - new TimeOnly(8, 40)).TotalMinutes, 0, 40);
        Assert.InRange(proposal.Factor, 1.8, 2.6);
    }

    [Fact]
    public void A_weekly_rise_of_which_single_weeks_show_only_the_top_is_proposed_whole()
    {
        // From nine on twice the load for 80 minutes, and six times for 15 of them, in noise that hides what is less than three times.
        double Rise(int t) => t / Day is 10 or 17 or 24 ? (t % Day) switch { >= 113 and < 116 => 6, >= 108 and < 124 => 2, _ => 1 } : 1;
        var values = Histories.Of(25 * Day, t => Histories.Daily(t) * Rise(t), noise: 0.3);

        var proposal = Assert.Single(Proposals(values));
        Assert.Equal((EventRepeat.Weekly, DayOfWeek.Thursday, 3), (proposal.Rule.Repeat, proposal.Rule.Weekday, proposal.Seen));
        Assert.InRange((proposal.Rule.Time - new TimeOnly(8, 50)).TotalMinutes, 0, 20);
        Assert.InRange(proposal.Length.TotalMinutes, 70, 95);
    }

    [Fact]
    public void What_is_much_stronger_on_one_weekday_is_not_proposed_as_daily()
    {
        // Seven times on the last three Thursdays, and nearly twice on the two days before the last.
        double Rise(int t) => t % Day is < 108 or >= 120 ? 1 : t / Day is 10 or 17 or 24 ? 7 : t / Day is 22 or 23 ? 1.8 : 1;
        var values = Histories.Of(25 * Day, t => Histories.Daily(t) * Rise(t), noise: 0.1);

        var proposal = Assert.Single(Proposals(values));
        Assert.Equal((EventRepeat.Weekly, DayOfWeek.Thursday), (proposal.Rule.Repeat, proposal.Rule.Weekday));
    }

    [Fact]
    public void A_spike_in_load_that_comes_in_single_steps_is_proposed()
    {
        // Every quarter of an hour a job, and nothing between: no load at most steps of most days.
        var values = Histories.Of(20 * Day, t => t % 3 != t / Day % 3 ? 0 : 12 * (t >= 17 * Day && Burst(t) > 1 ? 3 : 1), noise: 0.1);

        var proposal = Assert.Single(Proposals(values));
        Assert.InRange((proposal.Rule.Time - new TimeOnly(8, 45)).TotalMinutes, 0, 30);
        Assert.InRange(proposal.Factor, 2.4, 3.6);
    }

    [Fact]
    public void Another_level_since_three_days_is_no_event()
    {
        var values = Histories.Of(20 * Day, t => Histories.Daily(t) * (t >= 17 * Day ? 2.5 : 1), noise: 0.3);

        Assert.Empty(Proposals(values));
    }

    [Fact]
    public void What_came_on_two_of_three_days_is_no_habit()
    {
        var values = Histories.Of(20 * Day, t => Histories.Daily(t) * (t / Day is 17 or 19 ? Burst(t) : 1), noise: 0.3);

        Assert.Empty(Proposals(values));
    }

    [Fact]
    public void A_weekly_spike_is_proposed_as_weekly()
    {
        var values = Histories.Of(25 * Day, t => Histories.Daily(t) * (t / Day % 7 == 2 ? Burst(t) : 1), noise: 0.1);

        var proposal = Assert.Single(Proposals(values));
        Assert.Equal("weekly wednesday 09:00", proposal.Rule.ToString());
    }

    [Theory]
    [InlineData("2026-06-01", 1, "monthly 1 02:00")]
    [InlineData("2026-05-31", EventRule.LastDay, "monthly last 02:00")]
    [InlineData("2026-05-14", 14, "monthly 14 02:00")]
    public void A_monthly_spike_is_proposed_after_its_third_occurrence(string third, int day, string expected)
    {
        var last = DateOnly.Parse(third, System.Globalization.CultureInfo.InvariantCulture);
        bool Falls(DateOnly date) => date.Day == (day == EventRule.LastDay ? DateTime.DaysInMonth(date.Year, date.Month) : day);
        float[] Until(DateOnly end, int days) => Histories.Of(days * 24, t => Histories.Daily(t * 12) * (Falls(end.AddDays((t / 24) - days + 1)) && t % 24 is 2 or 3 ? 3 : 1), noise: 0.2);

        var proposal = Assert.Single(MonthlyFinder.Find(Until(last, 64), last));
        Assert.Equal((expected, 3, 3), (proposal.Rule.ToString(), proposal.Seen, proposal.Due));
        Assert.InRange(proposal.Factor, 2.5, 3.5);

        // The day after, and while there are two of them.
        Assert.Empty(MonthlyFinder.Find(Until(last.AddDays(1), 64), last.AddDays(1)));
        Assert.Empty(MonthlyFinder.Find(Until(last, 50), last));
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public void Noise_alone_proposes_nothing()
    {
        var proposed = Enumerable.Range(1, 20).Count(seed => Proposals(Histories.Of(20 * Day, t => Histories.Daily(t), noise: 0.6, seed)).Count > 0);

        Assert.InRange(proposed, 0, 1);
    }

    [Theory]
    [InlineData("all", -1)]
    [InlineData("segments 3,7-9", 4)]
    [InlineData("keys {sale}:*", 1)]
    [InlineData("keys config", 1)]
    public void A_scope_names_segments(string text, int count)
    {
        var (scope, problem) = EventScope.Parse(text, 1024);

        Assert.Equal("", problem);
        Assert.Equal(count, scope!.Segments?.Count ?? -1);
    }

    [Fact]
    public void A_key_pattern_with_a_fixed_hash_tag_is_its_slots_segment() =>
        Assert.Equal([new SegmentId((ushort)(Slot.Of("{sale}"u8) / 16))], EventScope.Parse("keys {sale}:*", 1024).Scope!.Segments!);

    [Theory]
    [InlineData("keys user:*", "lie in every segment")]
    [InlineData("segments 1024", "use 0..1023")]
    [InlineData("segments 9-3", "use 0..1023")]
    [InlineData("some", "use 'all', 'segments 3,7-9'")]
    public void A_scope_that_names_none_says_what_to_do(string text, string expected)
    {
        var (scope, problem) = EventScope.Parse(text, 1024);

        Assert.Null(scope);
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }

    private static double Burst(int t) => t % Day is >= 108 and < 120 ? 4 : 1;

    private static CalendarEvent Daily(int hour, double? factor) =>
        new("burst", new EventRule(EventRepeat.Daily, default, default, 1, new TimeOnly(hour, 0)), TimeSpan.FromHours(1), TimeZoneInfo.Utc, factor);

    private static List<EventProposal> Proposals(float[] values) =>
        ProposalFinder.Find(values, Day, Start, Step, TimeZoneInfo.Utc);
}
