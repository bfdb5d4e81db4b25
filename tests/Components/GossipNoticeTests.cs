using Bunit;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Migrations;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Components;

public sealed class GossipNoticeTests : ConsoleContext
{
    [Fact]
    public void The_migrations_page_marks_a_status_from_gossip_with_its_age()
    {
        var status = new MigrationStatus(
            7, "plan-1", 1, new SegmentId(3), new ShardId(1), new ShardId(2), MigrationPhase.Shadowing, false, 1, 100, 9, 900, 0, 0, 0, []);
        var row = new MigrationRow(status, "plan-1", new NodeId(1), new NodeId(2), double.NaN, double.NaN, "", Cluster.Now, null);
        Cluster.MigrationRows.Add(row);
        Assert.Empty(RenderAs<MigrationsPage>("viewer").FindAll("#from-gossip"));

        Cluster.MigrationRows[0] = row with { GossipAgeSeconds = 11.2 };
        Assert.Contains("12 s", RenderAs<MigrationsPage>("viewer").Find("#from-gossip").TextContent, StringComparison.Ordinal);
    }
}
