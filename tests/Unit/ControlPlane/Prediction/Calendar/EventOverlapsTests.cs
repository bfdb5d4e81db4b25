using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.ControlPlane.Prediction.Calendar;

namespace ShardConsole.Unit.ControlPlane.Prediction.Calendar;

public sealed class EventOverlapsTests
{
    [Fact]
    public void The_preview_says_which_events_count_once_and_which_multiply()
    {
        var (now, warnings) = (new DateTimeOffset(2026, 3, 2, 0, 0, 0, TimeSpan.Zero), new InputWarnings());
        var holiday = new EventInput("North", "once 2026-10-03 00:00", 1440, "UTC", "all", 2);
        var sale = new EventInput("Sale", "once 2026-03-06 18:30", 60, "UTC", "{shop}", 3);
        var batch = new EventView(1, "Batch", "weekly friday 18:00", 60, "UTC", "{shop}", 2, 2, [], 1, "ann", now);

        EventOverlaps.Warn(
            [
                (1, holiday), (2, holiday with { Name = "South" }), (3, holiday with { Name = "West" }),
                (4, sale), (5, sale with { Scope = "{b}" }), (6, sale with { Scope = "segments 3" }),
            ],
            [batch], new(now, now.AddDays(90)), warnings);

        Assert.Equal(
            [
                "line 2 and 1 more: the event has the time, scope and factor of \"North\", so it counts once.",
                "line 4: the event overlaps \"Batch\", so their factors multiply to 6.",
                "line 6: the event overlaps \"Batch\", so their factors multiply to 6 in any segment that they share.",
            ],
            warnings.ToList());
    }
}
