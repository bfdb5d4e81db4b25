using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.Unit.ControlPlane.Platform.Tables;

public sealed class CellTests
{
    [Theory]
    [InlineData("2026-03-02 14:00:00 UTC")]
    [InlineData("2026-03-02t14:00:00z")]
    [InlineData("2026-03-02 15:00:00 +0100")]
    [InlineData("2026-03-02 15:00:00.000 +0100 CET")]
    [InlineData("2026-03-02T15:00+01:00[Europe/Berlin]")]
    [InlineData("2026-03-02 09:00 EST")]
    [InlineData("2026/3/2 14:00")]
    [InlineData("02.03.2026 14:00")]
    [InlineData("02/Mar/2026:06:00:00 -0800")]
    [InlineData("Mon, 02 Mar 2026 14:00:00 GMT")]
    [InlineData("Mon Mar 02 2026 15:00:00 GMT+0100 (Central European Standard Time)")]
    [InlineData("Mar 2, 2026 @ 14:00:00.000")]
    [InlineData("March 2, 2026, 2:00 PM")]
    [InlineData("20260302140000")]
    [InlineData("1772460000,0")]
    [InlineData("1.77246E+12")]
    public void The_usual_spellings_of_a_time_are_read(string text)
    {
        Assert.True(TimeText.TryParse(text, TimeFormat.Auto, out var at));
        Assert.Equal(new DateTime(2026, 3, 2, 14, 0, 0), at);
    }

    [Theory]
    [InlineData("1220", 1220)]
    [InlineData("1,5", 1.5)]
    [InlineData("0,125", 0.125)]
    [InlineData("1234,567", 1234.567)]
    [InlineData("1,234.5", 1234.5)]
    [InlineData("1.234,5", 1234.5)]
    [InlineData("1.234.567", 1234567)]
    [InlineData("12,34,567", 1234567)]
    [InlineData("1\u00a0234,5", 1234.5)]
    [InlineData("1'234.5", 1234.5)]
    [InlineData("1,22E+03", 1220)]
    public void A_number_with_one_reading_is_read(string text, double value)
    {
        Assert.True(NumberText.TryParse(text, DecimalMark.Auto, out var number));
        Assert.Equal((value, false), (number.Value, number.IsAmbiguous));
    }

    [Theory]
    [InlineData("1,2,3")]
    [InlineData("1.2.3")]
    [InlineData("12 34")]
    [InlineData("1.2 K")]
    [InlineData("1,23.4")]
    public void Malformed_numbers_are_refused(string text) => Assert.False(NumberText.TryParse(text, DecimalMark.Auto, out _));
}
