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
        Assert.Equal(pieces, string.Join(' ', SlotStatsReader.Pieces(SlotSet.Parse(owned), () => TimeSpan.FromMilliseconds(1))));

    [Theory]
    [InlineData(40, "0-255 256-1279 1280-2303 2304-16383")]
    [InlineData(900, "0-255 256-2303 2304-16383")]
    public void Pieces_grow_with_the_round_trip_of_a_slow_server(int milliseconds, string expected)
    {
        var (roundTrip, pieces) = (TimeSpan.Zero, new List<SlotRange>());
        foreach (var piece in SlotStatsReader.Pieces(SlotSet.Parse("0-2999"), () => roundTrip))
        {
            pieces.Add(piece);
            roundTrip = TimeSpan.FromMilliseconds(milliseconds);
        }

        Assert.Equal(expected, string.Join(' ', pieces));
    }
}
