using System.Collections.Frozen;
using ShardConsole.NodeAgent.Membership;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.NodeAgent.Membership;

/// <summary>Nodes 1 to 3 hold the meta group. The gossip of node n is n seconds old.</summary>
public sealed class MigrationHearsayTests
{
    [Fact]
    public void The_list_is_a_live_replica_s_and_the_copied_bytes_are_the_source_s()
    {
        var status = Merge(
            Member(1, MemberState.Dead, new(7, MigrationPhase.Preparing, 10), new(6, MigrationPhase.Cleaning, 99)),
            Member(2, MemberState.Alive, new MigrationGossip(7, MigrationPhase.Verifying, 0)),
            Member(4, MemberState.Alive, new(7, MigrationPhase.Shadowing, 500), new(5, MigrationPhase.Shadowing, 1)))!;

        Assert.Equal([new GossipedMigration(7, MigrationPhase.Verifying, 500)], status.Migrations);
        Assert.Equal((new NodeId(2), 2000, false), (status.ReportedBy, status.AgeMs, status.IsTruncated));
    }

    [Fact]
    public void Without_a_live_replica_the_last_one_heard_counts()
    {
        var full = Enumerable.Range(1, NodeGossip.MaxMigrations).Select(id => new MigrationGossip((ulong)id, MigrationPhase.Preparing, 0));

        var status = Merge(Member(3, MemberState.Dead), Member(2, MemberState.Dead, [.. full]), Member(4, MemberState.Alive))!;

        Assert.Equal((new NodeId(2), 2000, true), (status.ReportedBy, status.AgeMs, status.IsTruncated));
    }

    [Fact]
    public void Without_gossip_of_any_replica_nothing_is_claimed() =>
        Assert.Null(Merge(Member(1, MemberState.Alive) with { GossipVersion = 0 }, Member(4, MemberState.Alive)));

    [Fact]
    public void A_source_publishes_its_progress_until_it_stops_reporting()
    {
        var progress = new SourceProgress();
        progress.Note(7, 500, 0);
        progress.Note(6, 100, 0);
        MigrationGossip logged = new(7, MigrationPhase.Verifying, 0);

        Assert.Equal([logged with { CopiedBytes = 500 }], progress.Publish([logged], 1));
        Assert.Equal([new(7, MigrationPhase.Shadowing, 500), new(6, MigrationPhase.Shadowing, 100)], progress.Publish(null, 1));
        Assert.Empty(progress.Publish(null, 6_000_000));
    }

    private static MemberView Member(int number, MemberState state, params MigrationGossip[] migrations) =>
        new(SwimNetwork.Meta(number), state, 1, new NodeGossip { Migrations = [.. migrations] }, 1, 0);

    private static GossipedMigrations? Merge(params MemberView[] members) => MigrationHearsay.Merge(
        new MembershipView(new NodeId(4), members.ToFrozenDictionary(m => m.Id), 0),
        [new NodeId(1), new NodeId(2), new NodeId(3)],
        node => 1000 * (long)node.Value);
}
