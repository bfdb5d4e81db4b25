using ShardConsole.NodeAgent.Hosting.Node.Health;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Hosting.Node.Health;

public sealed class NodeProblemsTests
{
    [Theory]
    [InlineData(true, 5000, 10_000, "Disk full")]
    [InlineData(false, 400, 10_000, "Disk almost full")]
    [InlineData(false, 600, 10_000, null)]
    [InlineData(false, 2000, 1_000_000, null)]
    public void A_disk_is_almost_full_below_both_five_percent_and_one_GiB(bool isFull, long freeMiB, long sizeMiB, string? expected)
    {
        var problem = NodeProblems.OfDisk("/data", isFull, new DiskSpace(freeMiB << 20, sizeMiB << 20));

        Assert.Equal((expected, isFull), (problem?.Title, problem?.IsFault == true));
    }

    [Fact]
    public void A_loop_that_stands_still_is_a_fault()
    {
        Assert.Null(NodeProblems.OfLoop(9000));
        Assert.True(NodeProblems.OfLoop(10_000)?.IsFault);
    }

    [Fact]
    public void A_problem_is_raised_and_resolved_once_although_its_detail_changes()
    {
        var changes = new ProblemChanges();

        Assert.Equal([new NodeProblem("a", "1")], changes.Update([new("a", "1")]).Raised);
        Assert.Empty(changes.Update([new("a", "2")]).Raised);
        Assert.Equal(["a"], changes.Update([]).Resolved);
        Assert.Empty(changes.Update([]).Resolved);
    }
}
