using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.Unit.ControlPlane.Core.Scoring;

public sealed class LoadRiseTests
{
    [Fact]
    public void Hot_keys_that_have_cooled_do_not_hide_a_rise_of_all_other_traffic() =>
        Assert.True(IsEven(before: [300, 400, 300, 400, 450, 10], now: [600, 10, 600, 10, 900, 20]));

    [Fact]
    public void Many_briefly_hot_keys_do_not_hide_a_rise_of_all_other_traffic() => Assert.True(IsEven(
        before: [.. Enumerable.Range(0, 999).Select(segment => segment % 50 == 0 ? 9f : 1)], now: [.. Enumerable.Repeat(1.8f, 999)]));

    [Fact]
    public void A_jump_on_one_node_is_not_even_although_the_light_load_of_another_has_doubled() =>
        Assert.False(IsEven(before: [145, 145, 25, 25, 25, 25], now: [490, 490, 45, 45, 60, 60]));

    private static bool IsEven(float[] before, float[] now) => LoadRise.IsEven(
        new MeasuredLoad(now, []) { RecentCpu = [before, before, before] }, [.. Enumerable.Range(0, now.Length).Chunk(now.Length / 3)]);
}
