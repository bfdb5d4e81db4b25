using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class CopyReservationTests : OneNodeScript
{
    [Theory]
    [InlineData("COPY a {a}copy")]
    [InlineData("SUNIONSTORE {a}copy a")]
    public async Task Copying_a_collection_that_exceeds_the_value_limit_reserves_its_size(string command)
    {
        var options = new ClientProtocolOptions();
        options.Limits.MaxBulkBytes = 1024;
        await using var client = Connect(options);
        Assert.Equal(":2000\r\n", await client.CallAsync($"SADD a {string.Join(' ', Enumerable.Range(0, 2000).Select(i => $"m{i}"))}"));
        var storedBytes = Replica.Segment(new(SegmentOfA)).Table!.DataBytes;
        var kept = Keep(2);

        await client.SendAsync($"{command}\r\nSET a 1\r\n");
        await kept;

        var (copying, next) = (Replica.Kept[0], Replica.Kept[1]);
        var declared = (copying.Waiter.ExtraBytes, next.Waiter.ExtraBytes);
        Replica.Apply(copying);
        Replica.Apply(next);
        Assert.InRange(storedBytes, 10 * 1024, long.MaxValue);
        Assert.Equal((storedBytes, 0L), declared);
    }
}
