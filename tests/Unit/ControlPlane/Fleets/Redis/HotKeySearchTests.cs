using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class HotKeySearchTests
{
    private const int Keys = 2000, Viral = 777;

    [Theory]
    [InlineData("a viral key beside Zipf reads", 200, 0, true)]
    [InlineData("a hot key that does not exist", 0, 0, false)]
    [InlineData("a busy key with a small part of its slot's requests", 30, 0.5, false)]
    public void Only_a_key_that_takes_the_requests_is_named(string @case, double viral, double others, bool isNamed)
    {
        var (random, search) = (new Random(3), new HotKeySearch(new BusySlot(1, Keys, 220 + (Keys * others)), Keys, isLfu: false));
        long? Idle(int key) => (long)Math.Ceiling(
            (-Math.Log(1 - random.NextDouble()) / ((key == Viral ? viral : others) + (2.5 / (key + 1)))) - HotKeySearch.PhaseSeconds);
        for (var round = 0; round < HotKeySearch.Rounds; round++)
        {
            search.Add([.. search.Candidates.Select(Idle)]);
        }

        Assert.Equal((@case, isNamed ? $"{Viral}" : ""), (@case, string.Join(' ', search.Hot())));
    }

    [Fact]
    public void Under_LFU_the_counter_that_rises_wins_over_one_that_is_high()
    {
        var search = new HotKeySearch(new BusySlot(1, 4, 200), 4, isLfu: true);
        for (var round = 0; round < HotKeySearch.Rounds; round++)
        {
            long?[] counters = [90, 17 + round, 5 + (round / 2), null];
            search.Add([.. search.Candidates.Select(key => counters[key])]);
        }

        Assert.Equal([1], search.Hot());
    }
}
