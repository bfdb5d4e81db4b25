using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Administration.Settings;

public sealed class ConstraintRulesTests
{
    [Theory]
    [InlineData("Pin", "", "", "segments")]
    [InlineData("Pin", "1", "n1", "nodes")]
    [InlineData("Pin", "16384", "", "segments")]
    [InlineData("Apart", "1", "", "segments")]
    [InlineData("Apart", "1 1", "", "segments")]
    [InlineData("Together", "1", "", "segments")]
    [InlineData("Exclude", "", "", "nodes")]
    [InlineData("Exclude", "1", "n1", "segments")]
    [InlineData("Exclude", "", "n1", null)]
    [InlineData("Apart", "1 2", "", null)]
    public void An_invalid_rule_names_its_field(string kind, string segments, string nodes, string? field)
    {
        static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var rule = new ConstraintRule("a", Enum.Parse<ConstraintKind>(kind), true, [.. Words(segments).Select(int.Parse)], Words(nodes));
        Assert.Equal(field, ConstraintRules.Problem(rule)?.Split(':')[0]);
    }

    [Fact]
    public void A_rule_that_is_off_or_about_what_the_cluster_does_not_have_forbids_nothing()
    {
        var taken = ConstraintRules.For(
            [
                new ConstraintRule("off", ConstraintKind.Pin, false, [1], []),
                new ConstraintRule("far", ConstraintKind.Pin, true, [1, 64], []),
                new ConstraintRule("gone", ConstraintKind.Exclude, true, [], ["n1", "n9"]),
            ],
            Reports.State());

        Assert.Equal(["far", "gone"], taken.Select(c => c.Name));
        Assert.Equal([new SegmentId(1)], taken[0].Segments);
        Assert.Equal([Reports.N1], taken[1].Nodes);
    }
}
