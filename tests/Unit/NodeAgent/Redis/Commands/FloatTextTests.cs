using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands;

public sealed class FloatTextTests
{
    [Theory]
    [InlineData("-7", "-7")]
    [InlineData("+.5", "0.5")]
    [InlineData("0.1", "0.10000000000000001")]
    [InlineData("0.0001", "0.0001")]
    [InlineData("0.00001", "1.0000000000000001e-05")]
    [InlineData("9007199254740993", "9007199254740992")]
    [InlineData("1e17", "1e+17")]
    [InlineData("1234567890123456.25", "1234567890123456.2")]
    [InlineData("1234567890123456.75", "1234567890123456.8")]
    [InlineData("-1.7976931348623157e308", "-1.7976931348623157e+308")]
    [InlineData("1e-320", "9.9998886718268301e-321")]
    [InlineData("-Infinity", "-inf")]
    [InlineData("0x1.8p1", "3")]
    [InlineData("0X10", "16")]
    public void A_score_is_read_and_written_as_in_Redis(string text, string written)
    {
        using var buffer = new ReplyBuffer();

        Assert.True(FloatText.TryParse(Encoding.ASCII.GetBytes(text), out var score));
        FloatText.Write(new RespWriter(buffer, 3), score);

        Assert.Equal($",{written}\r\n", Encoding.ASCII.GetString(buffer.Written));
    }

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData(".")]
    [InlineData(" 1")]
    [InlineData("1 ")]
    [InlineData("1\0")]
    [InlineData("--1")]
    [InlineData("1e")]
    [InlineData("1,5")]
    [InlineData("nan")]
    [InlineData("1e400")]
    [InlineData("1e-400")]
    [InlineData("0x")]
    [InlineData("0x1p")]
    [InlineData("0x1.2.3")]
    public void Other_text_is_no_score(string text) => Assert.False(FloatText.TryParse(Encoding.ASCII.GetBytes(text), out _));
}
