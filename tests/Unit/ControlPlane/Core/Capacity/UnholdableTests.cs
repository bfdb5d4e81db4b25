using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Core.Planning;

namespace ShardConsole.Unit.ControlPlane.Core.Capacity;

/// <summary>Primaries of 1 GiB with four segments of 100 MB each.</summary>
public sealed class UnholdableTests
{
    private const int Segments = 12;

    [Theory]
    [InlineData("one key grows", 1, 39, false)]
    [InlineData("a leak", Segments, 30, false)]
    [InlineData("growth that a few primaries hold", Segments, 3.2, true)]
    public void Only_growth_that_more_primaries_can_hold_asks_for_them(string @case, int growing, double megabytesPerMinute, bool asks) =>
        Assert.All([true, false], forecast => Assert.Equal((@case, asks), (@case, Needed(growing, megabytesPerMinute, 0, forecast) > 3)));

    [Fact]
    public void Load_without_a_key_asks_for_no_primaries() => Assert.Equal(Needed(0, 0, 0.1), Needed(0, 0, 0.6));

    private static int Needed(int growing, double megabytesPerMinute, double keyless, bool hasForecast = true)
    {
        SizeSample At(double ago) => new(
            ClusterCase.Now.AddMinutes(-ago),
            [.. Enumerable.Range(0, Segments).Select(s => (float)(1e8 - (s < growing ? 1e6 * megabytesPerMinute * ago : 0)))]);

        double[] loads = [100, 100, 100, 100];
        var input = new ClusterCase { Nodes = 3, Shards = 3, HasForecast = hasForecast, Use = _ => new NodeUse(0, 400_000_000, 0, 0) }
            .With(1, loads).With(2, loads).With(3, loads).Input();
        var board = Scorer.Run(
            input with
            {
                Members = [.. input.Members.Select(m => m with { IsPrimary = true, BaseMillicores = 1000 * keyless })],
                Bytes = new MeasuredBytes([], [], At(0).Bytes, [[At(3), At(2), At(1)]]),
                Prices = new ResourcePrices(1, 0, 1, 1),
            },
            new ScoringOptions { ThresholdMillicores = 900 });
        return CapacityOutlook.Of(board, [.. At(0).Bytes.Select(bytes => (long)bytes)], 0, isSplitByCount: false)
            .Max(step => step.Placed().Need(1).Primaries);
    }
}
