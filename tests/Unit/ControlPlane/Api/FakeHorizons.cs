using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Two horizons of the fleet; segment 7 has seen nine days and refused three values.</summary>
internal sealed class FakeHorizons : IHorizonQueries
{
    /// <summary>A forecast is being made, and whoever asks waits for it.</summary>
    public bool IsBusy { get; set; }

    public Task<IReadOnlyList<string>> HabitsAsync(LoadMetric metric, IReadOnlyList<int> segments, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<string>>([.. segments.Select(_ => "mostly zero")]);

    public Task<HorizonReport?> HorizonsAsync(LoadMetric metric, IReadOnlyList<int>? segments, CancellationToken cancellation)
    {
        var weights = new Dictionary<string, double> { ["Theta"] = 0.6, ["last value"] = 0.4 };
        var skills = new Dictionary<string, double> { ["Theta"] = 0.3, ["last value"] = -2 };
        HorizonQuality At(int minutes, double skill) => new(minutes, 1 - skill, 1, skill, weights, skills, [0.51, 0.79, 0.91]);
        var report = new HorizonReport(segments?.Count ?? 1024, 9.5, 28, segments is [7] ? 3 : 0, 0, [At(5, 0.42), At(60, 0.31), At(1350, 0.17)]);
        return IsBusy ? new TaskCompletionSource<HorizonReport?>().Task : Task.FromResult(metric != LoadMetric.Cpu ? null : report);
    }
}
