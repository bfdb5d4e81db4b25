using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class SilencesTests
{
    private readonly Silences silences = new();

    [Fact]
    public void A_silence_lasts_across_timeouts_until_the_server_is_heard()
    {
        silences.Unanswered("a", At(1), At(3));
        silences.Unanswered("a", At(4), At(6));
        silences.Heard("a", At(0.5).At, At(7));
        Assert.Equal(9000, silences.LongestMs("a", At(8).At, At(10)));

        silences.Heard("a", At(30).At, At(32));
        silences.Answered("a", At(33), At(33.25));

        Assert.Equal((29_000, 250), (silences.LongestMs("a", At(29).At, At(40)), silences.LongestMs("a", At(31).At, At(40))));
    }

    [Fact]
    public void A_closed_connection_and_a_pause_of_this_process_are_no_silence()
    {
        silences.Unanswered("a", At(1), At(1.1));
        silences.Unanswered("a", At(2), At(20) with { Running = At(2.25).Running });

        Assert.Null(silences.LongestMs("a", At(0).At, At(30)));
    }

    private static ProbeTime At(double seconds) => new(DateTimeOffset.UnixEpoch.AddSeconds(seconds), TimeSpan.FromSeconds(seconds));
}
