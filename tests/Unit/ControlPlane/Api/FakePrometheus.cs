using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>Two weeks of one shard for the selector {job="valkey"}, and nothing for any other.</summary>
internal sealed class FakePrometheus : IHistoryLoader
{
    public List<PrometheusSource> Kept { get; } = [];

    public Task<(Outcome Outcome, PrometheusPreview? Preview)> ImportAsync(
        PrometheusSource source, bool isDryRun, string by, CancellationToken cancellation)
    {
        var preview = source.Selector != "{job=\"valkey\"}" ? null : new PrometheusPreview(
            FakeCapacity.Midnight.AddDays(-14), FakeCapacity.Midnight, [new("10.0.0.1:6379", ["valkey-0", "valkey-3"], 80, 900)], [], [])
        {
            Id = isDryRun ? null : 1,
        };
        Kept.AddRange(preview?.Id is null ? [] : [source]);
        return Task.FromResult((preview is null ? new Outcome("invalid", "No series matches.") : new Outcome(null, ""), preview));
    }
}
