using System.Collections;
using System.Globalization;
using System.Numerics;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class BitFieldTests
{
    private readonly FakeNodeView view = new(nodes: 1, segmentCount: 64);
    private readonly FakeReplica replica;

    public BitFieldTests()
    {
        replica = new FakeReplica(view.Map.Shards[0].Id, 64, TestClient.NewClock()) { Leader = view.Self }.Own(Enumerable.Range(0, 64));
        view.Add(replica);
    }

    /// <summary>A few hundred bytes, and a string so long that it is changed in place and its ends are too far apart for one part.</summary>
    [Theory]
    [InlineData(1, 1_000)]
    [InlineData(2, 1_000, Traits = ["Tier", "Slow"])]
    [InlineData(3, 1_500_000, Traits = ["Tier", "Slow"])]
    public async Task Random_steps_do_what_they_do_to_a_list_of_bits(int seed, int bits)
    {
        var random = new Random(seed);
        var model = new Model(bits + 64);
        await using var client = new TestClient(view);
        for (var call = 0; call < 400; call++)
        {
            var (command, expected, overflow) = ("BITFIELD k", "", "WRAP");
            var steps = random.Next(1, 6);
            for (var i = 0; i < steps; i++)
            {
                var isSigned = random.Next(2) == 0;
                var size = random.Next(1, isSigned ? 65 : 64);
                var offset = random.Next(4) > 0 ? random.Next(200) : random.Next(bits);
                var action = random.Next(3);
                var operand = random.Next(3) == 0 ? random.NextInt64(long.MinValue / 2, long.MaxValue) : random.Next(-300, 300);
                if (random.Next(3) == 0)
                {
                    overflow = new[] { "WRAP", "SAT", "FAIL" }[random.Next(3)];
                    command += " OVERFLOW " + overflow;
                }

                command += string.Create(CultureInfo.InvariantCulture, $" {new[] { "GET", "SET", "INCRBY" }[action]} {(isSigned ? 'i' : 'u')}{size} {offset}{(action == 0 ? "" : $" {operand}")}");
                var answer = model.Run(action, isSigned, size, offset, operand, overflow);
                expected += answer is null ? "$-1\r\n" : $":{answer}\r\n";
            }

            Assert.Equal($"*{steps}\r\n{expected}", await client.CallAsync(command));
        }

        var table = replica.Segment(view.Map.SegmentOf(Slot.Of("k"u8))).Table!;
        Assert.True(table.TryGet("k"u8, out var value));
        Assert.Equal(model.Bytes(), value.Bytes.ToArray());
        Assert.Equal(bits > 1_000, value.Bytes.Length > SegmentTable.LargeValueBytes);
    }

    [Fact]
    public async Task A_call_that_only_reads_is_a_read()
    {
        await using var client = new TestClient(view, new ClientProtocolOptions { HoldMs = 0 });
        await client.CallAsync("SET k a");
        view.CommandLevel = 4;
        replica.Refuses = ProposalOutcome.Unknown;

        Assert.Equal("*2\r\n:97\r\n:6\r\n", await client.CallAsync("BITFIELD k GET u8 0 OVERFLOW SAT GET u4 0"));
        Assert.Equal($"-{Replies.NotKnownToAll("bitfield")}\r\n", await client.CallAsync("BITFIELD k GET u8 0 SET u8 0 1"));
        view.CommandLevel = 5;
        Assert.StartsWith("-UNKNOWN", await client.CallAsync("BITFIELD k GET u8 0 SET u8 0 1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_step_makes_a_value_longer_than_the_limit()
    {
        var options = new ClientProtocolOptions();
        options.Limits.MaxBulkBytes = 1024;
        await using var client = new TestClient(view, options);

        Assert.Equal("*1\r\n:0\r\n", await client.CallAsync("BITFIELD k SET u8 8184 1"));
        Assert.Equal("-ERR bit offset is not an integer or out of range\r\n", await client.CallAsync("BITFIELD k SET u8 8185 1"));
        Assert.Equal("*1\r\n:2\r\n", await client.CallAsync("BITFIELD k GET u8 8185"));
        Assert.Equal(":1024\r\n", await client.CallAsync("STRLEN k"));
    }

    /// <summary>One flag for each bit, and numbers without a limit.</summary>
    private sealed class Model(int size)
    {
        private readonly BitArray bits = new(size);
        private int length;

        public BigInteger? Run(int action, bool isSigned, int size, int offset, long operand, string overflow)
        {
            var before = Read(isSigned, size, offset);
            if (action == 0)
            {
                return before;
            }

            length = Math.Max(length, (offset + size + 7) / 8);
            var range = BigInteger.One << size;
            var least = isSigned ? -range / 2 : 0;
            var wanted = action == 2 ? before + operand : !isSigned && operand < 0 ? operand + (BigInteger.One << 64) : operand;
            if (wanted < least || wanted >= least + range)
            {
                if (overflow == "FAIL")
                {
                    return null;
                }

                wanted = overflow == "WRAP" ? wanted : wanted < least ? least : least + range - 1;
            }

            for (var i = 0; i < size; i++)
            {
                bits[offset + size - 1 - i] = !(wanted >> i).IsEven;
            }

            return action == 2 ? Read(isSigned, size, offset) : before;
        }

        public byte[] Bytes()
        {
            var bytes = new byte[length];
            for (var i = 0; i < length * 8; i++)
            {
                bytes[i / 8] |= (byte)(bits[i] ? 0x80 >> (i % 8) : 0);
            }

            return bytes;
        }

        private BigInteger Read(bool isSigned, int size, int offset)
        {
            var value = BigInteger.Zero;
            for (var i = 0; i < size; i++)
            {
                value = (value * 2) + (bits[offset + i] ? 1 : 0);
            }

            return isSigned && bits[offset] ? value - (BigInteger.One << size) : value;
        }
    }
}
