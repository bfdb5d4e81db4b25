using System.Buffers;
using ShardConsole.NodeAgent.Coordination.Clocks;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Coordination.Clocks;

public sealed class ClockCoreTests
{
    private const long Second = 1_000_000;
    private const long Day = 86_400 * Second;
    private const long TrueOffset = 1_772_452_800 * Second;

    private readonly ClockCore core = new(new NodeId(1));
    private long now = 10 * Second;
    private int members = 3;

    private long Error => core.OffsetMicros - TrueOffset;

    [Fact]
    public void A_clock_within_the_tolerance_of_the_majority_is_followed()
    {
        Respond(2, 0);
        Update(own: 100_000);

        Assert.Equal((ClockStatus.Verified, 100_000L, 0L, true), (core.Status, Error, core.SkewMicros, core.HasMajority));
    }

    [Theory]
    [InlineData(Day)]
    [InlineData(-Day)]
    [InlineData(Second)]
    public void A_jump_of_the_own_clock_is_reported_and_not_followed_even_with_a_member_down(long jump)
    {
        Respond(2, 0);
        Update(own: 0);

        Update(own: jump);

        Assert.Equal((ClockStatus.Verified, 0L, jump, false), (core.Status, Error, core.SkewMicros, core.HasMajority));
    }

    [Theory]
    [InlineData(Day)]
    [InlineData(-Day)]
    public void A_node_that_starts_with_a_wrong_clock_waits_for_a_majority_and_takes_its_time(long own)
    {
        Respond(2, 0);
        Update(own);
        Assert.Equal(ClockStatus.Unknown, core.Status);

        Respond(3, 0);
        Update(own);
        Assert.Equal((ClockStatus.Verified, 0L, own), (core.Status, Error, core.SkewMicros));
    }

    [Fact]
    public void Without_a_majority_a_starting_node_takes_a_peers_verified_time()
    {
        core.OnResponse(new NodeId(2), new ClockMessage(now, now + TrueOffset, now + TrueOffset), now);
        Update(own: Day);

        Assert.Equal((ClockStatus.Verified, 0L), (core.Status, Error));
    }

    [Fact]
    public void Two_of_five_clocks_that_are_equally_wrong_are_outvoted()
    {
        members = 5;
        Respond(2, Day);
        Respond(3, 0);
        Update(own: Day);
        Assert.Equal(ClockStatus.Unknown, core.Status);

        Respond(4, 0);
        Respond(5, 0);
        Update(own: Day);
        Assert.Equal((ClockStatus.Verified, 0L), (core.Status, Error));
    }

    [Fact]
    public void A_correction_of_most_clocks_is_followed_backwards()
    {
        Respond(2, Day);
        Update(own: Day);

        Respond(2, 0);
        Update(own: 0);

        Assert.Equal(0, Error);
        Assert.Equal(((now + TrueOffset) / 1000) + 500, core.CeilingMs(now));
    }

    [Fact]
    public void A_delayed_response_does_not_move_the_time()
    {
        Respond(2, 0);
        Update(own: 0);
        var response = new ClockMessage(now, now + TrueOffset, 0);

        now += 2 * Second;
        core.OnResponse(new NodeId(2), response, now);
        core.OnResponse(new NodeId(3), response, now);
        Update(own: 0);

        Assert.Equal(0, Error);
    }

    [Fact]
    public void Old_readings_and_strangers_do_not_vote()
    {
        Respond(2, Day);
        now += ClockCore.MaxAgeMicros;
        Respond(9, Day);
        Update(own: Day);

        Assert.Equal(ClockStatus.Unknown, core.Status);
    }

    [Fact]
    public void After_a_second_without_a_majority_a_leader_assumes_the_earliest_clock_and_sets_no_shard_back()
    {
        for (var tick = 0; tick < 40; tick++)
        {
            Respond(2, 0);
            Update(own: Day, leads: tick >= 20);
            Assert.Equal(tick < 39 ? ClockStatus.Unknown : ClockStatus.Assumed, core.Status);
        }

        Assert.Equal((0L, long.MaxValue), (Error, core.CeilingMs(now)));
    }

    [Fact]
    public void A_single_node_follows_its_own_clock()
    {
        members = 1;
        Update(own: Day);

        Assert.Equal((ClockStatus.Verified, Day), (core.Status, Error));
    }

    [Fact]
    public void A_message_survives_the_wire_and_a_short_frame_is_rejected()
    {
        var frame = new ArrayBufferWriter<byte>();
        new ClockMessage(1, 2, 3).Write(frame);

        Assert.Equal(new ClockMessage(1, 2, 3), ClockMessage.Read(frame.WrittenSpan));
        Assert.Null(ClockMessage.Read(frame.WrittenSpan[..^1]));
    }

    private void Respond(ulong peer, long error) =>
        core.OnResponse(new NodeId(peer), new ClockMessage(now, now + TrueOffset + error, 0), now);

    private void Update(long own, bool leads = false)
    {
        now += 50_000;
        core.Update(now, now + TrueOffset + own, Enumerable.Range(1, members).Select(n => new NodeId((ulong)n)).ToHashSet(), leads);
    }
}
