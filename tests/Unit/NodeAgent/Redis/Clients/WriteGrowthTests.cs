namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

public sealed class WriteGrowthTests : OneNodeScript
{
    [Theory]
    [InlineData("SET a 1", 0)]
    [InlineData("SETBIT a 8000 1", 1000)]
    [InlineData("SETRANGE a 1000 x", 1000)]
    [InlineData("SETRANGE a 9000000000000000000 x", 16 << 20)]
    [InlineData("BITFIELD a SET u8 8000 1 GET u8 80000", 1000)]
    [InlineData("BITOP NOT {a}b a", 16 << 20)]
    [InlineData("COPY a {a}b", 16 << 20)]
    public async Task A_write_that_pads_or_copies_a_value_declares_its_memory(string command, long extraBytes)
    {
        await using var client = Connect();
        var kept = Keep(1);
        await client.SendAsync(command + "\r\n");
        await kept;

        var declared = Replica.Kept[0].Waiter.ExtraBytes;
        Replica.Apply(Replica.Kept[0]);

        Assert.Equal(extraBytes, declared);
    }
}
