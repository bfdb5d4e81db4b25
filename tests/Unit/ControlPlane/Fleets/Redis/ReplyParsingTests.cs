using System.Text;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ReplyParsingTests
{
    private static readonly string Id = new('a', 40);
    private static readonly string Other = new('b', 40);

    [Theory]
    [InlineData("10.0.0.1:6379@16379", "10.0.0.1:6379")]
    [InlineData("10.0.0.1:6379@16379,cache-0.example.com", "10.0.0.1:6379 cache-0.example.com:6379")]
    [InlineData("10.0.0.1:6379@16379,,tls-port=0,shard-id=abc", "10.0.0.1:6379")]
    [InlineData("2001:db8::1:7000@17000", "[2001:db8::1]:7000")]
    [InlineData("[::1]:7000@17000", "[::1]:7000")]
    [InlineData(":7000@17000", "")]
    [InlineData(":0@0", "")]
    public void Addresses_are_read_in_every_form(string field, string expected) =>
        Assert.Equal(expected, string.Join(' ', NodeEntry.ParseAll($"{Id} {field} master - 0 0 1 connected\n")[0].Addresses));

    [Fact]
    public void Slots_marks_roles_and_handshakes_are_read()
    {
        var nodes = NodeEntry.ParseAll(
            $"{Id} 10.0.0.1:1@2 myself,master - 0 0 7 connected 0-5 9 16383 [3->-{Other}] [77-<-{Other}]\r\n"
            + $"{Other} 10.0.0.2:1@2 slave,fail?,nofailover {Id} 0 0 7 disconnected\r\n"
            + $"{Other} 10.0.0.3:1@2 handshake - 0 0 0 disconnected\r\n{Other} :0@0 master,fail,noaddr - 0 0 2 disconnected\r\n");

        Assert.Equal((true, true, 7UL, "0-5 9 16383"), (nodes[0].IsSelf, nodes[0].IsPrimary, nodes[0].ConfigEpoch, $"{nodes[0].Slots}"));
        Assert.Equal([new OpenSlot(3, false), new OpenSlot(77, true)], nodes[0].OpenSlots);
        Assert.Equal((Id, false, false), (nodes[1].PrimaryId, nodes[1].IsPrimary, nodes[1].HasFailed));
        Assert.Equal((true, true, SlotSet.Empty), (nodes[2].InHandshake, nodes[3].HasFailed, nodes[3].Slots));
    }

    [Theory]
    [InlineData("10.0.0.1:1@2 master - 0 0")]
    [InlineData("10.0.0.1:1@2 master - 0 0 1 connected 16384")]
    [InlineData("10.0.0.1:1@2 master - 0 0 1 connected 9-3")]
    [InlineData("10.0.0.1:1@2 master - 0 0 1 connected [3]")]
    [InlineData("nowhere master - 0 0 1 connected")]
    public void A_malformed_line_is_quoted(string rest) =>
        Assert.Contains(rest, Assert.Throws<FormatException>(() => NodeEntry.ParseAll($"{Id} {rest}")).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("db0:keys=1\ndb0_distrib_strings_sizes:4=1", false)]
    [InlineData("db0:keys=1\ndb12:keys=1", true)]
    public void Only_numbered_databases_count(string info, bool expected) => Assert.Equal(expected, new ServerInfo(info).HasOtherDatabases);

    [Theory]
    [InlineData("import", "failed", true)]
    [InlineData("migrate", "failed", false)]
    [InlineData("import", "canceled", false)]
    public void A_failed_Redis_import_is_still_live(string operation, string state, bool isLive) => Assert.Equal(
        isLive, EngineJob.Parse(MigrationDialect.Import, new Dictionary<string, string> { ["operation"] = operation, ["state"] = state })
            .IsLive);

    [Theory]
    [InlineData("""1.5 [0 [::1]:5000] "get" "a \"b\" \xc3\xa9" """, "a \"b\" é")]
    [InlineData("""1.5 [0 10.0.0.1:5] "SET" "key" "a value that was cut of""", "key")]
    [InlineData("""1.5 [0 10.0.0.1:5] "EVALSHA" "abc" "1" "key" "secret" """, "key")]
    [InlineData("""1.5 [0 10.0.0.1:5] "XREAD" "COUNT" "2" "streams" "key" "0" """, "key")]
    [InlineData("""1.5 [0 10.0.0.1:5] "EVAL" "return 1" "0" "secret" """, null)]
    [InlineData("""1.5 [0 10.0.0.1:5] "auth" "secret" """, null)]
    [InlineData("OK", null)]
    public void A_monitor_line_yields_its_key_and_nothing_else(string line, string? key) =>
        Assert.Equal(key, MonitorLine.Parse(line) is { } parsed ? Encoding.UTF8.GetString(parsed.Key) : null);
}
