using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Planning.Simulation;

public sealed class PaperLoadsTests
{
    // More than any vector holds, and no multiple of one.
    private const int Segments = 37;

    [Fact]
    public void Peaks_pass_over_gaps_and_leave_out_the_step_that_begins_at_their_end()
    {
        var loads = PaperCase.Of(5, m => Column(new[] { 9, 4, float.NaN, 2, 9 }[m]), followRatio: 0.5);
        float[] Peaks(LoadRole role, int from, int to) => loads.Peaks(role, PaperCase.Start.AddMinutes(from), PaperCase.Start.AddMinutes(to), Segments);

        Assert.Equal(Column(4), Peaks(LoadRole.Lead, 1, 4));
        Assert.Equal(Column(2), Peaks(LoadRole.Follow, 1, 4));
        Assert.Equal(Column(0), Peaks(LoadRole.Lead, 2, 3));
        Assert.Equal(Column(0), Peaks(LoadRole.Lead, -5, 0));
    }

    private static float[] Column(float factor) => [.. Enumerable.Range(1, Segments).Select(s => factor * s)];
}
