using Bunit;
using ShardConsole.ControlPlane.Dashboard.Controls;

namespace ShardConsole.Components;

public sealed class CardTests : ConsoleContext
{
    [Fact]
    public void A_card_that_fails_shows_its_error_in_its_place_and_can_be_retried()
    {
        var fails = true;
        var page = Render<Contained>(outer => outer.Add(p => p.What, "This page")
            .AddChildContent<Card>(card => card.AddChildContent(b => b.AddContent(0, fails ? throw new FormatException("No.") : "first")))
            .AddChildContent<Card>(card => card.AddChildContent("second")));
        Assert.Equal("This card could not be displayed.", page.Find("section b").TextContent);
        Assert.Equal("second", page.FindAll("section")[1].TextContent);

        fails = false;
        page.Find("button").Click();

        Assert.Equal(["first", "second"], page.FindAll("section").Select(card => card.TextContent));
    }
}
