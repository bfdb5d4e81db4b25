using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Hosting.Inspection;

public sealed class ExportCommandTests
{
    /// <summary>Migration 9 goes from shard 1 to shard 2. Expected 0: neither copy is exported.</summary>
    [Theory]
    [InlineData("Owned", "Importing", false, 1)]
    [InlineData("Frozen", "Importing", true, 1)]
    [InlineData("Frozen", "Owned", false, 2)]
    [InlineData("Owned", "Owned", false, 2)]
    [InlineData("Retained", "Importing", true, 2)]
    [InlineData("Retained", "Owned", false, 2)]
    [InlineData("Retained", "Absent", false, 0)]
    [InlineData("Absent", "Importing", true, 0)]
    public void The_latest_owners_copy_is_exported(string source, string target, bool ready, int expected)
    {
        SegmentCopy[] copies =
        [
            new(new ShardId(1), new SegmentId(5), Enum.Parse<SegmentState>(source), source == "Owned" ? 0UL : 9, false, 0),
            new(new ShardId(2), new SegmentId(5), Enum.Parse<SegmentState>(target), 9, ready, 0),
        ];

        Assert.Equal(expected, ExportCommand.OwnersCopy(copies)?.Shard.Value ?? 0);
    }
}
