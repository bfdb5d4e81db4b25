using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Sharding.Scaling;

/// <summary>Five primaries with room for 100 millicores each, and a day of nearly level load.</summary>
public sealed class ResizeDecisionTests
{
    private const double Low = 200, Burst = 560, High = 650;

    private static readonly DateTimeOffset Now = new(2026, 3, 4, 11, 0, 0, TimeSpan.Zero);

    private static readonly EndedResize AfterScaleIn = new(
        "abcd", new PlanResize(7, 5, 0, []), PlanState.Done, Now.AddHours(-3), HasRun: true, IsRefused: false, WasDue: true);

    /// <summary>For each check, a change of the facts that makes it fail.</summary>
    private static readonly Dictionary<string, Func<ResizeFacts, ResizeFacts>> Faults = new()
    {
        ["moves"] = f => f with { AdviceOnly = "It only watches." },
        ["provisioner"] = f => f with { ProvisionerFault = "Forbidden." },
        ["owner-idle"] = f => f with { IsOwnerBusy = true },
        ["primaries-up"] = f => f with { DownPrimary = "a" },
        ["first-report"] = f => f with { Evidence = f.Evidence with { Unreported = "a" } },
        ["not-refused"] = f => f with { Ended = [Ended(7, PlanState.Rejected)] },
        ["retry"] = f => f with { Failures = new(3, "abcd", FailureKind.Transient, Now.AddMinutes(-8)) },
        ["fill"] = f => f with { FillObstacle = "No segment could move." },
        ["will-not-repeat"] = f => f with { Failures = new(1, "abcd", FailureKind.Permanent, Now.AddDays(-3)) },
        ["maximum"] = f => f with { Settings = f.Settings with { MaxPrimaries = 6 } },
        ["enabled"] = f => f with { Settings = f.Settings with { ScaleIn = false } },
        ["removable"] = f => f with { Removable = 0 },
        ["servers-up"] = f => f with { DownServer = "replica" },
        ["measured"] = f => f with { Evidence = f.Evidence with { Unmeasured = "a" } },
        ["not-failed"] = f => f with { Ended = [Ended(4, PlanState.Failed)] },
        ["forecast"] = f => f with { HasForecast = false },
        ["usual-load"] = f => f with { Evidence = f.Evidence with { UsualMillicores = 2.1 * f.Evidence.Millicores } },
        ["limits"] = f => f with { UnlimitedServer = "a" },
        ["margin"] = f => f with { ForecastDoubt = 1, Steps = [.. f.Steps.Select(step => step.Times(1.02))] },
        ["not-rising"] = f =>
            f with { Steps = [f.Steps[0].WithCpu(f.Steps[0].Cpu.Times(0.8) with { Split = new(1, 0) }), .. f.Steps.Skip(1)] },
        ["rest"] = f => f with { Ended = [Ended(5, PlanState.Done)] },
        ["lasting"] = f => f with { Fits = [new(Now.AddMinutes(-11), 3), new(Now.AddMinutes(-9), 5), new(Now.AddMinutes(-1), 3)] },
        ["drain"] = f => f with { DrainObstacle = "b would be overloaded." },
        ["scale-in-will-not-repeat"] = f => f with { ScaleInFailures = new(5, "abcd", FailureKind.Transient, Now.AddDays(-3)) },
    };

    public static TheoryData<string> Checks => [.. ResizeChecks.All.Select(check => check.Id)];

    [Theory]
    [MemberData(nameof(Checks))]
    public void A_failed_check_has_the_effect_of_its_row_and_no_other(string id)
    {
        var lowered = Facts(Low) with { Settings = new() { ScaleIn = true, MaxPrimaries = 4 } };
        ResizeDecision[] decisions = [.. new[] { Facts(High), Facts(Low), lowered }.Select(facts => ResizeDecision.Of(Faults[id](facts)))];

        int?[] sizes = ResizeChecks.All.Single(check => check.Id == id).Otherwise switch
        {
            ResizeEffect.NoResize => [null, null, null],
            ResizeEffect.NoScaleOut => [null, 3, 4],
            ResizeEffect.NeedsPerson or ResizeEffect.ScaleInNeedsPerson => [7, 3, 4],
            ResizeEffect.SmallerScaleOut => [6, 3, 3],
            ResizeEffect.NoScaleIn => [7, null, null],
            _ => [7, null, 4],
        };
        Assert.Equal(sizes, decisions.Select(decision => decision.Change?.To));
        Assert.Equal([id], decisions.Select(decision => decision.Hold?.Check.Id).OfType<string>().Distinct());
    }

