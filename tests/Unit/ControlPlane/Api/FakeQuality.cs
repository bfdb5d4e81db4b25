using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Quality;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Two segments: one forecast twice as well as by repeating yesterday, one of which nothing is known.</summary>
internal sealed class FakeQuality : IQualityReader
{
    /// <summary>Time that was compared an hour ahead.</summary>
    public double Hours { get; set; } = 20;

    public Task<QualityReport> QualityAsync(LoadMetric metric, DateTimeOffset from, DateTimeOffset to, IReadOnlyList<int>? scope, CancellationToken cancellation)
    {
        var tally = new QualityTally(2);
        tally.Add(new ComparedColumn([10, 10], [8, 8], [13, 13], [12, float.NaN], [8, 8]));
        return Task.FromResult(new QualityReport(metric, from, to, [new LeadQuality(1, Hours, tally.Over(scope?.Where(s => s < 2)), tally.Segments), new LeadQuality(24, 0, default, tally.Segments)]));
    }
}
