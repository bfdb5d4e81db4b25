using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class StartGateTests
{
    private static readonly DateTimeOffset Noon = new(2027, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly AutoApplyPolicy Policy = new("small", true, MaxMoves: 3, MaxBytes: 3000, MinConfidence: 0.5, MinGainMinutes: 5);
    private static readonly ApprovalTerms ByAnn = new() { IsAdvice = false, IsForWindow = false, SoleApprover = "ann" };
    private static readonly ApprovalTerms ByPolicy = ByAnn with { SoleApprover = null, Policy = new("small", 0.8, 30, SpentBytes: 500) };

    private FleetState cluster = Reports.State();
    private SettingsValues settings = new() { AutoApply = true, ExpireMinutes = 120, Policies = [Policy] };

    private SettingsSnapshot InForce => new(1, null, "", "", settings, new(), new());

    public static TheoryData<string, string?> PolicyChanges => new()
    {
        { "unchanged", null },
        { "widened", null },
        { "narrowed to the plan", null },
        { "deleted", "policy \"small\" was deleted" },
        { "disabled", "policy \"small\" is disabled" },
        { "off", "automatic approval is off" },
        { "moves", "3 moves, max 2" },
        { "bytes", "3000 bytes, max 2999" },
        { "budget", "daily budget" },
        { "confidence", "0.80, needs 0.90" },
        { "benefit", "30 minutes, needs 31" },
        { "kinds", "does not cover load plans" },
        { "actions", "does not allow the action \"move\"" },
        { "two people", "two-person approval is now required" },
    };

    [Theory]
    [MemberData(nameof(PolicyChanges))]
    public void A_running_plan_loses_its_approval_when_its_policy_no_longer_covers_it(string change, string? reason)
    {
        var policy = change switch
        {
            "widened" => Policy with { MaxMoves = 9, MinConfidence = 0 },
            "narrowed to the plan" => Policy with { MinConfidence = 0.8, MinGainMinutes = 30, MaxBytesPerDay = 3500 },
            "deleted" => Policy with { Name = "other" },
            "disabled" => Policy with { Enabled = false },
            "moves" => Policy with { MaxMoves = 2 },
            "bytes" => Policy with { MaxBytes = 2999 },
            "budget" => Policy with { MaxBytesPerDay = 3499 },
            "confidence" => Policy with { MinConfidence = 0.9 },
            "benefit" => Policy with { MinGainMinutes = 31 },
            "kinds" => Policy with { Kinds = ["reactive"] },
            "actions" => Policy with { Actions = ["transfer"] },
            _ => Policy,
        };
        settings = settings with
        {
            Policies = [policy],
            AutoApply = change != "off",
            FourEyes = change == "two people" ? FourEyes.Always : FourEyes.Off,
        };

        var verdict = Gate(Noon, ByPolicy).ForAction(1);

        Assert.IsType(reason is null ? typeof(GateVerdict.Open) : typeof(GateVerdict.Lapsed), verdict);
        Assert.Contains(reason ?? "", verdict.Reason ?? "", StringComparison.Ordinal);
        Assert.IsType<GateVerdict.Open>(Gate(Noon, ByAnn).ForAction(1));
    }

    [Fact]
    public void Clients_in_trouble_stop_policies_but_no_person()
    {
        var held = InForce with { Holds = [new("7c1e94d0", new(ClientTroubleKind.Redirects, "n1", 40, 0, Noon))] };
        var facts = PolicyFacts.Of(PlanWorld.Of("one", 2), bytes: 1, confidence: 1, gainMinutes: 30);

        Assert.Equal((PlanWaitKind.ClientTrouble, null), WaitOf(new(cluster, held, Noon, MandateOf(ByPolicy, PlanState.Running))));
        Assert.IsType<GateVerdict.Open>(new StartGate(cluster, held, Noon, MandateOf(ByAnn, PlanState.Running)).ForPlan);
        Assert.True(AutoApply.Decide(settings, facts, Noon).Approves);
        Assert.False(AutoApply.Decide(settings, facts with { Hold = held.FirstHold }, Noon).Approves);
    }

    [Fact]
    public void A_policy_starts_moves_only_in_its_own_window()
    {
        settings = settings with
        {
            Policies = [Policy with { Window = "night" }],
            Windows = [Window("day", 9, 17), Window("night", 22, 2)],
        };

        Assert.Equal((PlanWaitKind.MaintenanceWindow, Noon.AddHours(10)), WaitOf(Gate(Noon, ByPolicy)));
        Assert.IsType<GateVerdict.Open>(Gate(Noon.AddHours(14).AddSeconds(-1), ByPolicy).ForPlan);
        Assert.Equal((PlanWaitKind.MaintenanceWindow, Noon.AddHours(34)), WaitOf(Gate(Noon.AddHours(14), ByPolicy)));
    }

    [Fact]
    public void A_plan_for_a_window_follows_that_window_when_it_is_moved_or_removed()
    {
        var forWindow = ByAnn with { IsForWindow = true };
        settings = settings with { Windows = [Window("night", 18, 20)] };

        Assert.Equal((PlanWaitKind.MaintenanceWindow, Noon.AddHours(6)), WaitOf(Gate(Noon.AddHours(5), forWindow, PlanState.Scheduled)));
        Assert.IsType<GateVerdict.Open>(Gate(Noon.AddHours(6), forWindow, PlanState.Scheduled).ForPlan);
        Assert.IsType<GateVerdict.Expired>(Gate(Noon.AddHours(8).AddMinutes(1), forWindow, PlanState.Scheduled).ForPlan);

        settings = settings with { Windows = [] };
        Assert.Equal((PlanWaitKind.MaintenanceWindow, null), WaitOf(Gate(Noon, forWindow, PlanState.Scheduled)));
    }

    [Fact]
    public void A_plan_that_will_expire_before_the_next_window_promises_no_start()
    {
        settings = settings with { Windows = [Window("lunch", 12, 13)] };

        var gate = Gate(Noon.AddMinutes(90), ByAnn with { IsForWindow = true }, PlanState.Scheduled);

        Assert.Equal((PlanWaitKind.MaintenanceWindow, null), WaitOf(gate));
        Assert.EndsWith("but the plan expires at 2027-03-01 14:00:00Z", gate.ForPlan.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Work_advances_only_in_windows_and_outside_freezes()
    {
        settings = settings with { Windows = [Window("evening", 18, 22), Window("sale", 19, 20) with { Kind = WindowKind.Freeze }] };

        var calendar = Gate(Noon, ByAnn with { IsForWindow = true }).Calendar;

        Assert.Equal(Noon.AddHours(6.5), calendar.Finishes(Noon, TimeSpan.FromMinutes(30)));
        Assert.Equal(Noon.AddHours(9), calendar.Finishes(Noon, TimeSpan.FromHours(2)));
        Assert.Equal(Noon.AddHours(30.5), calendar.Finishes(Noon, TimeSpan.FromHours(3.5)));
    }

    [Theory]
    [InlineData(true, true, typeof(GateVerdict.Hold))]
    [InlineData(true, false, typeof(GateVerdict.Lapsed))]
    [InlineData(null, false, typeof(GateVerdict.Lapsed))]
    [InlineData(false, true, typeof(GateVerdict.Hold))]
    [InlineData(false, false, typeof(GateVerdict.Open))]
    public void Slots_move_only_under_an_approval_that_was_for_moves(bool? wasAdvice, bool isAdvice, Type expected)
    {
        cluster = cluster with { OwnLayout = SlotLayout.Even(64), AdviceOnly = isAdvice ? "ShardConsole only watches." : null };

        Assert.IsType(expected, Gate(Noon, ByAnn with { IsAdvice = wasAdvice }, PlanState.Approved).ForPlan);
    }

    [Fact]
    public void Approved_advice_does_not_lapse_before_the_cluster_has_answered()
    {
        cluster = FleetState.Unknown;

        Assert.Equal((PlanWaitKind.ClusterUnreachable, null), WaitOf(Gate(Noon, ByAnn with { IsAdvice = true }, PlanState.Approved)));
    }

    [Fact]
    public void Two_person_approval_ends_one_person_s_approval_until_the_plan_runs()
    {
        settings = settings with { FourEyes = FourEyes.Always };

        Assert.IsType<GateVerdict.Lapsed>(Gate(Noon, ByAnn, PlanState.Scheduled).ForPlan);
        Assert.IsType<GateVerdict.Open>(Gate(Noon, ByAnn with { SoleApprover = null }, PlanState.Scheduled).ForPlan);
        Assert.IsType<GateVerdict.Open>(Gate(Noon, ByAnn).ForPlan);
    }

    [Fact]
    public void A_constraint_forbids_only_the_actions_that_it_names()
    {
        settings = settings with { Constraints = [new ConstraintRule("billing", ConstraintKind.Pin, true, [4], [])] };

        Assert.Equal(
            [null, "segment 4 is pinned by the constraint “billing”", null],
            Enumerable.Range(1, 3).Select(number => Gate(Noon, ByAnn).ForAction(number).Reason));
    }

    [Fact]
    public void A_plan_whose_window_was_moved_does_not_claim_its_old_start()
    {
        settings = settings with { Windows = [Window("day", 13, 17)] };

        var gate = Gate(Noon.AddHours(-3), ByAnn with { IsForWindow = true }, PlanState.Scheduled);

        Assert.Equal((PlanWaitKind.MaintenanceWindow, Noon.AddHours(1)), WaitOf(gate));
    }

    [Fact]
    public void Overlapping_freezes_name_the_end_of_the_last()
    {
        WindowRule[] spans = [Window("sale", 11, 13), Window("audit", 13, 15)];
        settings = settings with { Windows = [.. spans.Select(span => span with { Kind = WindowKind.Freeze })] };

        Assert.EndsWith("until 2027-03-01 15:00:00Z", Gate(Noon, ByAnn).ForPlan.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Freezes_that_cover_every_day_leave_no_start()
    {
        WindowRule[] halves = [Window("am", 0, 12), Window("pm", 12, 0)];
        settings = settings with { Windows = [Window("night", 22, 2), .. halves.Select(half => half with { Kind = WindowKind.Freeze })] };

        var gate = Gate(Noon, ByAnn with { IsForWindow = true });

        Assert.Equal((PlanWaitKind.FreezeWindow, null), WaitOf(gate));
        Assert.Equal("freeze window pm applies without an end", gate.ForPlan.Reason);
    }

    [Theory]
    [InlineData(false, typeof(GateVerdict.Open))]
    [InlineData(true, typeof(GateVerdict.Expired))]
    public void A_plan_expires_only_after_the_windows_have_allowed_it(bool wasAllowed, Type expected)
    {
        var freezeLifted = InForce with { At = Noon.AddHours(5) };
        var plan = MandateOf(ByAnn with { OpenedAt = wasAllowed ? Noon : null }, PlanState.Scheduled);

        Assert.IsType(expected, new StartGate(cluster, freezeLifted, Noon.AddHours(5), plan).ForPlan);
    }

    [Fact]
    public void A_pinned_segment_holds_back_those_that_are_tied_to_it()
    {
        settings = settings with { Constraints = [new("billing", ConstraintKind.Pin, true, [6], []), Together(2, 4), Together(4, 6)] };

        Assert.All([1, 2, 3], number => Assert.IsType<GateVerdict.Forbidden>(Gate(Noon, ByAnn).ForAction(number)));
    }

    [Theory]
    [InlineData(MoveOutcome.Cancelled, typeof(GateVerdict.Forbidden))]
    [InlineData(MoveOutcome.Dropped, typeof(GateVerdict.Forbidden))]
    [InlineData(MoveOutcome.Done, typeof(GateVerdict.Open))]
    public void A_segment_does_not_leave_a_partner_whose_move_was_abandoned(string outcome, Type expected)
    {
        settings = settings with { Constraints = [Together(2, 4)] };

        var plan = MandateOf(ByAnn, PlanState.Running) with { Outcomes = new Dictionary<int, string> { [1] = outcome } };

        Assert.IsType(expected, new StartGate(cluster, InForce, Noon, plan).ForAction(2));
    }

    [Theory]
    [InlineData(PlanState.Running, true, typeof(GateVerdict.Open))]
    [InlineData(PlanState.Running, false, typeof(GateVerdict.Lapsed))]
    [InlineData(PlanState.Halted, true, typeof(GateVerdict.Lapsed))]
    internal void The_moves_of_a_resize_have_its_approval(PlanState resize, bool isEnabled, Type expected)
    {
        settings = settings with { Policies = [Policy with { Enabled = isEnabled }] };

        var moves = MandateOf(ByAnn, PlanState.Running) with { Resize = MandateOf(ByPolicy, resize) };

        Assert.IsType(expected, new StartGate(cluster, InForce, Noon, moves).ForAction(1));
    }

    [Fact]
    public void The_moves_of_a_resize_wait_without_the_flag_for_scaling()
    {
        var (plan, restarted) = (MandateOf(ByAnn, PlanState.Running), InForce with { ForbidsScaling = true });

        Assert.Equal((PlanWaitKind.AdviceOnly, null), WaitOf(new StartGate(cluster, restarted, Noon, plan with { Resize = plan })));
        Assert.IsType<GateVerdict.Open>(new StartGate(cluster, restarted, Noon, plan).ForPlan);
    }

    private static ConstraintRule Together(int one, int other) =>
        new($"{one} and {other}", ConstraintKind.Together, true, [one, other], []);

    private static WindowRule Window(string name, int from, int to) =>
        new(name, WindowKind.Maintenance, true, [], new TimeOnly(from, 0), new TimeOnly(to, 0), "UTC");

    private static (PlanWaitKind, DateTimeOffset?) WaitOf(StartGate gate) =>
        Assert.IsType<GateVerdict.Hold>(gate.ForPlan).Wait is var wait ? (wait.Kind, wait.Until) : default;

    private static Mandate MandateOf(ApprovalTerms terms, PlanState state)
    {
        var plan = PlanWorld.Of("one", 2, 4, 6);
        return new Mandate(plan, state, Noon, terms, PolicyFacts.Of(plan, bytes: 3000, confidence: 0.1, gainMinutes: 0));
    }

    private StartGate Gate(DateTimeOffset now, ApprovalTerms terms, PlanState state = PlanState.Running) =>
        new(cluster, InForce, now, MandateOf(terms, state));
}
