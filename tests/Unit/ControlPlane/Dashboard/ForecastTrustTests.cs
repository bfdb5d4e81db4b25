using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Pages.Quality;

namespace ShardConsole.Unit.ControlPlane.Dashboard;

public sealed class ForecastTrustTests
{
    [Theory]
    [InlineData(1.9, 0.5, 0.8, TrustLevel.TooEarly)]
    [InlineData(9, double.NaN, 0.8, TrustLevel.TooEarly)]
    [InlineData(2, -0.05, 0.66, TrustLevel.Trusted)]
    [InlineData(9, -0.15, 0.8, TrustLevel.Doubtful)]
    [InlineData(9, 0.5, 0.6, TrustLevel.Doubtful)]
    internal void It_needs_history_accuracy_and_intervals_that_hold(double days, double skill, double coverage, TrustLevel expected)
    {
        Dictionary<string, double> none = [];

        Assert.Equal(expected, ForecastTrust.Of(new(1, days, 28, 0, 0, [new(60, 1, 1, skill, none, none, [0.5, coverage, 0.9])])));
    }

    [Fact]
    public async Task The_verdict_dates_from_the_end_of_the_last_day_with_another()
    {
        var now = DateTimeOffset.UnixEpoch.AddDays(30);
        Task<QualityReport> DayBefore(DateTimeOffset end) => Task.FromResult(
            new QualityReport(default, end.AddDays(-1), end, [new(1, 24, new(288, end == now.AddDays(-3) ? 2 : 0.7, 0, 0.8), [])]));

        Assert.Equal(now.AddDays(-3), await ForecastTrust.SinceAsync(TrustLevel.Trusted, now, DayBefore));
        Assert.Null(await ForecastTrust.SinceAsync(TrustLevel.Doubtful, now, DayBefore));
    }
}
