using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.EndToEnd.Fleets;

/// <summary>What the code above <see cref="IFleet"/> relies on. Every fleet runs this suite, on one cluster of three nodes.</summary>
public abstract class FleetContract(FleetHost host)
{
    private const string By = "contract";
    private const string Reason = "test";

    private static int lastSegment;

    private IFleet Fleet
    {
        get
        {
            Assert.SkipWhen(host.Missing is not null, host.Missing ?? "");
            return host.Fleet;
        }
    }

    [Fact]
    public void The_state_gives_every_segment_a_shard_whose_replicas_are_members()
    {
        var state = Fleet.State;

        Assert.NotEmpty(state.ClusterId);
        Assert.NotEmpty(state.Map.Owners);
        Assert.All(state.Map.Owners, owner => Assert.NotNull(state.Map.Find(owner)));
        Assert.All(state.Map.Shards, shard => Assert.Contains(state.LeaderOf(shard.Id), shard.Replicas));
        Assert.All(state.Map.Shards.SelectMany(s => s.Replicas), node => Assert.NotNull(state.Find(node)));
        Assert.Equal(state.Nodes.Select(n => n.Member.Name).Order(StringComparer.Ordinal), state.Nodes.Select(n => n.Member.Name));
    }

    [Fact]
    public async Task A_cluster_with_all_of_its_nodes_has_the_status_ok()
    {
        Assert.NotEmpty(Fleet.State.Nodes);

        await Eventually.TrueAsync(
            "the status is ok", () => Task.FromResult(host.Queries.Summary().Status == ClusterStatus.Ok),
            () => host.Queries.Summary().StatusReason);
    }

    [Fact]
    public async Task The_load_of_every_node_reaches_the_sink()
    {
        Assert.NotEmpty(Fleet.State.Nodes);
        var reported = new ConcurrentDictionary<NodeId, bool>();
        void Note(LoadReport report) => reported[report.Node] = true;
        host.Sink.Taken += Note;

        var state = await host.UntilAsync("three nodes have reported", _ => reported.Count >= 3);

        host.Sink.Taken -= Note;
        Assert.Equal(state.Nodes.Select(n => n.Id).Order(), reported.Keys.Order());
    }

    [Fact]
    public async Task A_move_starts_once_however_often_it_is_requested_and_changes_the_owner()
    {
        var (move, epoch) = (NewMove(), Fleet.State.Map.Epoch);

        var (first, second) = (await StartAsync(move), await StartAsync(move));
        var state = await MovedAsync(first.Id);

        Assert.Equal((true, first.Id), (second.Accepted, second.Id));
        Assert.Equal(first.Id, Assert.Single(state.Migrations, m => m.PlanHash == move.PlanHash).Id);
        Assert.Equal(move.To, state.Map.OwnerOf(move.Segment));
        Assert.True(state.Map.Epoch > epoch);
        Assert.Equal(FleetRefusal.TooLate, (await ChangeAsync(first.Id, MoveChange.Cancel)).Refusal);
        Assert.Equal(Fleet.Capabilities.RetainsCopies, (await ChangeAsync(first.Id, MoveChange.Finish)).Accepted);
        await InPhaseAsync(first.Id, MigrationPhase.Done);
        Assert.Equal(first.Id, (await StartAsync(move)).Id);
    }

    [Fact]
    public async Task A_rollback_returns_the_segment_to_its_source()
    {
        var (move, maps) = (NewMove(), host.Services.GetRequiredService<IMapHistory>());
        Task RecordedAsync(ShardId owner) => Eventually.TrueAsync(
            "the owner is recorded", () => Task.FromResult(maps.Timeline is { Start: not null } timeline
                && timeline.Latest.Owners[move.Segment.Value] == owner));
        await RecordedAsync(move.From);
        var started = await StartAsync(move);
        await MovedAsync(started.Id);
        await RecordedAsync(move.To);

        var rollback = await ChangeAsync(started.Id, MoveChange.Rollback);

        Assert.Null(rollback.Refusal);
        Assert.NotEqual(started.Id, rollback.Id);
        await host.UntilAsync("the source owns the segment again", state => state.Map.OwnerOf(move.Segment) == move.From);
        await RecordedAsync(move.From);
        var recorded = maps.Timeline.Versions.SelectMany(version => version.Changes).Where(c => c.Segments.Contains(move.Segment));
        Assert.Equal([(move.To, move.PlanHash), (move.From, move.PlanHash)], recorded.Select(c => (c.To, c.Plan ?? "")));
    }

    [Fact]
    public async Task A_batch_is_answered_in_order_and_a_refusal_does_not_stop_the_other_moves()
    {
        var (wrongSource, toItself, valid) = (NewMove(), NewMove(), NewMove());

        var answers = await Fleet.StartMovesAsync(
            [wrongSource with { From = wrongSource.To, To = wrongSource.From }, toItself with { To = toItself.From }, valid], default);

        Assert.Equal([FleetRefusal.NotOwner, FleetRefusal.SameShard, null], answers.Select(a => a.Refusal));
        Assert.All(answers.Take(2), a => Assert.Equal((Retry.Never, false), (a.Retry, string.IsNullOrEmpty(a.Detail))));
    }

