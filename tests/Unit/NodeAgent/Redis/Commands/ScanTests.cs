using System.Text;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Keys;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

/// <summary>Commands over the key space: they see the Owned segments that the node leads, and nothing else.</summary>
public sealed class ScanTests
{
    private readonly FakeNodeView view = new(nodes: 1, segmentCount: 64, shardsPerNode: 2);
    private readonly FakeLoad load = new();
    private readonly FakeReplica first;
    private readonly FakeReplica second;

    public ScanTests()
    {
        var clock = TestClient.NewClock();
        (first, second) = (Replica(0), Replica(1));

        FakeReplica Replica(int i)
        {
            var shard = view.Map.Shards[i].Id;
            var replica = new FakeReplica(shard, 64, clock) { Leader = view.Self }.Own(Enumerable.Range(0, 64).Where(s => view.Map.Owners[s] == shard));
            view.Add(replica);
            return replica;
        }
    }

    [Theory]
    [InlineData("COUNT 1")]
    [InlineData("COUNT 7")]
    [InlineData("COUNT 1000")]
    [InlineData("COUNT 100000")]
    [InlineData("MATCH k* COUNT 3")]
    [InlineData("TYPE string")]
    public async Task A_scan_meets_every_key_once(string options)
    {
        await using var client = await FilledAsync(100);
        var met = new List<string>();
        var cursor = "0";
        var calls = 0;
        do
        {
            var lines = (await client.CallAsync($"SCAN {cursor} {options}")).Split("\r\n");
            cursor = lines[2];
            met.AddRange(lines.Skip(4).Where((l, i) => i % 2 == 1 && l.Length > 0));
            calls++;
        }
        while (cursor != "0");

        Assert.Equal(Enumerable.Range(0, 100).Select(i => $"k{i}").Order(), met.Order());
        Assert.Equal(options is "COUNT 1000" or "COUNT 100000", calls == 1);
        Assert.Equal(100, load.Walked);
    }

    [Theory]
    [InlineData(2000, nameof(NodeVerdict.Replied))]
    [InlineData(2001, nameof(NodeVerdict.Offload))]
    public async Task A_long_scan_is_left_to_a_thread_that_serves_nobody_else(int count, string verdict)
    {
        await using var client = await FilledAsync(3);
        Assert.Equal(verdict, Ask(client, $"SCAN 0 COUNT {count}\r\n").ToString());
        Assert.Equal(verdict == nameof(NodeVerdict.Replied) ? 3 : 0, load.Walked);
    }

    [Fact]
    public async Task Copies_that_are_not_owned_or_not_led_are_not_seen()
    {
        await using var client = await FilledAsync(100);
        Assert.Equal(":100\r\n", await client.CallAsync("DBSIZE"));
        (second.ServingTerm, second.Following) = (0, TimeSpan.FromMinutes(1));
        var expected = Enumerable.Range(0, 64).Where(s => view.Map.Owners[s] == first.Shard).Sum(s => first.Segment(new SegmentId((ushort)s)).Table!.Count);
        Assert.Equal($":{expected}\r\n", await client.CallAsync("DBSIZE"));

        var one = Enumerable.Range(0, 64).Select(s => first.Segment(new SegmentId((ushort)s))).First(s => s.Table?.Count > 0);
        one.State = SegmentState.Retained;
        Assert.Equal($":{expected - one.Table!.Count}\r\n", await client.CallAsync("DBSIZE"));
    }

    [Fact]
    public async Task Keys_and_random_key_see_what_is_there()
    {
        await using var client = await FilledAsync(3);
        Assert.Equal("*1\r\n$2\r\nk1\r\n", await client.CallAsync("KEYS *1"));
        Assert.Equal(3, load.Walked);
        Assert.Contains(await client.CallAsync("RANDOMKEY"), new[] { "$2\r\nk0\r\n", "$2\r\nk1\r\n", "$2\r\nk2\r\n" });
    }

