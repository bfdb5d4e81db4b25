using System.Text;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class SlowLogTests
{
    private static readonly string[] Known = ["set", "msetex", "eval", "auth", "cluster|nodes", "xinfo|stream"];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_long_command_names_its_key_only_if_the_counters_confirm_it(bool isStall)
    {
        var log = new SlowLog();

        log.Add([(new LoggedCommand(1, 3_000_000, "del", [65]) { IsStall = isStall }, 1)], [], 5000, 0.5, DateTimeOffset.UnixEpoch);

        Assert.Equal(isStall, log.Keys.Any(key => SlowLog.IsCredible(key, new("cmdstat_del:usec_per_call=3"))));
    }

    [Theory]
    [InlineData("SET cart secret", "set", "cart")]
    [InlineData("MSETEX 1 cart secret EX 5", "msetex", "cart")]
    [InlineData("EVAL script 1 cart secret", "eval", "cart")]
    [InlineData("EVAL script 0 secret", "eval", null)]
    [InlineData("EVAL script", "eval", null)]
    [InlineData("AUTH secret", "auth", null)]
    [InlineData("cluster NODES", "cluster|nodes", null)]
    [InlineData("XINFO STREAM cart", "xinfo|stream", "cart")]
    [InlineData("<script> secret", "", null)]
    [InlineData("", "", null)]
    public void An_entry_keeps_its_command_and_key_and_nothing_else(string request, string command, string? key)
    {
        var entry =
            LoggedCommand.Of(1, 5, [.. request.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Encoding.UTF8.GetBytes)], Known);

        Assert.Equal((command, key), (entry.Command, entry.Key is null ? null : Encoding.UTF8.GetString(entry.Key)));
    }

    [Fact]
    public void Only_the_servers_note_marks_a_key_as_cut_or_missing()
    {
        static LoggedCommand Set(string key) => LoggedCommand.Of(1, 5, ["SET"u8.ToArray(), Encoding.UTF8.GetBytes(key)], Known);

        Assert.True(Set("abcdefgh... (8 more bytes)").IsCut);
        Assert.False(Set(new string('k', 300)).IsCut);
        Assert.Null(Set("... (2 more arguments)").Key);
    }

    [Fact]
    public void Hostile_keys_stay_short_text_and_their_number_is_bounded()
    {
        var log = new SlowLog();
        byte[] hostile = [0x1b, 0xff, .. new byte[500], .. "... (9 more bytes)"u8];

        log.Add(
            Enumerable.Range(0, 100).Select(n => (new LoggedCommand(n, 20_000, "set", [(byte)n, .. hostile]), 1.0))
                .SelectMany(entry => Enumerable.Repeat(entry, 3)),
            [], 1000, 1, default);

        Assert.Equal(16, log.Keys.Count);
        Assert.All(log.Keys, key => Assert.Matches(@"^[ -~]{1,64}…$", key.Name.Key));
        Assert.All(log.Keys, key => Assert.Equal(-1, key.Name.Slot));
    }

    [Fact]
    public void One_entry_names_a_key_only_if_that_is_big()
    {
        var log = new SlowLog();
        log.Add([(new LoggedCommand(1, 80_000, "set", [.. "cart"u8]), 1)], [], 1000, 1, default);
        Assert.Empty(log.Keys);

        log.Weigh(KeyName.Of("cart"u8), 10_000_000, default);

        Assert.Equal(("cart", 80, 80), (log.Keys[0].Name.Key, log.Keys[0].Millicores, log.Keys[0].LongestMs));
    }
}
