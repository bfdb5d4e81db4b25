using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class ExpiryPaceTests
{
    private readonly ExpiryPace pace = new(least: 200, most: 10_000);

    [Theory]
    [InlineData(150, 200)]
    [InlineData(3_000, 3_200)]
    [InlineData(9_000, 10_000)]
    public void Keys_that_expire_faster_than_the_least_number_do_not_pile_up(int expirePerTick, int wanted)
    {
        var left = 0;
        for (var tick = 0; tick < 200; tick++)
        {
            left = Look(left + expirePerTick);
        }

        Assert.Equal(0, left);
        Assert.InRange(pace.PerTick, 200, 2 * wanted);
    }

    [Fact]
    public void It_never_names_more_than_the_most_and_comes_back_to_the_least()
    {
        for (var tick = 0; tick < 20; tick++)
        {
            Look(1_000_000);
        }

        Assert.Equal(10_000, pace.PerTick);
        for (var tick = 0; tick < 20; tick++)
        {
            Look(0);
        }

        Assert.Equal(200, pace.PerTick);
    }

    /// <summary>Answers how many are left of those that have expired.</summary>
    private int Look(int expired)
    {
        var named = Math.Min(expired, pace.PerTick);
        pace.Found(named);
        return expired - named;
    }
}
