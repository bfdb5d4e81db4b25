using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;

namespace ShardConsole.Unit.ControlPlane.Core.Forecasting;

/// <summary>Four segments with a daily wave and 10 % of noise.</summary>
internal static class SmoothDays
{
    public static readonly DateTimeOffset End = new(2026, 3, 4, 14, 0, 0, TimeSpan.Zero);

    public static float[][] Of(int days)
    {
        var random = new Random(1);
        float[] Column(int step) => [.. Enumerable.Range(0, 4)
            .Select(segment => (float)((150 + (100 * Math.Sin((step * Math.PI / 144) + segment))) * (0.9 + (0.2 * random.NextDouble()))))];
        return [.. Enumerable.Range(0, days * 288).Select(Column)];
    }

    public static FleetForecaster Train(float[][] history, DateTimeOffset end)
    {
        var fleet = FleetForecaster.Take(history, end, new StreamOptions(), default);
        fleet.Learn(() => false, default, _ => { });
        return fleet;
    }

    public static ForecastFrame Forecast(FleetForecaster fleet) => ForecastEngine.Run(fleet, LoadMetric.Cpu, [], default).Frame;
}
