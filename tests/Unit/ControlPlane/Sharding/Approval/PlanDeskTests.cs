using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class PlanDeskTests : IDisposable
{
    private readonly PlanWorld world = new();

    public void Dispose() => world.Dispose();

    [Fact]
    public async Task An_approved_plan_starts_now_and_is_audited()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));

        var outcome = await world.Desk.ApproveAsync(plan.Id[..6], plan.Etag, null, "ann", "looks right", default);

        var kept = await world.FindAsync(plan.Plan);
        Assert.Equal(new Outcome(null, $"Approved plan {plan.Id[..4]}.", plan.Id), outcome);
        Assert.Equal((PlanState.Approved, TestClock.Start), (kept.State, kept.StartAt));
        Assert.Equal(new PlanLogEntry(TestClock.Start, PlanState.Approved, "ann", "looks right"), kept.Log[^1]);
        var audit = (await world.Audit.ListAsync(0, 10, default))[0];
        Assert.Equal(("ann", "plan-approved", plan.Id, "looks right"), (audit.By, audit.Action, audit.Subject, audit.Detail));
    }

    [Fact]
    public async Task A_plan_promises_the_peak_of_the_node_that_is_the_busiest_with_it()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        var known = plan with { Findings = plan.Findings with { Nodes = [new NodeFinding("a", 0.9, 0.6), new NodeFinding("b", 0.3, 0.65), new NodeFinding("c", null, null)] } };

        Assert.Equal(0.65, PlanViews.Summary(known, world.Fleet.State, world.Settings.Now, TestClock.Start).PeakAfter);
    }

    [Fact]
    public async Task A_waiting_plan_stops_warning_of_a_memory_limit_once_that_is_known()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        var warned = plan with { Findings = plan.Findings with { Doubts = new PlanDoubts(["n2"], null, 0, false) } };

        Assert.Empty(PlanViews.Summary(warned, world.Fleet.State, world.Settings.Now, TestClock.Start).Warnings);
        Assert.Single(PlanViews.Summary(warned with { State = PlanState.Done }, world.Fleet.State, world.Settings.Now, TestClock.Start).Warnings);
    }

    [Fact]
    public async Task A_plan_whose_segment_has_another_owner_is_stale_and_says_which()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2, 4));
        world.Fleet.State = world.Fleet.State with { Map = world.Fleet.Moved(new SegmentId(4), Reports.S2) };

        var outcome = await world.Desk.ApproveAsync(plan.Id, plan.Etag, null, "ann", "", default);

        const string Why = "epoch 2: segment 4 belongs to s-02, the plan moves it from s-01";
        var kept = await world.FindAsync(plan.Plan);
        Assert.Equal("stale", outcome.Code);
        Assert.Contains(Why, outcome.Detail, StringComparison.Ordinal);
        Assert.Equal((PlanState.Stale, Why), (kept.State, kept.Log[^1].Reason));
        var again = await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);
        Assert.Equal("stale", again.Code);
        Assert.Contains(Why, again.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_another_plan_is_to_move_is_no_other_forecast()
    {
        // Segment 2 is all the load of s-01 and is to go; the second plan was made for what comes after that, and brings s-01 something else.
        await MeasureAsync();
        var one = PlanWorld.Of("one", 2);
        var first = await world.ProposeAsync(new Plan(one.Kind, one.MadeAt, one.Epoch, one.Reason, one.Moves, one.Preconditions with { ShardPeaks = [200, 0] }));
        Assert.Equal(PlanState.Scheduled, (await world.Desk.ApproveAsync(first.Id, null, TestClock.Start.AddHours(1), "ann", "", default)).Done ? (await world.FindAsync(first.Plan)).State : PlanState.Stale);
        var move = new Move(1, new SegmentId(3), Reports.S2, Reports.S1, 40, 1000, "because");
        var second = await world.ProposeAsync(new Plan("load", TestClock.Start, 1, "two", [move], new PlanPreconditions([Reports.S1, Reports.S2], [Reports.N1, Reports.N2], 0.35, [0, 200], 250)));

        Assert.Equal(new Outcome(null, $"Approved plan {second.Id[..4]}.", second.Id), await world.Desk.ApproveAsync(second.Id, null, null, "ann", "", default));
    }

    [Fact]
    public async Task How_long_a_plan_takes_is_told_by_the_limits_of_the_moment()
    {
        // Two moves of 1000 bytes between the same two shards.
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2, 4));
        async Task<double[]> SecondsAsync(MigrationLimits limits)
        {
            world.Fleet.State = world.Fleet.State with { Limits = limits };
            return [(await world.Desk.ListAsync(default)).Single().Seconds, (await world.Desk.FindAsync(plan.Id, default))!.Summary.Seconds];
        }

        var beside = new PlanningOptions().SecondsPerMove;
        Assert.Equal([beside + 20, beside + 20], await SecondsAsync(MigrationLimits.Default with { ClusterBytesPerSecond = 100 }));
        Assert.Equal([beside + 2, beside + 2], await SecondsAsync(MigrationLimits.Default with { ClusterBytesPerSecond = 1000 }));
    }

    [Fact]
    public async Task A_plan_that_follows_a_change_of_limits_is_judged_by_the_new_ones()
    {
        // Nine tenths of a node's memory are outside of the comfort zone that was in force when the scores were made.
        await MeasureAsync();
        await world.SetAsync(v => v with { ComfortZone = 1 });
        var move = new Move(1, new SegmentId(3), Reports.S2, Reports.S1, 40, 900_000_000, "because");
        var plan = await world.ProposeAsync(new Plan("load", TestClock.Start, 1, "large", [move], new PlanPreconditions([Reports.S1, Reports.S2], [Reports.N1, Reports.N2], 0.35, [200, 0], 250)));

        Assert.Equal(new Outcome(null, $"Approved plan {plan.Id[..4]}.", plan.Id), await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default));
    }

    [Fact]
    public async Task That_some_segments_need_nothing_says_nothing_of_a_plan_for_others()
    {
        await MeasureAsync();
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));

        var outcome = await world.Desk.MakeAsync("ann", [new SegmentId(5)], default);

        Assert.Contains("No limit is exceeded", outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(PlanState.Proposed, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task Segments_are_brought_together_by_a_plan_that_is_no_matter_of_load()
    {
        await MeasureAsync();
        world.Fleet.State = world.Fleet.State with { Map = world.Fleet.Moved(new SegmentId(4), Reports.S2) };
        await world.Scores.RefreshAsync(default);

        var outcome = await world.Desk.GatherAsync("ann", [new SegmentId(4), new SegmentId(6)], default);

        var plan = (await world.Plans.FindAsync(outcome.Id!, default))!;
        Assert.Equal((PlanKinds.Membership, PlanState.Proposed), (plan.Plan.Kind, plan.State));
        Assert.Equal(new SegmentId(4), Assert.Single(plan.Plan.Moves).Segment);
        Assert.StartsWith("Brings segments 4, 6 together in s-01", plan.Plan.Reason, StringComparison.Ordinal);
        Assert.Contains("has the same moves", (await world.Desk.RefreshAsync(plan.Id, "ann", default)).Detail, StringComparison.Ordinal);
        Assert.Equal(new Outcome("nothing-to-do", "These segments are already on one shard."), await world.Desk.GatherAsync("ann", [new SegmentId(2), new SegmentId(6)], default));
        Assert.Equal("invalid", (await world.Desk.GatherAsync("ann", [new SegmentId(2), new SegmentId(64)], default)).Code);
    }

    [Fact]
    public async Task A_refreshed_plan_says_which_one_it_was()
    {
        await MeasureAsync();
        var old = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.True((await world.Desk.RejectAsync(old.Id, null, "ann", "not now", default)).Done);

        var made = await world.Desk.RefreshAsync(old.Id, "ann", default);

        Assert.Equal(old.Id, (await world.Plans.FindAsync(made.Id!, default))!.Findings.MadeFrom);
    }

    [Fact]
    public async Task A_plan_that_uses_a_dead_node_is_stale()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        var nodes = world.Fleet.State.Nodes.Select(n => n.Id == Reports.N2 ? n with { Health = NodeHealth.Dead } : n).ToList();
        world.Fleet.State = world.Fleet.State with { Nodes = nodes };

        var outcome = await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);

        Assert.Equal("stale", outcome.Code);
        Assert.Contains("node n2 is down", outcome.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nothing_is_judged_before_the_cluster_was_heard()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        world.Fleet.State = FleetState.Unknown;

        var outcome = await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);

        Assert.Equal("unavailable", outcome.Code);
        Assert.Equal(PlanState.Proposed, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task The_planner_hears_which_segments_are_used_together()
    {
        world.Patterns.Known = [new SegmentLink(new SegmentId(1), new SegmentId(2), 5)];
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, Reports.Load(4, 30, 10, 2000)), default);

        var input = await world.Inputs.InputAsync(world.Settings.Now.Scoring, null, default);

        Assert.Equal(world.Patterns.Known, input!.Links);
    }

    [Fact]
    public async Task A_decision_on_a_state_that_was_not_looked_at_is_refused()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        await world.Desk.ApproveAsync(plan.Id, plan.Etag, TestClock.Start.AddHours(1), "ann", "", default);

        var outcome = await world.Desk.RejectAsync(plan.Id, plan.Etag, "bob", "no", default);

        Assert.Equal("changed", outcome.Code);
        Assert.Equal(PlanState.Scheduled, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task A_plan_for_later_is_scheduled_and_can_be_taken_off_the_schedule()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));

        await world.Desk.ApproveAsync(plan.Id, null, TestClock.Start.AddHours(1), "ann", "", default);
        var scheduled = await world.FindAsync(plan.Plan);
        var outcome = await world.Desk.UnscheduleAsync(plan.Id, "ann", default);

        Assert.Equal((PlanState.Scheduled, TestClock.Start.AddHours(1)), (scheduled.State, scheduled.StartAt));
        Assert.True(outcome.Done);
        var proposed = (await world.Desk.FindAsync(plan.Id, default))!.Summary;
        Assert.Equal((PlanState.Proposed, plan.StartAt, null), (proposed.State, proposed.StartAt, proposed.DecidedBy));
    }

    [Fact]
    public async Task Of_two_who_decide_at_once_the_later_hears_what_has_become_of_the_plan()
    {
        for (var round = 0; round < 5; round++)
        {
            var plan = await world.ProposeAsync(PlanWorld.Of($"round {round}", 2));

            // On threads of their own: the database answers at once, so that one after the other they would never meet.
            var outcomes = await Task.WhenAll(Enumerable.Range(0, 8).Select(i => Task.Run(() => world.Desk.ApproveAsync(plan.Id, null, null, $"p{i}", "", default))));

            Assert.Single(outcomes, o => o.Done);
            Assert.All(outcomes.Where(o => !o.Done), o => Assert.Equal(new Outcome("conflict", $"Plan {plan.Id[..4]} is already Approved.", plan.Id), o));
            await world.Desk.RejectAsync(plan.Id, null, "ann", "next", default);
        }
    }

    [Fact]
    public async Task An_ended_plan_cannot_be_approved()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        await world.Desk.RejectAsync(plan.Id, null, "ann", "no", default);

        var outcome = await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);

        Assert.Equal(new Outcome("conflict", $"Plan {plan.Id[..4]} is Rejected and cannot become Approved.", plan.Id), outcome);
    }

    [Fact]
    public async Task The_refusal_of_a_replaced_plan_names_its_successor()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        var next = await world.ProposeAsync(PlanWorld.Of("two", 1));

        var outcome = await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);

        Assert.Equal(
            ("conflict", $"Plan {plan.Id[..4]} was replaced by plan {next.Id[..4]}. Review that one."), (outcome.Code, outcome.Detail));
    }

    [Fact]
    public async Task That_the_cluster_is_too_small_is_told_also_where_there_is_nothing_to_do()
    {
        var findings = new PlanFindings(0, null, null, 0, 0, 1, null, null, [], [], "") { Sizing = "Too small: add 1." };

        var id = await world.Plans.NothingToDoAsync(TestClock.Start, 1, "no move helps", findings, "planner", default);

        Assert.Equal("Too small: add 1.", (await world.Desk.FindAsync(id, default))!.Summary.Sizing);
    }

    [Fact]
    public async Task An_unknown_plan_is_not_found() =>
        Assert.Equal("not-found", (await world.Desk.ApproveAsync("abcd", null, null, "ann", "", default)).Code);

    [Fact]
    public async Task A_policy_that_cannot_be_used_is_refused_with_its_field()
    {
        var outcome = await world.Desk.SavePolicyAsync(new AutoApplyPolicy("night", true, 5, 1, 1.5, 0), null, "ann", default);

        Assert.Equal(new Outcome("invalid", "minConfidence: 1.5 is outside 0..1."), outcome);
        Assert.Equal("small moves", Assert.Single(await world.Desk.PoliciesAsync(default)).Name);
    }

    [Fact]
    public async Task A_segment_that_does_not_exist_cannot_be_planned_for()
    {
        var outcome = await world.Desk.MakeAsync("ann", [new SegmentId(64)], default);

        Assert.Equal(new Outcome("invalid", "segments: 64 is outside 0..63."), outcome);
    }

    [Fact]
    public async Task Where_two_people_are_needed_the_one_who_asked_cannot_approve_not_even_by_a_key()
    {
        await world.SetAsync(v => v with { FourEyes = FourEyes.Always });
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));

        Assert.True((await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Done);
        Assert.Equal((PlanState.Proposed, "ann"), ((await world.FindAsync(plan.Plan)).State, (await world.FindAsync(plan.Plan)).RequestedBy));
        Assert.Equal("second-person", (await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Code);
        Assert.Equal("second-person", (await world.Desk.ApproveAsync(plan.Id, null, null, new Actor("ann (key deploy)", "ann"), "", default)).Code);
        Assert.True((await world.Desk.ApproveAsync(plan.Id, null, null, "bob", "", default)).Done);
        Assert.Equal(PlanState.Approved, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task Who_switches_four_eyes_off_is_still_bound_by_it_and_so_are_the_policies()
    {
        await AddUsersAsync("ann", "bob");
        await world.SetAsync(v => v with { FourEyes = FourEyes.Always });
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.True((await world.Settings.ChangeAsync(now => (now.Values with { FourEyes = FourEyes.Off }, null), "ann", "quickly", null, default)).Done);

        Assert.Contains("second person", (await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Detail);
        Assert.Equal("second-person", (await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default)).Code);
        Assert.Equal("two-person approval is required (applies to all plans)", AutoApply.Decide(world.Settings.Now.Values, plan.Facts, TestClock.Start).Verdict);
        Assert.True((await world.Desk.ApproveAsync(plan.Id, null, null, "bob", "", default)).Done);
    }

    [Fact]
    public async Task Where_nobody_else_could_approve_four_eyes_can_be_switched_off_by_one()
    {
        await AddUsersAsync("ann");
        await world.SetAsync(v => v with { FourEyes = FourEyes.Always });
        Assert.True((await world.Settings.ChangeAsync(now => (now.Values with { FourEyes = FourEyes.Off }, null), "ann", "", null, default)).Done);

        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        await world.Desk.ApproveAsync(plan.Id, null, null, "ann", "", default);
        Assert.Equal(PlanState.Approved, (await world.FindAsync(plan.Plan)).State);
    }

    [Fact]
    public async Task A_plan_is_scheduled_into_the_next_window()
    {
        var plan = await world.ProposeAsync(PlanWorld.Of("one", 2));
        Assert.Equal("no-window", (await world.Desk.ScheduleAsync(plan.Id, null, PlanTiming.Window, null, "ann", "", default)).Code);
        await world.SetAsync(v => v with { Windows = [new WindowRule("nights", WindowKind.Maintenance, true, [], new TimeOnly(22, 0), new TimeOnly(6, 0), "UTC")] });

        Assert.True((await world.Desk.ScheduleAsync(plan.Id, null, PlanTiming.Window, null, "ann", "", default)).Done);

        Assert.Equal((PlanState.Scheduled, TestClock.Start.AddHours(10)), ((await world.FindAsync(plan.Plan)).State, (await world.FindAsync(plan.Plan)).StartAt));
    }

    [Fact]
    public async Task Nothing_to_do_is_one_entry_beside_a_recent_one_that_a_caller_asked_for()
    {
        var findings = new PlanFindings(0, null, null, 0, 0, 0, null, null, [], [], "");
        async Task<IEnumerable<string>> AfterAsync(int minute, string by)
        {
            await world.Plans.NothingToDoAsync(TestClock.Start.AddMinutes(minute), 1, $"{by} {minute}", findings, by, default);
            return (await world.Plans.ListAsync(default)).Select(p => p.Plan.Reason);
        }

        await AfterAsync(0, "planner");
        Assert.Equal(["planner 1"], await AfterAsync(1, "planner"));
        Assert.Equal(["ann 2"], await AfterAsync(2, "ann"));
        Assert.Equal(["planner 3", "ann 2"], await AfterAsync(3, "planner"));
        Assert.Equal(["planner 20"], await AfterAsync(20, "planner"));
    }

    private async Task AddUsersAsync(params string[] names)
    {
        await using var db = world.Database.CreateDbContext();
        db.Users.AddRange(names.Select(n => new UserRow { Name = n, Role = "administrator", Stamp = n, PasswordHash = n, CreatedAt = TestClock.Start }));
        await db.SaveChangesAsync();
    }

    private async Task MeasureAsync()
    {
        await world.Intake.StartAsync(world.Fleet.State.Map.SegmentCount, default);
        await world.Intake.AcceptAsync(Reports.Report(Reports.N1, 1, TestClock.Start, Reports.Load(2, 1000, 0, 200_000)), default);
        await world.Scores.RefreshAsync(default);
    }
}
