using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;

namespace ShardConsole.Components;

public sealed class MigrationChecksTests : ConsoleContext
{
    [Fact]
    public void A_check_that_could_not_be_made_is_not_shown_as_passed()
    {
        MoveGuard = new Guard();
        var card = RenderAs<MigrationChecks>("viewer");

        card.Find("button").Click();

        Assert.Equal(
            ["passes", "not checked: CONFIG GET is denied"], card.FindAll("tbody td:last-child").Select(td => td.TextContent.Trim()));
    }

    private sealed class Guard : IMoveGuard
    {
        public IReadOnlyList<MigrationCheck> Checks() =>
            [new("a", "A", CheckConsequence.Waits, []), new("b", "B", CheckConsequence.Waits, []) { NotChecked = "CONFIG GET is denied" }];

        public Task<Outcome> AcceptFewerCopiesAsync(string plan, string by, string reason, CancellationToken cancellation) =>
            throw new NotSupportedException();
    }
}