    [Theory]
    [InlineData(6, true)]
    [InlineData(7, false)]
    public void A_refused_scale_out_does_not_delay_one_that_is_larger_or_has_become_due(int refused, bool wasDue) => Assert.Equal(
        7, ResizeDecision.Of(Facts(High) with { Ended = [Ended(refused, PlanState.Rejected) with { WasDue = wasDue }] }).Change?.To);

    [Theory]
    [InlineData(Burst, 6)]
    [InlineData(High, 7)]
    public void A_scale_in_does_not_delay_the_next_scale_out(double load, int size) => Assert.Equal(
        size, ResizeDecision.Of(Facts(load) with { Ended = [AfterScaleIn], Fits = [new(Now.AddMinutes(-11), 5)] }).Change?.To);

    [Theory]
    [InlineData(1.4, false, 1, 4)]
    [InlineData(1.4, false, 18, 3)]
    [InlineData(1.4, true, 1, 3)]
    [InlineData(1.05, false, 1, 3)]
    public void A_scale_in_leaves_room_for_an_unforeseen_burst_until_it_has_faded(double burst, bool isForeseen, int hoursAgo, int size)
    {
        const double Usual = 240;
        IReadOnlyList<SizeFit> fits = [];
        ResizeDecision Decide(int minutes, double load, double later)
        {
            var shift = TimeSpan.FromMinutes(minutes);
            var steps = Facts(later).Steps.Skip(1).Prepend(Facts(load).Steps[0]).Select(step => step with { Start = step.Start + shift });
            var decision = ResizeDecision.Of(Facts(load) with { Now = Now + shift, Steps = [.. steps], Fits = fits });
            fits = decision.Fits;
            return decision;
        }

        Decide(-(60 * hoursAgo) - 5, Usual, isForeseen ? burst * Usual : Usual);
        Decide(-60 * hoursAgo, burst * Usual, Usual);
        Decide(-11, Usual, Usual);

        Assert.Equal(size, Decide(0, Usual, Usual).Change?.To);
    }

    [Theory]
    [InlineData(Low, Low, null)]
    [InlineData(330, Low, "the load now needs 4 primaries")]
    [InlineData(20, Low, "the load is far below its history")]
    public void A_scale_in_is_cancelled_by_a_surge_or_an_outage(double load, double usual, string? reason) =>
        Assert.Equal(reason, ResizeDecision.WhyCancel(Facts(load) with { Evidence = new(load, usual, 10) }, new PlanResize(5, 3, 0, [])));

    private static EndedResize Ended(int to, PlanState state) => new(
        "abcd", new PlanResize(state == PlanState.Done ? 4 : 5, to, 0, []), state, Now.AddMinutes(-20), HasRun: state == PlanState.Done,
        IsRefused: state == PlanState.Rejected, WasDue: true);

    private static ResizeFacts Facts(double load)
    {
        var (random, span) = (new Random(7), TimeSpan.FromMinutes(30));
        StepDemand[] steps =
        [
            .. Enumerable.Range(0, 48)
                .Select(k => new StepDemand(Now + (k * span), span, [new(CapacityLimit.Cpu, 100, load + random.Next(9))])),
        ];
        return new ResizeFacts(
            Now, new() { ScaleIn = true, MaxPrimaries = 9 }, steps, new SizeRules(5, 3, int.MaxValue, span), new(load, load, 10))
        {
            HasForecast = true,
            DataBytes = 1 << 30,
            Removable = 2,
            Fits = [new(Now.AddMinutes(-11), 3)],
        };
    }
}
