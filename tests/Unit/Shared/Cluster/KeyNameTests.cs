using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.Shared.Cluster;

public sealed class KeyNameTests
{
    [Theory]
    [InlineData("{tenant-3}:cart:17", "{tenant-3}", "{*}:cart:")]
    [InlineData("user:{42}:name", "{42}", "user:")]
    [InlineData("session:abc", null, "session:")]
    [InlineData("img/logo.png", null, "img/")]
    [InlineData("{}:a", null, "{}:")]
    [InlineData("counter", null, null)]
    public void A_name_has_a_tag_and_a_prefix(string key, string? tag, string? prefix) =>
        Assert.Equal(new KeyName(Slot.Of(Encoding.UTF8.GetBytes(key)), tag, prefix, key), KeyName.Of(Encoding.UTF8.GetBytes(key)));

    [Fact]
    public void Control_characters_and_invalid_bytes_are_escaped() =>
        Assert.Equal(@"{\x1b[2J\xff\x0a\xe2\x80\xaeé}", KeyName.Of([.. "{\u001b[2J"u8, 0xff, .. "\n\u202eé}"u8]).Tag);

    [Fact]
    public void A_huge_name_is_cut_and_keeps_its_slot()
    {
        var key = Encoding.UTF8.GetBytes($"{{{new string('a', 1 << 20)}}}");

        Assert.Equal(($"{{{new string('a', 64)}…}}", Slot.Of(key)), (KeyName.Of(key).Tag, KeyName.Of(key).Slot));
    }

    [Theory]
    [InlineData("{tenant-3}", 4128)]
    [InlineData("{}", null)]
    [InlineData("{a}b}", null)]
    [InlineData("tenant-3", null)]
    public void Only_a_whole_tag_has_a_slot(string text, int? slot) => Assert.Equal(slot, KeyName.SlotOfTag(text));
}
