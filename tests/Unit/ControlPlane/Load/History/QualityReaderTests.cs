using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Load.History;

/// <summary>Three days in which segment 0 carries 10, 20 and 40 mcore and segment 1 twice that; what is forecast is always 20.</summary>
public sealed class QualityReaderTests : IDisposable
{
    private const int Segments = 64;
    private static readonly DateTimeOffset Start = TestClock.Start;

    private readonly TestDatabase database = new();
    private readonly HistoryStore history;
    private readonly ForecastStore forecasts;

    public QualityReaderTests()
    {
        var real = TestClock.Real();
        real.Advance(TimeSpan.FromDays(3));
        history = new HistoryStore(new FrameTable(database), new HistoryOptions(), TestClock.Model(real));
        forecasts = new ForecastStore(database, new HistoryOptions());
    }

    public void Dispose()
    {
        history.Dispose();
        database.Dispose();
    }

    [Fact]
    public async Task Kept_forecasts_are_compared_with_what_came_over_several_days_and_for_a_scope()
    {
        await history.StartAsync(Segments, default);
        await history.WriteSourceAsync([.. Enumerable.Range(0, 3 * 288).Select(Row)], default);

        // Every six hours: a step of 5 min an hour ahead, and an hour a day ahead.
        for (var at = Start; at < Start.AddDays(3); at = at.AddHours(6))
        {
            await forecasts.SaveAsync([Forecast(at)], default);
        }

        var reader = new QualityReader(forecasts, history);
        var all = await reader.QualityAsync(LoadMetric.Cpu, Start, Start.AddDays(3), null, default);
        var one = await reader.QualityAsync(LoadMetric.Cpu, Start, Start.AddDays(3), [0], default);

        // The first day has no yesterday. Segment 0 erred by 0 and 20 where yesterday erred by 10 and 20, four times each; segment 1 by 20 and 60 where it erred by 20 and 40.
        Assert.Equal([(1, Math.Round(8 / 12.0, 9), 16), (24, 8.0, 16)], all.Leads.Select(l => (l.LeadHours, Math.Round(l.ComparedHours, 9), l.Fleet.Compared)));
        Assert.All(all.Leads, l => Assert.Equal((20.0 / 30, 100.0 / 90), (l.Segments[0].Mase, l.Fleet.Mase)));
        Assert.All(one.Leads, l => Assert.Equal((20.0 / 30, 0.5, 8), (l.Fleet.Mase, l.Fleet.Coverage, l.Fleet.Compared)));
    }

    private static FrameRow Row(int bucket)
    {
        var frame = new MetricFrame(Segments);
        frame.Add(0, 10 << (bucket / 288), 300, covers: true);
        frame.Add(1, 20 << (bucket / 288), 300, covers: true);
        return new FrameRow { Tier = (byte)HistoryTier.FiveMinutes, Metric = (byte)LoadMetric.Cpu, Start = Start.AddMinutes(5 * bucket).ToUnixTimeSeconds(), Source = 1, Data = frame.Encode() };
    }

    private static ForecastResult Forecast(DateTimeOffset madeAt)
    {
        float[][] All(float value) => [.. Enumerable.Range(0, ForecastSteps.Count).Select(_ => Enumerable.Range(0, Segments).Select(s => s < 2 ? value : float.NaN).ToArray())];
        var frame = new ForecastFrame(
            madeAt, LoadMetric.Cpu, ForecastSteps.Starts(madeAt), ForecastSteps.Spans(), All(20), All(15), All(20), All(25), [.. Enumerable.Repeat("a", Segments)], new float[Segments]);
        return new ForecastResult(frame, new ForecastRisk(All(1), []), new ForecastSkill(0, 0), new float[Segments], 3);
    }
}
