using ShardConsole.NodeAgent.Coordination.AntiEntropy;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.NodeAgent.Coordination.AntiEntropy;

public sealed class CheckSuccessionTests
{
    private static readonly GroupId Group = new(1);

    private readonly CheckSuccession succession = new(Group);

    [Fact]
    public void A_leader_announces_the_start_and_the_end_of_a_check_once()
    {
        var group = new CheckGroup();
        Assert.Null(succession.OnLeading(group.Core.OpenFor));

        group.Core.Begin("ann");
        Assert.Equal(new OpenCheck(Group, "ann"), succession.OnLeading(group.Core.OpenFor));
        group.Step();
        Assert.Null(succession.OnLeading(group.Core.OpenFor));
        group.RunToEnd();

        Assert.Equal(new OpenCheck(Group, null), AntiEntropyMessage.Decode(succession.OnLeading(group.Core.OpenFor)!.Encode()));
    }

    [Fact]
    public void A_deposed_leader_reports_the_interruption_and_reminds_its_successor_until_the_check_ends()
    {
        succession.OnDeposed("ann", nowMs: 0, unixMs: 7);

        Assert.Equal((CheckOutcome.Incomplete, "ann"), (succession.Interrupted!.Outcome, succession.Interrupted.By));
        Assert.Equal(new OpenCheck(Group, "ann"), succession.OnFollowing(3000));
        Assert.Null(succession.OnFollowing(3001));

        succession.OnAnnounced(null, 4000);
        Assert.Null(succession.Interrupted);
        Assert.Null(succession.OnFollowing(60_000));
    }

    [Fact]
    public void Reminders_to_a_leader_that_ignores_them_end()
    {
        succession.OnAnnounced("ann", 0);

        Assert.Equal(1000, Enumerable.Range(1, 2000).Count(minute => succession.OnFollowing(minute * 60_000L) is not null));
    }
}
