using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>Settings and events were stored on a host that had a time zone which this host lacks. The clock is at 12:00 UTC.</summary>
public sealed class MissingTimeZoneTests
{
    private const string Zone = "Asia/Atlantis";
    private const string Cause = $"this host lacks the data of time zone {Zone} (install the tzdata package and restart)";
    private static readonly Plan Plan = PlanWorld.Of("hot", 2);

    [Fact]
    public async Task A_freeze_holds_every_plan_until_it_is_disabled()
    {
        using var world = WorldWith(Window(WindowKind.Freeze, 20, 22));
        await world.ProposeAsync(Plan);
        await world.Desk.ApproveAsync(Plan.Hash, null, null, "ann", "", default);

        Assert.Equal($"freeze window sale applies while {Cause}", await HeldAsync(world));
        Assert.Empty(world.Fleet.Started);

        await world.SetAsync(values => values with { Windows = [values.Windows[0] with { Enabled = false }] });
        Assert.Null(await HeldAsync(world));
        Assert.Single(world.Fleet.Started);
    }

    [Fact]
    public async Task A_maintenance_window_stays_closed_and_holds_a_scheduled_plan()
    {
        using var world = WorldWith(Window(WindowKind.Maintenance, 11, 13));
        await world.ProposeAsync(Plan);
        var refusal = await world.Desk.ScheduleAsync(Plan.Hash, null, PlanTiming.Window, null, "ann", "", default);
        await world.Desk.ApproveAsync(Plan.Hash, null, TestClock.Start.AddMinutes(1), "ann", "", default);
        world.Real.Advance(TimeSpan.FromMinutes(2));

        Assert.Null(WindowCalendar.Open(world.Settings.Now.Values.Windows, WindowKind.Maintenance, TestClock.Start));
        Assert.Contains(Cause, refusal.Detail, StringComparison.Ordinal);
        Assert.Equal($"the window sale stays closed while {Cause}", await HeldAsync(world));
        Assert.Empty(world.Fleet.Started);
    }

    [Theory]
    [InlineData(-30, -3, false)]
    [InlineData(-30, -1, true)]
    [InlineData(1, 30, true)]
    [InlineData(3, 30, false)]
    public void A_freeze_holds_only_on_days_that_it_could_cover_in_some_zone(int firstDay, int lastDay, bool isFrozen)
    {
        var today = DateOnly.FromDateTime(TestClock.Start.UtcDateTime);
        var freeze = Window(WindowKind.Freeze, 20, 22) with { FirstDay = today.AddDays(firstDay), LastDay = today.AddDays(lastDay) };

        Assert.Equal(isFrozen, WindowCalendar.Open([freeze], WindowKind.Freeze, TestClock.Start) is not null);
    }

    [Fact]
    public async Task Other_settings_can_be_changed_but_no_further_missing_zone_can_be_entered()
    {
        using var world = WorldWith(Window(WindowKind.Freeze, 20, 22));

        await world.SetAsync(values => values with { ThresholdMillicores = 123 });
        var refusal = await world.Settings.ChangeAsync(
            now => (now.Values with { Windows = [now.Values.Windows[0] with { TimeZone = "Mars" }] }, null), "ann", "", null, default);

        Assert.Equal(123, world.Settings.Now.Values.ThresholdMillicores);
        Assert.Contains("\"Mars\" is not a time zone", refusal.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_start_logs_each_window_and_event()
    {
        using var world = WorldWith(Window(WindowKind.Freeze, 20, 22));
        await using var db = world.Database.CreateDbContext();
        db.Events.Add(new EventRow { Name = "mailing", Rule = "daily 09:00", LengthSeconds = 600, Zone = Zone, Scope = "all" });
        await db.SaveChangesAsync();
        var events = new EventDesk(world.Database, world.Audit, world.Database.Folder, world.Real);
        var log = new SaidLog<TimeZoneCheck>();

        await new TimeZoneCheck(world.Settings, events, world.Clock, log).StartAsync(default);

        Assert.Equal(
            [$"Window \"sale\" blocks all plans: {Cause}", $"Event \"mailing\" is left out of the forecast: {Cause}"], log.Sentences);
    }

    private static WindowRule Window(WindowKind kind, int from, int to) => new("sale", kind, true, [], new(from, 0), new(to, 0), Zone);

    private static PlanWorld WorldWith(WindowRule window) => new(stored: values => values with { Windows = [window] });

    private static async Task<string?> HeldAsync(PlanWorld world)
    {
        var driver = world.Driver();
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);
        return (await world.FindAsync(Plan)).Held;
    }
}