    [Fact]
    public async Task A_halt_shows_at_once_and_defers_new_moves_until_it_is_lifted()
    {
        var move = NewMove();

        Assert.True((await Fleet.SetHaltAsync(new SetHalt(true, By, Reason), default)).Accepted);
        var (halted, refused) = (Fleet.State, await StartAsync(move));
        Assert.True((await Fleet.SetHaltAsync(new SetHalt(false, By, Reason), default)).Accepted);

        Assert.Equal((true, By), (halted.Halted, halted.HaltedBy));
        Assert.Equal((FleetRefusal.Halted, Retry.Queued), (refused.Refusal, refused.Retry));
        Assert.True((await StartAsync(move)).Accepted);
    }

    [Fact]
    public async Task New_limits_show_at_once()
    {
        var limits = Fleet.State.Limits with { MaxConcurrentMoves = 7 };

        Assert.True((await Fleet.SetLimitsAsync(limits, default)).Accepted);

        Assert.Equal(limits, Fleet.State.Limits);
    }

    [Fact]
    public async Task An_unknown_migration_is_refused() =>
        Assert.Equal(FleetRefusal.UnknownMigration, (await ChangeAsync(987_654_321, MoveChange.Pause)).Refusal);

    [Fact]
    public async Task Leadership_goes_to_the_requested_replica()
    {
        var replicas = Optional<IReplicaControl>();
        var shard = Fleet.State.Map.Shards[^1];
        var transfer = new TransferLeader(shard.PreferredLeader, shard.Replicas.First(n => n != shard.PreferredLeader), By, Reason);

        Assert.Null((await replicas.TransferLeaderAsync(shard.Id, transfer, default)).Refusal);
        await host.UntilAsync("the new leader leads", state => state.ClaimedLeaderOf(shard.Id) == transfer.To);

        Assert.Null((await replicas.TransferLeaderAsync(shard.Id, transfer, default)).Refusal);
        Assert.Equal(FleetRefusal.UnknownShard, (await replicas.TransferLeaderAsync(new ShardId(999), transfer, default)).Refusal);
        Assert.Equal(FleetRefusal.UnknownChange, (await replicas.CancelReplicasAsync(987_654_321, By, Reason, default)).Refusal);
    }

    [Fact]
    public async Task Only_an_empty_member_may_leave()
    {
        var members = Optional<IMemberControl>();

        var holding = await members.ChangeMemberAsync(Fleet.State.Nodes[0].Id, MemberChange.Leave, By, Reason, default);
        var stranger = await members.ChangeMemberAsync(new NodeId(987_654_321), MemberChange.Drain, By, Reason, default);

        Assert.Equal((FleetRefusal.NotEmpty, FleetRefusal.NotMember), (holding.Refusal, stranger.Refusal));
    }

    [Fact]
    public async Task A_consistency_check_ends_with_a_result()
    {
        var integrity = Optional<IIntegrity>();
        var shard = Fleet.State.Map.Shards[0].Id;

        Assert.Equal([shard], await integrity.CompareAsync(shard, By, Reason, default));
        await host.UntilAsync("the check has ended", state => state.Integrity.Shards.Any(s => s.Shard == shard && s.Last is not null));

        Assert.Equal(FleetRefusal.NoOrphan, (await integrity.DropOrphanAsync(new SegmentId(0), By, Reason, default)).Refusal);
    }

    private T Optional<T>()
    {
        Assert.SkipUnless(Fleet is T, $"This fleet has no {typeof(T).Name}.");
        return (T)Fleet;
    }

    /// <summary>A valid move of a segment that no other test uses.</summary>
    private StartMigration NewMove()
    {
        var (segment, map) = (new SegmentId((ushort)Interlocked.Increment(ref lastSegment)), Fleet.State.Map);
        var from = map.OwnerOf(segment);
        return new StartMigration($"{segment.Value:x64}", 1, segment, from, map.Shards.First(s => s.Id != from).Id, By, Reason);
    }

    private async Task<FleetAnswer> StartAsync(StartMigration move) => Assert.Single(await Fleet.StartMovesAsync([move], default));

    private Task<FleetAnswer> ChangeAsync(ulong migration, MoveChange change) =>
        Fleet.ChangeMoveAsync(migration, change, By, Reason, default);

    /// <summary>Waits until a move can be rolled back. The window opens when the target serves, a moment after the commit.</summary>
    private Task<FleetState> MovedAsync(ulong migration) => host.UntilAsync(
        $"migration {migration} has moved its segment",
        state => state.Migrations.Any(m =>
            m.Id == migration && (Fleet.Capabilities.RetainsCopies ? m.RetainUntilUnixMs > 0 : m.Phase == MigrationPhase.Done)));

    private Task<FleetState> InPhaseAsync(ulong migration, MigrationPhase phase) =>
        host.UntilAsync($"migration {migration} is {phase}", state => state.Migrations.Any(m => m.Id == migration && m.Phase == phase));
}

/// <summary>The tests share a cluster and one of them halts it, so they run one at a time.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class FleetContractCollection;

[Collection<FleetContractCollection>]
public sealed class AgentFleetContractTests(AgentFleetHost host) : FleetContract(host), IClassFixture<AgentFleetHost>;

[Collection<FleetContractCollection>]
[Trait("Tier", "Slow")]
public sealed class SimulatedFleetContractTests(SimulatedFleetHost host) : FleetContract(host), IClassFixture<SimulatedFleetHost>;

[Collection<FleetContractCollection>]
public sealed class ValkeyFleetContractTests(ValkeyFleetHost host) : FleetContract(host), IClassFixture<ValkeyFleetHost>;
