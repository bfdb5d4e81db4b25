using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>Nodes run short of more than CPU: four nodes with a shard each, of which the first carries most of one resource.</summary>
public sealed class ResourceTests
{
    private const long Capacity = 1_000_000_000;
    private static readonly PlanningOptions Options = new();

    [Theory]
    [InlineData(nameof(NodeResource.Memory), "^n1 .*80 % of its memory.*70 %.*60 %", "^25 % of n1.*memory use; n2 then peaks at 30 %")]
    [InlineData(nameof(NodeResource.Disk), "^n1 .*80 % of its disk I/O", "^25 % of n1.*use; n2 then peaks at 30 %")]
    [InlineData(nameof(NodeResource.Network), "^n1 .*80 % of its network", "^25 % of n1.*use; n2 then peaks at 30 %")]
    public void A_node_that_will_run_short_of_any_resource_is_relieved_and_the_plan_says_so(string resource, string reason, string move)
    {
        var input = Input(Enum.Parse<NodeResource>(resource), [200, 200, 200, 200], [50, 50], [50, 50], [50, 50]);

        var result = Worded.Run(input, Options);

        Assert.Equal([], PlanVerifier.Violations(input, result, Options));
        Assert.Matches(reason, result.Reason);
        Assert.Matches(move, Assert.Single(result.Plan!.Moves).Reason);
        // Two hours are planned first.
        Assert.Equal((120.0, 0.0), (result.Figures.MinutesOverBefore, result.Figures.MinutesOverAfter));
    }

    [Fact]
    public void Nobody_is_filled_with_what_relieves_another()
    {
        // Wherever a segment of 200 went, a node would pass 70 %.
        var input = Input(NodeResource.Disk, [200, 200, 200, 200], [600], [600], [600]);

        var result = Worded.Run(input, Options);

        Assert.Null(result.Plan);
        Assert.Contains("n2 would reach 80 % of its disk I/O at 03:00", result.Refusals[0].Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_without_the_memory_that_it_will_need_is_told_how_many_nodes_it_lacks()
    {
        var result = Worded.Run(Input(NodeResource.Memory, [400, 400], [800], [800], [800]), Options);

        Assert.Matches("^Too small: .*5 nodes.* 4 up, limited by memory. Add 1", result.Advice());
    }

    [Fact]
    public void Memory_that_grew_in_the_last_day_is_taken_to_grow_as_much_in_the_next()
    {
        var input = Input(NodeResource.Memory, [150, 150, 150, 150], [50, 50], [50, 50], [50, 50], dayAgo: 0.7);

        var result = Worded.Run(input, Options);

        Assert.Contains("78 % of its memory at 3 Mar 02:00", result.Reason, StringComparison.Ordinal);
        Assert.NotNull(result.Plan);
    }

    [Fact]
    public void Far_from_the_end_of_a_resource_only_the_CPU_is_looked_at() =>
        Assert.Empty(Input(NodeResource.Network, [50, 50], [50], [50], [50]).Scores.Field.Beside);

    [Fact]
    public void What_single_nodes_use_beside_their_segments_does_not_count_as_the_price_of_a_byte()
    {
        // The second node copies segments and writes a checkpoint: ten times as much as the others.
        var cluster = Case([[100], [100], [100], [100]]);
        var input = cluster.Input() with { Bytes = Bytes(cluster.SegmentCount, 100, 100, 100) };
        var use = new NodeUse(10, 150_000_000, 200_000_000, 300_000_000);
        input = input with { Members = [.. input.Members.Select((m, i) => m with { Use = i == 1 ? use with { DiskBytesPerSecond = 2e9, NetworkBytesPerSecond = 3e9 } : use })] };

        Assert.Equal(new ResourcePrices(1.5, 0, 2, 1.5), ResourcePrices.Of(input, Placement.Alive(input.Members)));
    }

    [Fact]
    public void A_byte_has_no_price_at_nodes_whose_leaders_have_not_reported_yet()
    {
        // n1 follows what n3 leads, and n3 is silent: what n1 uses for that is nobody's yet.
        var cluster = new ClusterCase { Nodes = 3, Shards = 3, Replication = 2 }.With(1, 100).With(2, 100).With(3, 100);
        var input = cluster.Input() with { Bytes = Bytes(cluster.SegmentCount, 100, 100, 100) with { Data = [100e6f, 100e6f, float.NaN] } };
        input = input with { Members = [.. input.Members.Select((m, i) => m with { Use = i == 2 ? null : new NodeUse(10, 200_000_000, 0, 0) })] };

        Assert.Equal(1, ResourcePrices.Of(input, Placement.Alive(input.Members))!.Memory);
        Assert.Null(ResourcePrices.Of(input with { Members = [.. input.Members.Select((m, i) => i == 1 ? m with { Use = null } : m)] }, Placement.Alive(input.Members)));
    }

    private static MeasuredBytes Bytes(int count, float received, float sent, float data) => new(
        [.. Enumerable.Repeat(received * 1e6f, count)], [.. Enumerable.Repeat(sent * 1e6f, count)], [.. Enumerable.Repeat(data * 1e6f, count)], []);

    private static ClusterCase Case(double[][] megabytes)
    {
        var cluster = new ClusterCase { Nodes = 4, Shards = 4, Bytes = [.. megabytes.SelectMany(m => m).Select(m => (long)(m * 1e6))] };
        for (var i = 0; i < megabytes.Length; i++)
        {
            cluster.With(i + 1, [.. megabytes[i].Select(_ => 10.0)]);
        }

        return cluster;
    }

    // One replica each; the segments take the given MB, or MB a second, of one resource and nothing of the others.
    private static PlanningInput Input(NodeResource resource, double[] first, double[] second, double[] third, double[] fourth, double dayAgo = 1)
    {
        var cluster = Case([first, second, third, fourth]);
        float[] taken = [.. first.Concat(second).Concat(third).Concat(fourth).Select(m => (float)(m * 1e6))];
        var none = new float[taken.Length];
        SizeSample SizesAt(int third) =>
            new(ClusterCase.Now.AddHours(8 * (third - 3)), [.. taken.Select(t => (float)(t * (dayAgo + ((1 - dayAgo) * third / 3))))]);
        var capacity = resource switch
        {
            NodeResource.Memory => new NodeCapacity(1000, Capacity, 0, 0), NodeResource.Disk => new NodeCapacity(1000, 0, Capacity, 0), _ => new NodeCapacity(1000, 0, 0, Capacity),
        };
        var input = cluster.Input();
        input = input with
        {
            Members = [.. input.Members.Select(m => m with { Member = m.Member with { Capacity = capacity } })],
            Bytes = resource == NodeResource.Memory ? new MeasuredBytes(none, none, taken, [[.. Enumerable.Range(0, 3).Select(SizesAt)]]) : new MeasuredBytes(taken, none, none, []),
            Prices = new ResourcePrices(1, 0, 1, 1),
        };
        return new PlanningInput(ClusterCase.Now, Scorer.Run(input, new ScoringOptions { ThresholdMillicores = 1000 }), [.. taken.Select(t => (long)t)]);
    }
}
