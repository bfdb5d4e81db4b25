using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

public sealed class PlanSentenceTests
{
    [Theory]
    [InlineData("26", "1 move of key “26” (")]
    [InlineData("{26}", "1 move of {26} (")]
    public void A_key_cannot_be_read_as_a_count(string name, string expected)
    {
        var slots = Enumerable.Range(0, 3).ToDictionary(s => s, s => new HotSlot(s, s, name, "n1", 1, 1, 1, 1, 1, true));
        var terms = ClusterTerms.OwnNodes with { KeyGroups = () => KeyGroupReport.Empty with { Segments = slots } };
        var result = Planner.Run(new ClusterCase().With(1, 70, 70).With(2, 10).Plan(), new());

        Assert.Contains(expected, PlanText.Write(result, ClusterCase.Now, terms: terms).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void An_overload_that_approved_moves_will_end_is_not_denied()
    {
        var input = new ClusterCase().With(1, 70, 70).With(2, 10).Plan();
        var result = Planner.Run(input with { UnderWay = [new(new(0), ClusterCase.Shard(1), ClusterCase.Shard(2))] }, new());

        var headline = PlanText.Write(result, input.Now, countsOpenMoves: true).Headline;

        Assert.Equal("No overload remains once the approved moves are done.", headline);
    }

    [Fact]
    public void A_second_overload_is_named()
    {
        var input = new ClusterCase { Shards = 4 }.With(1, 80, 80).With(2, 70, 70).Plan();

        Assert.Contains(", and also relieve s-02.", Worded.Run(input, new()).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_hot_segment_of_another_node_is_not_the_reason_for_having_no_plan()
    {
        var input = new ClusterCase { Shards = 4, CpuMillicores = 200 }.With(1, 90).With(3, 90).With(2, 105).Plan();

        Assert.Equal("No move helps n1: add a node.", Worded.Run(input, new()).Headline);
    }

    [Fact]
    public void A_move_is_explained_by_a_subject_that_it_offloads()
    {
        var moves = 0;
        for (var seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            var cluster = new ClusterCase { Nodes = 3, Shards = 6, Replication = 3, CpuMillicores = 250 };
            Enumerable.Range(0, 10).ToList().ForEach(_ => cluster.With(random.Next(1, 7), random.Next(15, 70)));

            var result = Planner.Run(cluster.Plan(), new());

            moves += result.Plan?.Moves.Length ?? 0;
            Assert.All(result.Plan?.Moves ?? [], move => Assert.True(result.Causes[move.Number - 1].Share > 0, $"seed {seed}"));
        }

        Assert.True(moves > 0);
    }
}
