using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class AutoApplyTests
{
    private const string Name = "policy \"night moves\"";
    private const string Approves = Name + " approves the plan";
    private static readonly AutoApplyPolicy Night = new("night moves", true, 5, 1_000_000_000, 0.9, 30);
    private static readonly PolicyFacts Good = new("load", 5, 900_000_000, 0.93, 70);
    private static readonly WindowRule Window = new("nights", WindowKind.Maintenance, true, [], new TimeOnly(22, 0), new TimeOnly(6, 0), "UTC");

    [Fact]
    public void A_plan_inside_every_limit_is_approved() =>
        Assert.Equal(new AutoApplyVerdict(true, Approves, "night moves"), Decide(Night, Good));

    [Fact]
    public void A_policy_that_is_off_approves_nothing() =>
        Assert.Equal(new AutoApplyVerdict(false, $"{Name} would approve the plan, but is disabled", "night moves"), Decide(Night with { Enabled = false }, Good));

    [Fact]
    public void The_first_limit_that_does_not_hold_is_named()
    {
        string Verdict(PolicyFacts facts) => Decide(Night, facts).Verdict;

        Assert.EndsWith($"{Name} (12 moves, max 5)", Verdict(Good with { Moves = 12 }));
        Assert.EndsWith("(2.1 GB, max 1.0 GB)", Verdict(Good with { Bytes = 2_100_000_000 }));
        Assert.EndsWith("(0.80, needs 0.90)", Verdict(Good with { Confidence = 0.8 }));
        Assert.EndsWith("(NaN, needs 0.90)", Verdict(Good with { Confidence = double.NaN }));
        Assert.EndsWith("(20 minutes, needs 30)", Verdict(Good with { GainMinutes = 20 }));
        Assert.Equal("the plan has no moves", Verdict(Good with { Moves = 0 }));
    }

    [Fact]
    public void At_a_limit_a_plan_is_approved_and_just_above_it_one_sees_the_difference()
    {
        string Verdict(PolicyFacts facts) => Decide(Night, facts).Verdict;

        Assert.Equal(Approves, Verdict(new PolicyFacts("load", Night.MaxMoves, Night.MaxBytes, Night.MinConfidence, Night.MinGainMinutes)));
        Assert.EndsWith("(1000000001 bytes, max 1000000000)", Verdict(Good with { Bytes = 1_000_000_001 }));
        Assert.EndsWith("(0.8996, needs 0.9000)", Verdict(Good with { Confidence = 0.8996 }));
        Assert.EndsWith("(29.6 minutes, needs 30.0)", Verdict(Good with { GainMinutes = 29.6 }));
    }

    [Fact]
    public void Any_policy_that_approves_is_enough_and_none_is_said()
    {
        var large = Night with { Name = "large", MaxMoves = 50 };

        Assert.Equal("no policy", Decide(Of(), Good).Verdict);
        Assert.Equal(new AutoApplyVerdict(true, "policy \"large\" approves the plan", "large"), Decide(Of(Night, large), Good with { Moves = 12 }));
        Assert.EndsWith($"{Name} (12 moves, max 5)", Decide(Of(large with { Enabled = false }, Night), Good with { Moves = 12 }).Verdict);
    }

    [Fact]
    public void Kind_and_window_bind_a_policy()
    {
        var bound = Night with { Kinds = ["load"], Window = "nights" };

        Assert.Equal($"{Name} does not cover reactive plans", Decide(bound, Good with { Kind = "reactive" }).Verdict);
        Assert.StartsWith("outside the window nights", Decide(bound, Good).Verdict);
        Assert.Equal(Approves, AutoApply.Decide(bound, [Window], Good, TestClock.Start.AddHours(11)).Verdict);
    }

    [Fact]
    public void The_window_is_judged_by_when_each_move_begins_not_by_when_the_plan_is_found()
    {
        var bound = Night with { Window = "nights" };
        PolicyFacts At(params double?[] hours) => Good with { Starts = [.. hours.Select((h, i) => (i + 1, h is { } x ? TestClock.Start.AddHours(x) : (DateTimeOffset?)null))] };
        string Verdict(PolicyFacts facts, double later = 0) => AutoApply.Decide(bound, [Window], facts, TestClock.Start.AddHours(later)).Verdict;

        Assert.Equal(Approves, Verdict(At(10.5, 11, 17)));
        Assert.StartsWith("move 2 would start at 2026-03-02 18:00:00Z, outside the window nights", Verdict(At(11, 6)));
        Assert.StartsWith("move 1 would start at 2026-03-02 12:00:00Z, outside the window nights", Verdict(At(null, 11)));
        Assert.Equal(Approves, Verdict(At(null, 2), later: 11));
    }

    [Fact]
    public void A_move_that_would_begin_in_a_freeze_is_not_approved_before_it()
    {
        var frozen = Of(Night) with { Windows = [Window with { Name = "sale", Kind = WindowKind.Freeze, From = new TimeOnly(14, 0), To = new TimeOnly(15, 0) }] };

        Assert.Equal(Approves, Decide(frozen, Good).Verdict);
        Assert.Equal(
            "move 7 would start at 2026-03-02 14:30:00Z, in freeze window sale", Decide(frozen, Good with { Starts = [(7, TestClock.Start.AddHours(2.5))] }).Verdict);
    }

    [Fact]
    public void Kinds_of_action_bind_a_policy()
    {
        var light = Night with { Actions = ["transfer", "move"] };

        Assert.Equal(Approves, Decide(light, Good with { Actions = ["move"] }).Verdict);
        Assert.EndsWith("\"clump\"", Decide(light, Good with { Actions = ["move", "clump"] }).Verdict);
        Assert.Equal(Approves, Decide(Night, Good with { Actions = ["clump"] }).Verdict);
    }

    [Fact]
    public void A_plan_names_the_kinds_of_its_actions()
    {
        Plan With(params (int Segment, int From, int To, int? Clump)[] moves) => new(
            "load", TestClock.Start, 1, "", [.. moves.Select((m, i) => new Move(i + 1, new((ushort)m.Segment), new((ushort)m.From), new((ushort)m.To), 1, 1, "", null, m.Clump))],
            new PlanPreconditions([], [], 0, []), moves.Length > 1 ? [new LeaderTransfer(9, new(1), new(1), new(2), 1, "")] : []);

        Assert.Equal(["move"], PlanActions.Of(With((1, 1, 2, null))));
        Assert.Equal(["transfer", "swap"], PlanActions.Of(With((1, 1, 2, null), (2, 2, 1, null))));
        Assert.Equal(["transfer", "move", "clump"], PlanActions.Of(With((1, 1, 2, null), (2, 3, 1, 1))));
    }

    [Fact]
    public void A_freeze_four_eyes_and_the_switch_go_before_every_policy()
    {
        var frozen = Of(Night) with { Windows = [Window with { Name = "sale", Kind = WindowKind.Freeze, From = new TimeOnly(11, 0), To = new TimeOnly(13, 0) }] };

        Assert.Equal("freeze window sale applies until 2026-03-02 13:00:00Z", Decide(frozen, Good).Verdict);
        Assert.Equal("two-person approval is required (5 moves, max 4 for one person)", Decide(Of(Night) with { FourEyes = FourEyes.Large, FourEyesAboveMoves = 4, FourEyesAboveBytes = 1L << 40 }, Good).Verdict);
        Assert.Equal("automatic approval is off", Decide(Of(Night) with { AutoApply = false }, Good).Verdict);
    }

    [Fact]
    public void A_part_of_a_large_plan_needs_two_people_as_the_whole_does()
    {
        var rule = Of(Night) with { FourEyes = FourEyes.Large, FourEyesAboveMoves = 8, FourEyesAboveBytes = 1_000_000_000 };

        Assert.Null(AutoApply.WhyFourEyes(rule, Good with { CutFrom = new PlanSize(8, 1_000_000_000) }));
        Assert.Equal("part of a plan of 31 moves, max 8 for one person", AutoApply.WhyFourEyes(rule, Good with { CutFrom = new PlanSize(31, 0) }));
        Assert.Equal("part of a plan of 2.0 GB, max 1.0 GB for one person", AutoApply.WhyFourEyes(rule, Good with { CutFrom = new PlanSize(5, 2_000_000_000) }));
    }

    private static SettingsValues Of(params AutoApplyPolicy[] policies) => new() { AutoApply = true, Policies = policies };

    private static AutoApplyVerdict Decide(SettingsValues settings, PolicyFacts facts) => AutoApply.Decide(settings, facts, TestClock.Start);

    private static AutoApplyVerdict Decide(AutoApplyPolicy policy, PolicyFacts facts) => AutoApply.Decide(policy, [], facts, TestClock.Start);
}
