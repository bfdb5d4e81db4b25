using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

public sealed class TimeZonesTests
{
    [Theory]
    [InlineData("UTC", 0, 0)]
    [InlineData("Europe/Berlin", 1, 2)]
    [InlineData("Europe/Rome", 1, 2)]
    [InlineData("Asia/Kolkata", 5.5, 5.5)]
    [InlineData("Australia/Sydney", 11, 10)]
    public void A_zone_has_its_IANA_name_and_its_offsets_on_every_system(string name, double january, double july)
    {
        var zone = TestZone.Of(name);

        double HoursIn(int month) => zone.GetUtcOffset(new DateTime(2026, month, 15, 0, 0, 0, DateTimeKind.Utc)).TotalHours;
        Assert.Equal((name, january, july), (zone.Id, HoursIn(1), HoursIn(7)));
    }
}
