using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.Unit.Support;

internal static class TestZone
{
    public static TimeZoneInfo Of(string ianaName) =>
        TimeZones.TryFind(ianaName, out var zone) ? zone : throw new TimeZoneNotFoundException(TimeZones.Missing(ianaName));
}
