using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Components;

/// <summary>The counters and the tables of ended migrations.</summary>
public sealed class MigrationListTests : ConsoleContext
{
    [Fact]
    public void A_finished_migration_shows_its_plan_its_end_and_the_time_until_its_commit()
    {
        Desks.StartMoves();
        var done = Cluster.MigrationRows[0];
        PhaseEntry Entry(MigrationPhase phase, long seconds) => new(phase, 1000 * seconds, "", 0, "");
        var log = new[] { Entry(MigrationPhase.Preparing, 0), Entry(MigrationPhase.Retaining, 12), Entry(MigrationPhase.Done, 612) };
        Cluster.MigrationRows[0] = done with { Status = done.Status with { Log = [.. log] } };

        var cells = Assert.Single(Rows("finished")).Children.Select(c => c.TextContent.Trim()).ToList();

        Assert.Equal([done.PlanId[..4], "Done", Zone.Clock(Cluster.Now)], cells[2..5]);
        Assert.Equal("12\u00A0s", cells[6]);
        Assert.DoesNotContain("", cells[..^1]);
    }

    [Fact]
    public void A_rolled_back_migration_is_neither_done_nor_cancelled_and_its_rollback_links_to_the_plan()
    {
        Desks.StartMoves();
        var first = Cluster.MigrationRows[0];
        Cluster.MigrationRows.Clear();
        Cluster.MigrationRows.Add(first with { Status = first.Status with { Phase = MigrationPhase.RolledBack } });
        Cluster.MigrationRows.Add(first with { PlanId = "rollback:1", Status = first.Status with { Id = 99_000, Base = first.Status.Id } });

        Assert.Empty(Rows("failed"));
        Assert.Single(Rows("rolled-back"));
        Assert.Equal($"plans/{first.PlanId[..4]}", Assert.Single(Rows("finished")).QuerySelector("a")!.GetAttribute("href"));
    }

    [Fact]
    public void A_move_in_its_rollback_window_is_done_but_not_final()
    {
        Desks.StartMoves();
        var first = Cluster.MigrationRows[0];
        Cluster.MigrationRows.Clear();
        Cluster.MigrationRows.Add(first with { Status = first.Status with { Phase = MigrationPhase.Retaining } });

        var page = RenderAs<MigrationsPage>("viewer");

        Assert.Contains("1 in the rollback window", page.Find(".answer").TextContent, StringComparison.Ordinal);
        Assert.Equal(["Running or reversible 1", "Final 0"], page.FindAll(".segmented button").Take(2).Select(tab => tab.TextContent));
    }

    private IReadOnlyList<IElement> Rows(string state)
    {
        Services.GetRequiredService<NavigationManager>().NavigateTo($"/migrations?state={state}");
        return RenderAs<MigrationsPage>("viewer").FindAll("[data-tour=migrations] table.grid > tbody > tr");
    }
}
