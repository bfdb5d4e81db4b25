using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;
using static ShardConsole.Unit.ControlPlane.Sharding.Members.MemberWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

/// <summary>Three founders with twelve shards; n4 has joined with four of its own.</summary>
public sealed class MembershipPlansTests : IDisposable
{
    private readonly PlanWorld world = new();

    public MembershipPlansTests()
    {
        var state = Of(["", "", "", ""], founders: 3);
        world.Fleet.State = state with
        {
            Map = state.Map.Apply(new ShardsBorn([S(13), S(14), S(15), S(16)], N(4))),
            ReplicaChanges = [.. Enumerable.Range(13, 4).Select(s => Change((ulong)s, GroupId.Of(S(s)), [4], [4, 1 + (s % 3), 1 + ((s + 1) % 3)]))],
        };
    }

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task The_plan_of_a_newcomer_is_proposed_once_and_goes_the_way_of_every_plan()
    {
        await world.Membership.LookAsync(default);
        await world.Membership.LookAsync(default);

        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Assert.Equal((PlanState.Proposed, PlanKinds.Membership), (plan.State, plan.Plan.Kind));
        Assert.All(plan.Plan.Moves, m => Assert.True(m.To.Value > 12));
        Assert.True((await world.Desk.ApproveAsync(plan.Id, plan.Etag, null, "ann", "", default)).Done);
        Assert.Equal(PlanState.Approved, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task An_automatic_fill_waits_for_an_open_plan_that_it_would_replace()
    {
        await world.Membership.LookAsync(default);
        var fill = Assert.Single(await world.Plans.ListAsync(default)).Plan;
        var other = await world.ProposeAsync(new Plan(fill.Kind, fill.MadeAt, fill.Epoch, "another fill", [fill.Moves[0] with { To = S(12) }], fill.Preconditions));

        world.Real.Advance(TimeSpan.FromMinutes(1));
        await world.Membership.LookAsync(default);
        Assert.Equal(PlanState.Proposed, (await world.FindAsync(other.Plan)).State);

        await world.Desk.RejectAsync(other.Id, null, "ann", "no", default);
        await world.Membership.LookAsync(default);
        Assert.Equal(fill.Moves.Length, Assert.Single(await world.Plans.InAsync([PlanState.Proposed], default)).Plan.Moves.Length);
    }

    [Fact]
    public async Task What_constraints_forbid_is_left_out_and_the_rest_can_be_approved()
    {
        await world.Membership.LookAsync(default);
        var free = Assert.Single(await world.Plans.ListAsync(default)).Plan;
        int[] pair = [free.Moves[0].Segment.Value, world.Fleet.State.Map.Owners.Select((o, s) => (o, s)).First(x => x.o == free.Moves[0].From && free.Moves.All(m => m.Segment.Value != x.s)).s];
        int pinned = free.Moves[1].Segment.Value;
        await world.SetAsync(v => v with { Constraints = [new ConstraintRule("pair", ConstraintKind.Together, true, pair, []), new ConstraintRule("billing", ConstraintKind.Pin, true, [pinned], [])] });

        var made = await world.Desk.ForMemberAsync(N(4), false, "ann", default);

        var plan = (await world.Plans.FindAsync(made.Id!, default))!;
        Assert.Equal(free.Moves.Select(m => m.Segment).Skip(2), plan.Plan.Moves.Select(m => m.Segment));
        Assert.Contains("as far as the rules allow (segment ", plan.Plan.Reason, StringComparison.Ordinal);
        Assert.True((await world.Desk.ApproveAsync(plan.Id, plan.Etag, null, "ann", "", default)).Done);
    }

    [Fact]
    public async Task A_plan_for_load_and_one_of_a_member_leave_each_other_alone()
    {
        await world.Membership.LookAsync(default);
        var load = PlanWorld.Of("load", 2);
        await world.Plans.ProposeAsync(load, new PlanFindings(0, null, null, 0, 0, 1, null, null, [], [], ""), "planner", default);
        await world.Plans.NothingToDoAsync(TestClock.Start, 1, "calm", new PlanFindings(0, null, null, 0, 0, 1, null, null, [], [], ""), "planner", default);

        var states = (await world.Plans.ListAsync(default)).ToDictionary(p => p.Plan.Kind, p => p.State);
        Assert.Equal((PlanState.Proposed, PlanState.Expired), (states[PlanKinds.Membership], states[load.Kind]));
    }

    [Fact]
    public async Task What_a_person_rejected_is_not_proposed_again_until_one_asks()
    {
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Assert.True((await world.Desk.RejectAsync(plan.Id, null, "ann", "later", default)).Done);

        await world.Membership.LookAsync(default);
        Assert.Single(await world.Plans.ListAsync(default));

        world.Real.Advance(TimeSpan.FromSeconds(1));
        Assert.True((await world.Desk.ForMemberAsync(N(4), false, "ann", default)).Done);
        Assert.Equal(2, (await world.Plans.ListAsync(default)).Count);
    }

    [Fact]
    public async Task A_drained_member_has_a_plan_until_the_shards_that_go_own_nothing()
    {
        Own(N(4));
        world.Fleet.State = world.Fleet.State with { Draining = [N(4)], Retiring = [S(13), S(14), S(15), S(16)] };

        await world.Membership.LookAsync(default);

        var plan = Assert.Single(await world.Plans.ListAsync(default)).Plan;
        Assert.All(plan.Moves, m => Assert.Equal(S(13), m.From));
        Assert.Equal("nothing-to-do", (await world.Desk.ForMemberAsync(N(2), false, "ann", default)).Code);
    }

    [Fact]
    public async Task A_plan_that_fills_a_member_ends_when_that_is_drained()
    {
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        world.Fleet.State = world.Fleet.State with { Draining = [N(4)], Retiring = [S(13), S(14), S(15), S(16)] };

        for (var i = 0; i < 3; i++)
        {
            await world.Membership.LookAsync(default);
        }

        var ended = await world.FindAsync(plan.Plan);
        Assert.Equal((PlanState.Stale, "its target shards are being removed with their node"), (ended.State, ended.Log[^1].Reason));
    }

    [Theory]
    [InlineData(false, false, "the drain of n4 has ended")]
    [InlineData(true, false, "the drain of n4 has ended")]
    [InlineData(true, true, "the shards of n4 stay, because other nodes now hold their replicas")]
    public async Task With_a_drain_its_plan_ends_also_while_it_runs(bool runs, bool isDead, string reason)
    {
        Own(N(4));
        world.Fleet.State = world.Fleet.State with { Draining = [N(4)], Retiring = [S(13), S(14), S(15), S(16)] };
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        if (runs)
        {
            Assert.True((await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Done);
            await world.Driver().TurnAsync(default);
        }

        // One look may be at a node that has not heard of the drain.
        var during = world.Fleet.State;
        world.Fleet.State = during with { Draining = isDead ? [N(4)] : [], Retiring = [] };
        await world.Membership.LookAsync(default);
        world.Fleet.State = during;
        await world.Membership.LookAsync(default);
        Assert.Equal(runs ? PlanState.Running : PlanState.Proposed, (await world.FindAsync(plan.Plan)).State);

        world.Fleet.State = during with { Draining = isDead ? [N(4)] : [], Retiring = [] };
        for (var i = 0; i < 3; i++)
        {
            await world.Membership.LookAsync(default);
        }

        var ended = await world.FindAsync(plan.Plan);
        Assert.Equal((runs ? PlanState.Halted : PlanState.Stale, reason), (ended.State, ended.Log[^1].Reason));
    }

    [Fact]
    public async Task A_plan_that_has_moved_everything_is_not_halted_where_its_member_leaves_before_the_rollout_looks()
    {
        Own(N(4));
        world.Fleet.State = world.Fleet.State with { Draining = [N(4)], Retiring = [S(13), S(14), S(15), S(16)] };
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Assert.True((await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Done);
        await world.Driver().TurnAsync(default);

        var state = world.Fleet.State;
        world.Fleet.State = state with
        {
            Map = plan.Plan.Moves.Aggregate(state.Map, (map, m) => map.Apply(new SegmentMoved(m.Segment, m.To, "moved"))),
            Nodes = [.. state.Nodes.Where(n => n.Id != N(4))], Draining = [], Retiring = [],
        };
        for (var i = 0; i < 3; i++)
        {
            await world.Membership.LookAsync(default);
        }

        Assert.Equal(PlanState.Running, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task An_ended_plan_is_taken_back_by_a_plan_of_its_own_as_far_as_it_still_stands()
    {
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Assert.Equal("conflict", (await world.Desk.UndoAsync(plan.Id, "ann", default)).Code);
        var moved = plan.Plan.Moves[0];
        var done = plan with { State = PlanState.Done, Moves = [.. plan.Moves.Select(m => { m.Outcome = m.Number <= 2 ? "done" : "cancelled"; return m; })] };
        world.Fleet.State = world.Fleet.State with { Map = world.Fleet.State.Map.Apply(new SegmentMoved(moved.Segment, moved.To, "plan")) };

        world.Real.Advance(TimeSpan.FromSeconds(1));
        var outcome = await world.Membership.UndoAsync(done, "ann", default);

        // The second one stands elsewhere again.
        var back = Assert.Single((await world.Plans.FindAsync(outcome.Id!, default))!.Plan.Moves);
        Assert.Equal((moved.Segment, moved.To, moved.From), (back.Segment, back.From, back.To));
    }

    [Fact]
    public async Task An_edited_plan_keeps_its_kind()
    {
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));

        world.Real.Advance(TimeSpan.FromSeconds(1));
        var outcome = await world.Desk.EditAsync(plan.Id, null, [], [1, 2], "ann", "two first", default);

        var edited = (await world.Plans.FindAsync(outcome.Id!, default))!;
        Assert.Equal((PlanKinds.Membership, PlanState.Proposed, plan.Id), (edited.Plan.Kind, edited.State, edited.Findings.MadeFrom));
        Assert.Equal(new PlanSize(plan.Plan.ActionCount, plan.Findings.Bytes), edited.Facts.CutFrom);
        Assert.Equal(plan.Plan.Moves.Take(2).Select(m => m.Segment), edited.Plan.Moves.Select(m => m.Segment));
        Assert.Equal(PlanState.Expired, (await world.FindAsync(plan.Plan)).State);

        // Made anew it is the member's whole plan again.
        world.Real.Advance(TimeSpan.FromSeconds(1));
        var refreshed = (await world.Plans.FindAsync((await world.Desk.RefreshAsync(edited.Id, "ann", default)).Id!, default))!;
        Assert.Equal(plan.Plan.Moves.Select(m => m.Segment), refreshed.Plan.Moves.Select(m => m.Segment));
    }

    [Fact]
    public async Task The_replicas_of_a_dead_member_get_a_plan_once_it_has_been_dead_for_long_enough()
    {
        Own(N(4));
        Die(N(3), seconds: 59);
        await world.Membership.LookAsync(default);
        Assert.Empty(await world.Plans.ListAsync(default));

        Die(N(3), seconds: 60);
        await world.Membership.LookAsync(default);
        await world.Membership.LookAsync(default);

        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Assert.Equal((PlanKinds.Membership, "Replaces the replicas of n3: 12 replica replacements on 1 other node."), (plan.Plan.Kind, plan.Plan.Reason));
        Assert.All(plan.Plan.Replacements, r => Assert.Equal((N(3), N(4), ReplacementCause.Dead), (r.From, r.To, r.Cause)));
        Assert.StartsWith("n3 has been down for 60 s; ", plan.Plan.Replacements[0].Reason, StringComparison.Ordinal);

        // What was rejected stays so for this death.
        Assert.True((await world.Desk.RejectAsync(plan.Id, null, "ann", "it comes back", default)).Done);
        world.Real.Advance(TimeSpan.FromSeconds(5));
        Die(N(3), seconds: 65);
        await world.Membership.LookAsync(default);
        Assert.Single(await world.Plans.ListAsync(default));
        world.Real.Advance(TimeSpan.FromHours(1));
        Die(N(3), seconds: 65);
        await world.Membership.LookAsync(default);
        Assert.Equal(2, (await world.Plans.ListAsync(default)).Count);
    }

    [Fact]
    public async Task A_drained_member_s_replicas_are_the_cluster_s_own_business()
    {
        Own(N(4));
        Die(N(3), seconds: 600);
        world.Fleet.State = world.Fleet.State with { Draining = [N(3)] };

        await world.Membership.LookAsync(default);

        Assert.Empty(await world.Plans.ListAsync(default));
    }

    [Fact]
    public async Task Members_that_wait_at_once_each_keep_their_own_plan()
    {
        Die(N(3), seconds: 60);
        await world.Membership.LookAsync(default);
        await world.Membership.LookAsync(default);

        var plans = await world.Plans.ListAsync(default);
        Assert.Equal([PlanState.Proposed, PlanState.Proposed], plans.Select(p => p.State));
        Assert.Equal([0, 12], plans.Select(p => p.Plan.Replacements.Count(r => r.Cause != ReplacementCause.Fill)).Order());
    }

    [Fact]
    public async Task A_new_node_gets_its_share_of_the_replicas_before_any_segment()
    {
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);
        using var driver = world.Driver();

        await driver.TurnAsync(default);
        await driver.TurnAsync(default);

        // With its own four, that is a quarter of the 48 replicas.
        Assert.Equal(Enumerable.Repeat(N(4), 8), plan.Plan.Replacements.Select(r => r.To));
        Assert.NotEmpty(world.Fleet.Asked);
        Assert.Empty(world.Fleet.Started);
    }

    [Fact]
    public async Task A_fill_waits_for_a_node_that_is_down_and_names_it()
    {
        await world.Membership.LookAsync(default);
        var plan = Assert.Single(await world.Plans.ListAsync(default));
        Die(N(2), seconds: 10);
        using var driver = world.Driver();

        Assert.True((await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Done);
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);

        Assert.Equal(new PlanWait(PlanWaitKind.NodeDown, "node n2 is down"), (await world.FindAsync(plan.Plan)).Findings.Wait);
        Assert.Empty(world.Fleet.Asked);
    }

    [Fact]
    public async Task An_edit_leaves_replacements_out_and_numbers_the_rest_anew()
    {
        var made = await world.Desk.ForMemberAsync(N(2), true, "ann", default);
        var plan = (await world.Plans.FindAsync(made.Id!, default))!;

        world.Real.Advance(TimeSpan.FromSeconds(1));
        var edited = (await world.Plans.FindAsync((await world.Desk.EditAsync(plan.Id, null, [1, 3], [], "ann", "", default)).Id!, default))!;

        Assert.Equal(plan.Plan.Replacements.Where(r => r.Number is not (1 or 3)).Select(r => r.Shard), edited.Plan.Replacements.Select(r => r.Shard));
        Assert.Equal(Enumerable.Range(1, edited.Plan.ActionCount), edited.Plan.Replacements.Select(r => r.Number));
        Assert.Equal(PlanState.Expired, (await world.FindAsync(plan.Plan)).State);
    }

    private void Die(NodeId node, double seconds)
    {
        var state = world.Fleet.State;
        var now = world.Real.GetUtcNow();
        world.Fleet.State = state with { AnsweredAt = now, Nodes = [.. state.Nodes.Select(n => n.Id == node ? n with { Health = NodeHealth.Dead, HeardAt = now.AddSeconds(-seconds) } : n)] };
    }

    private void Own(NodeId node) => world.Fleet.State = world.Fleet.State with
    {
        Map = Enumerable.Range(0, 4).Aggregate(world.Fleet.State.Map, (map, i) => map.Apply(new SegmentMoved(new SegmentId((ushort)i), world.Fleet.State.Map.Shards.First(s => s.PreferredLeader == node).Id, "its share"))),
    };
}