    [Fact]
    public async Task The_keys_of_a_slot_are_counted_and_named()
    {
        await using var client = await FilledAsync(3);
        var slot = Slot.Of("k1"u8);

        Assert.Equal(":1\r\n", await client.CallAsync($"CLUSTER COUNTKEYSINSLOT {slot}"));
        Assert.Equal("*1\r\n$2\r\nk1\r\n", await client.CallAsync($"CLUSTER GETKEYSINSLOT {slot} 10"));
        Assert.Equal($"*1\r\n*2\r\n:{slot}\r\n*2\r\n$9\r\nkey-count\r\n:1\r\n", await client.CallAsync($"CLUSTER SLOT-STATS SLOTSRANGE {slot} {slot}"));
        Assert.Equal("*1\r\n*2\r\n:0\r\n*2\r\n$9\r\nkey-count\r\n:0\r\n", await client.CallAsync("CLUSTER SLOT-STATS ORDERBY key-count LIMIT 1 ASC"));
    }

    [Theory]
    [InlineData(0, 0UL, 0L)]
    [InlineData(1, 0UL, 1L << 39)]
    [InlineData(16383, ulong.MaxValue, (1L << 53) - 1)]
    public void A_cursor_is_a_number_below_two_to_the_53rd(int segment, ulong bound, long number)
    {
        var cursor = new ScanCursor(new SegmentId((ushort)segment), bound);

        Assert.Equal(number, cursor.ToNumber());
        Assert.True(ScanCursor.TryParse(Encoding.ASCII.GetBytes($"{number}"), out var read));
        Assert.Equal(new ScanCursor(cursor.Segment, bound >> 25 << 25), read);
    }

    [Theory]
    [InlineData(0UL, 0UL)]
    [InlineData(1UL, 1UL << 25)]
    [InlineData(1UL << 25, 1UL << 25)]
    [InlineData(ulong.MaxValue, 0UL)]
    public void A_bound_is_rounded_up_to_one_that_a_cursor_can_tell(ulong bound, ulong expected) => Assert.Equal(expected, ScanCursor.RoundUp(bound));

    [Theory]
    [InlineData("-")]
    [InlineData("+")]
    [InlineData("+-1")]
    [InlineData(" 1")]
    [InlineData("abc")]
    [InlineData("1x")]
    [InlineData("18446744073709551616")]
    public void A_cursor_that_is_no_number_of_64_bits_is_refused(string text) =>
        Assert.False(ScanCursor.TryParse(Encoding.ASCII.GetBytes(text), out _));

    [Theory]
    [InlineData("", 0)]
    [InlineData("+0", 0)]
    [InlineData("+549755813888", 1)]
    public void A_cursor_may_be_empty_or_have_a_sign(string text, int segment)
    {
        Assert.True(ScanCursor.TryParse(Encoding.ASCII.GetBytes(text), out var cursor));
        Assert.Equal(new ScanCursor(new SegmentId((ushort)segment), 0), cursor);
    }

    [Theory]
    [InlineData("-1")]
    [InlineData("9007199254740991")]
    [InlineData("18446744073709551615")]
    public async Task Behind_the_last_segment_the_walk_is_over(string cursor)
    {
        await using var client = await FilledAsync(1);

        Assert.Equal("*2\r\n$1\r\n0\r\n*0\r\n", await client.CallAsync($"SCAN {cursor}"));
    }

    private async Task<TestClient> FilledAsync(int keys)
    {
        var client = new TestClient(view, load: load);
        for (var i = 0; i < keys; i++)
        {
            await client.CallAsync($"SET k{i} v");
        }

        return client;
    }

    private static NodeVerdict Ask(TestClient client, string line)
    {
        var (parser, bytes) = (new RespParser(client.Options.Limits), Encoding.ASCII.GetBytes(line));
        Assert.Equal(ParseStatus.Command, parser.Parse(bytes));
        var args = parser.Args(bytes);
        return CommandTable.Default.Find(args)!.Node!(new ClientContext(client.Services, client.Session), args, new RespWriter(null, 2));
    }
}
