using Bunit;
using ShardConsole.ControlPlane.Dashboard.Pages.Quality;

namespace ShardConsole.Components;

public sealed class UnusualCardTests : ConsoleContext
{
    [Fact]
    public void A_viewer_sees_what_is_set_aside_and_why()
    {
        var page = RenderAs<QualityPage>("viewer");

        Assert.Contains("Dip: 25 % of the load of comparable days", TextOf(page), StringComparison.Ordinal);
        Assert.Contains("Marked in the calendar: Load test", TextOf(page), StringComparison.Ordinal);
        Assert.Empty(page.FindComponent<UnusualCard>().FindAll("button"));
    }

    [Fact]
    public void An_operator_keeps_unmarks_and_marks_a_stretch()
    {
        var card = RenderAs<UnusualCard>("operator");

        foreach (var text in new[] { "Keep in the pattern", "Remove mark", "Mark a stretch…", "Set aside" })
        {
            card.FindAll("button").Single(button => button.TextContent == text).Click();
        }

        Assert.Equal(
            ["add History of 2026-02-27 18:00 UTC keep 2026-02-27 18:00 180 UTC all  by ops-1", "remove 7 by ops-1"], Events.Asked[..2]);
        Assert.Matches(@" ignore \d{4}-\d\d-\d\d 00:00 1440 Europe/Berlin all  by ops-1$", Events.Asked[2]);
    }
}
