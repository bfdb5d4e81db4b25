using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class SlotStatsReaderTests
{
    [Theory]
    [InlineData("", "0-16383")]
    [InlineData("100-355", "0-16383")]
    [InlineData("100-356", "0-355 356-16383")]
    [InlineData("0-199 9000-9399", "0-9055 9056-9311 9312-16383")]
    public void Pieces_cover_every_slot_and_hold_at_most_256_owned_ones(string owned, string pieces) =>
        Assert.Equal(pieces, string.Join(' ', SlotStatsReader.Pieces(SlotSet.Parse(owned))));
}
