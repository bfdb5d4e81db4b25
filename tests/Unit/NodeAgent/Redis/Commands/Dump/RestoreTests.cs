using ShardConsole.NodeAgent.Redis.Commands.Dump;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Clients;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Dump;

public sealed class RestoreTests : OneNodeScript
{
    private const string Malformed = "-ERR Bad data format\r\n";

    [Theory]
    [InlineData("14 0C  0C000000 0200  816102  0701  FF", "SISMEMBER a 7", ":1\r\n")]
    [InlineData("0A 10  10000000 0D000000 0200  00 0161  03 F6  FF", "LINDEX a 1", "$1\r\n5\r\n")]
    [InlineData("15 00  00 0501 0000 0000 03  00", "XADD a 5-* f v", "$3\r\n5-2\r\n")]
    [InlineData("00 C3 05 0C  0061 E00200", "GET a", "$12\r\naaaaaaaaaaaa\r\n")]
    public async Task Encodings_of_Redis_7_2_and_compressed_strings_are_restored(string value, string command, string reply)
    {
        await using var client = Connect();

        Assert.Equal("+OK\r\n" + reply, await client.CallAsync(Payloads.Restore("a", Payloads.Sealed(value)) + command));
    }

    [Theory]
    [InlineData("", Malformed)]
    [InlineData("00 0561", Malformed)]
    [InlineData("00 0161 00", Malformed)]
    [InlineData("00 81FFFFFFFFFFFFFFFF", Malformed)]
    [InlineData("01 81FFFFFFFFFFFFFFFF 0161", Malformed)]
    [InlineData("02 00", Malformed)]
    [InlineData("02 02 0131 C001", Malformed)]
    [InlineData("05 01 0161 000000000000F87F", Malformed)]
    [InlineData("00 C3 02 807FFFFFFF 0061", Malformed)]
    [InlineData("00 C3 04 04 0061 2005", Malformed)]
    [InlineData("10 0A  0A000000 0100 816102 FF", Malformed)]
    [InlineData("0B 0A  02000000 05000000 0100", Malformed)]
    [InlineData("0B 0C  02000000 02000000 0200 0100", Malformed)]
    [InlineData("14 0C  0C000000 0200  816103  0701  FF", Malformed)]
    [InlineData("0A 10  10000000 0D000000 0200  00 0161  02 F6  FF", Malformed)]
    [InlineData("0A 10  10000000 0A000000 0200  00 0161  03 F6  FF", Malformed)]
    [InlineData("13 00  01 0501 0000 0000 01  00", Malformed)]
    [InlineData("13 00  00 0501 0000 0000 00  01 0167", "-ERR stream consumer groups are not supported")]
    [InlineData("07 00", "-ERR Bad data format: RDB type 7 is not supported")]
    public async Task A_malformed_or_unsupported_payload_is_refused_and_nothing_is_proposed(string value, string error)
    {
        await using var client = Connect();
        Replica.Keeps = true;

        Assert.StartsWith(error, await client.CallAsync(Payloads.Restore("a", Payloads.Sealed(value))), StringComparison.Ordinal);
        Assert.Empty(Replica.Kept);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(5000)]
    public async Task A_wrong_checksum_is_refused_and_nothing_is_proposed(int length)
    {
        await using var client = Connect();
        Replica.Keeps = true;

        var reply = await client.CallAsync(Payloads.Restore("a", "\u0001" + Payloads.Sealed(new byte[length])[1..]));

        Assert.Equal($"-{PayloadFooter.Invalid}\r\n", reply);
        Assert.Empty(Replica.Kept);
    }

    [Theory]
    [InlineData(4, "holds a string of 1057 bytes; the limit is 1024")]
    [InlineData(16, "expands to more than 4096 bytes")]
    public async Task A_compressed_string_cannot_pass_the_value_limit(int references, string error)
    {
        await using var client = Connect(SmallValues());
        var repeats = string.Concat(Enumerable.Repeat("E0FF00", references));
        var value = $"00 C3 {2 + (3 * references):X2} 80{1 + (264 * references):X8} 0061 {repeats}";

        Assert.Contains(error, await client.CallAsync(Payloads.Restore("a", Payloads.Sealed(value))), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Empty_elements_count_towards_the_limit()
    {
        await using var client = Connect(SmallValues());

        var reply = await client.CallAsync(Payloads.Restore("a", Payloads.Sealed([1, 0x40, 200, .. new byte[200]])));

        Assert.Contains("expands to more than 4096 bytes", reply, StringComparison.Ordinal);
    }

    private static ClientProtocolOptions SmallValues()
    {
        var options = new ClientProtocolOptions();
        options.Limits.MaxBulkBytes = 1024;
        return options;
    }
}
