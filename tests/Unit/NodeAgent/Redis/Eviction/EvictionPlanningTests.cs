using System.Buffers;
using ShardConsole.NodeAgent.Redis.Eviction;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Redis.Eviction;

public sealed class EvictionPlanningTests
{
    private const long Limit = 25_600;

    private static readonly NodeId[] Leaders = [new(1), new(2)];

    private readonly EvictionRounds rounds = new();
    private readonly EvictionPressure pressure = new();

    [Fact]
    public void The_coldest_leader_evicts_and_the_next_round_waits_for_it()
    {
        Offer(5, 9);

        Assert.Equal(Leaders[1], rounds.Begin(Leaders, now: 1));
        rounds.OnOffer(Leaders[1], new EvictionOffer(rounds.Round - 1, 9), now: 2);
        Assert.False(rounds.IsDue(10));
        rounds.OnOffer(Leaders[1], new EvictionOffer(rounds.Round, 3), now: 10);
        Assert.True(rounds.IsDue(10));
        Assert.Equal(Leaders[0], rounds.Begin(Leaders, now: 10));
    }

    [Fact]
    public void A_leader_that_does_not_respond_is_passed_over()
    {
        Offer(5, 9);
        _ = rounds.Begin(Leaders, now: 0);

        Assert.True(rounds.IsDue(EvictionRounds.TimeoutMs));
        Assert.Equal(Leaders[0], rounds.Begin(Leaders, EvictionRounds.TimeoutMs));
    }

    [Fact]
    public void Victims_are_exhausted_only_while_every_leader_says_so()
    {
        Offer(null, null);

        Assert.Equal((null, true), (rounds.Begin(Leaders, now: 1), rounds.IsExhausted));
        rounds.OnRelieved();
        Assert.Equal((null, false), (rounds.Begin(Leaders, now: 2), rounds.IsExhausted));
    }

    [Theory]
    [InlineData(24_800, Limit, 0)]
    [InlineData(25_000, Limit, 300)]
    [InlineData(99_000, 0, 0)]
    public void Eviction_starts_just_below_the_limit(long used, long limit, long wanted)
    {
        pressure.Observe(used, limit, now: 0);

        Assert.Equal(wanted, pressure.WantedBytes);
    }

    [Fact]
    public void Far_above_the_limit_writes_get_half_of_what_is_freed()
    {
        (long Used, long Now)[] steps = [(100_000, 0), (99_000, 10), (98_000, EvictionPressure.MaxWaitMs), (90_000, 300), (Limit, 400)];
        var ceilings = steps.Select(step =>
        {
            pressure.Observe(step.Used, Limit, step.Now);
            return pressure.CeilingBytes;
        });

        Assert.Equal([0, 0, 98_500, 94_500, 0], ceilings.ToList());
    }

    [Fact]
    public void Writes_stop_waiting_while_nothing_is_freed()
    {
        pressure.Observe(30_000, Limit, EvictionPressure.StallMs);
        Assert.True(pressure.IsStalled);

        pressure.Observe(29_000, Limit, EvictionPressure.StallMs + 1);
        Assert.False(pressure.IsStalled);
    }

    [Fact]
    public void Messages_are_read_back_and_truncated_ones_are_dropped()
    {
        var (request, offer) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        new EvictionRequest(7, 300, [(new ShardId(2), 1000)]).Write(request);
        new EvictionOffer(7, -5).Write(offer);

        var read = EvictionRequest.Read(request.WrittenSpan)!;
        Assert.Equal((7UL, 300L, (new ShardId(2), 1000UL)), (read.Round, read.Bytes, read.Shards.Single()));
        Assert.Equal(new EvictionOffer(7, -5), EvictionOffer.Read(offer.WrittenSpan));
        Assert.Null(EvictionRequest.Read(request.WrittenSpan[..^1]));
        Assert.Null(EvictionOffer.Read(offer.WrittenSpan[..^1]));
    }

    private void Offer(params long?[] coldness)
    {
        foreach (var (leader, offer) in Leaders.Zip(coldness))
        {
            rounds.OnOffer(leader, new EvictionOffer(rounds.Round, offer), now: 0);
        }
    }
}
