using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.Shared.Cluster;

public sealed class SlotTests
{
    [Theory]
    [InlineData("123456789", 0x31C3)]
    [InlineData("", 0)]
    public void Crc16_is_xmodem(string text, int expected) => Assert.Equal(expected, Slot.Crc16(Encoding.ASCII.GetBytes(text)));

    [Fact]
    public void Crc16_equals_the_bitwise_definition_at_every_length()
    {
        var data = new byte[300];
        new Random(1).NextBytes(data);
        var expected = 0;
        for (var length = 1; length <= data.Length; length++)
        {
            expected ^= data[length - 1] << 8;
            for (var bit = 0; bit < 8; bit++)
            {
                expected = ((expected << 1) ^ ((expected >> 15) * 0x1021)) & 0xFFFF;
            }

            Assert.Equal(expected, Slot.Crc16(data.AsSpan(0, length)));
        }
    }

    [Theory]
    [InlineData("foo", 12182)]
    [InlineData("bar", 5061)]
    [InlineData("{user1000}.following", 3443)]
    [InlineData("{user1000}.followers", 3443)]
    [InlineData("user1000", 3443)]
    public void A_key_has_the_slot_that_redis_gives_it(string key, int slot) => Assert.Equal(slot, Slot.Of(Encoding.ASCII.GetBytes(key)));

    [Theory]
    [InlineData("foo{}{bar}", "foo{}{bar}")]
    [InlineData("foo{{bar}}zap", "{bar")]
    [InlineData("foo{bar}{zap}", "bar")]
    [InlineData("foo{bar", "foo{bar")]
    public void The_hash_tag_is_between_the_first_brace_and_the_next_closing_one(string key, string tag) =>
        Assert.Equal(tag, Encoding.ASCII.GetString(Slot.HashTag(Encoding.ASCII.GetBytes(key))));
}
