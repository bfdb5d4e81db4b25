using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Changes windows, policies and switches. The model takes a change only if the product accepts it.</summary>
internal sealed class SettingsActions(Week week)
{
    private const string PolicyName = "auto";

    private const int DefaultMaxPrimaries = 32;

    private static readonly TimeZoneInfo[] Zones = Array.ConvertAll(
        ["UTC", "Europe/Berlin", "America/New_York", "Asia/Kolkata", "Australia/Lord_Howe"], TestZone.Of);

    private int windows;

    private Random Random => week.Random;

    private Rules Rules => week.Rules;

    /// <summary>Adds a window with an edge in the next minute or two.</summary>
    public Task AddNearWindowAsync(bool isFreeze)
    {
        var start = week.Now.AddSeconds(60 - week.Now.Second).AddMinutes(Random.Next(-1, 1) + (isFreeze ? 0 : 1));
        return AddAsync(Draw(isFreeze, start, TimeSpan.FromMinutes(isFreeze ? Random.Pick(2, 30, 200) : Random.Pick(1, 1, 2, 60))));
    }

    /// <summary>The first half hour of a period in which the clocks of a zone change; null if there is none.</summary>
    public static (DateTimeOffset At, TimeZoneInfo Zone)? ClockChange(DateTimeOffset start, TimeSpan length) => (
        from step in Enumerable.Range(0, (int)(2 * length.TotalHours))
        let at = start.AddMinutes(30 * step)
        from zone in Zones
        where zone.GetUtcOffset(at) != zone.GetUtcOffset(at.AddMinutes(30))
        select ((DateTimeOffset, TimeZoneInfo)?)(at, zone)).FirstOrDefault();

    /// <summary>Adds a window that opens after the hours in which clocks change.</summary>
    public Task AddMorningWindowAsync(TimeZoneInfo zone) =>
        AddAsync(new Window($"w{++windows}", IsFreeze: false, [], new TimeOnly(4, 30), new TimeOnly(4, Random.Pick(31, 59)), zone));

    /// <param name="zone">Null for any.</param>
    public Task AddNightWindowAsync(bool isFreeze, TimeZoneInfo? zone = null)
    {
        var days = isFreeze ? Random.Some(Enum.GetValues<DayOfWeek>(), 2).Union([DayOfWeek.Saturday]).ToList() : [];
        var (from, to) = (new TimeOnly(Random.Next(21, 24), Random.Pick(0, 30)), new TimeOnly(Random.Next(4, 7), 0));
        return AddAsync(new Window($"w{++windows}", isFreeze, days, from, to, zone ?? Random.Pick(Zones)));
    }

    public Task AddAsync(Window window) => SaveAsync($"add {window}", Rules with { Windows = [.. Rules.Windows, window] });

    public Window Draw(bool isFreeze, DateTimeOffset start, TimeSpan length)
    {
        DateTime Local(DateTimeOffset at, TimeZoneInfo zone) => TimeZoneInfo.ConvertTime(at, zone).DateTime;

        // The manual does not say what an edge means in an hour that is skipped or repeated.
        var zone = Random.Pick([.. Zones.Where(zone =>
            !ChangesClock(zone) || (Local(start, zone).Hour is < 1 or > 3 && Local(start + length, zone).Hour is < 1 or > 3))]);
        var (from, to) = (Local(start, zone), Local(start + length, zone));
        var window = new Window($"w{++windows}", isFreeze, [], new(from.Hour, from.Minute), new(to.Hour, to.Minute), zone);
        return Random.Next(4) switch
        {
            0 => window,
            1 => window with { Days = [from.DayOfWeek, from.AddDays(2).DayOfWeek] },
            _ => isFreeze ? window with { Day = DateOnly.FromDateTime(from) } : window,
        };
    }

    public Task ChangeWindowAsync()
    {
        if (Rules.Windows.Count == 0)
        {
            return Task.CompletedTask;
        }

        var old = Random.Pick(Rules.Windows);
        var others = Rules.Windows.Where(window => window != old).ToList();
        var isUsed = Rules.Policies.Any(policy => policy.Window == old.Name);
        if (!isUsed && Random.Chance(0.4))
        {
            return SaveAsync($"remove {old}", Rules with { Windows = others });
        }

        var moved = Draw(old.IsFreeze, week.Now.AddMinutes(Random.Next(-60, 120)), TimeSpan.FromMinutes(Random.Pick(2, 61, 180)));
        var next = !isUsed && Random.Chance(0.3) ? old with { IsEnabled = !old.IsEnabled } : moved with { Name = old.Name };
        return SaveAsync($"change to {next}", Rules with { Windows = [.. others, next] });
    }

    /// <summary>Replaces the maintenance windows by one that is open or opens later, and gives it to the policy.</summary>
    /// <param name="opening">When a closed one opens; null for two hours from now.</param>
    public Task KeepOneMaintenanceWindowAsync(bool isOpen, DateTimeOffset? opening = null)
    {
        var window = Draw(isFreeze: false, isOpen ? week.Now.AddMinutes(-1) : opening ?? week.Now.AddHours(2), TimeSpan.FromHours(3));
        return SaveAsync($"keep only {window}", Rules with
        {
            Windows = [.. Rules.Windows.Where(other => other.IsFreeze), window],
            Policies = [.. Rules.Policies.Select(policy => policy with { Window = window.Name })],
        });
    }

    /// <param name="maximum">Null for the default.</param>
    public async Task SetScaleInAsync(bool isOn, int? maximum)
    {
        var desk = week.Plane.Get<ISettingsDesk>();
        var values = desk.Current().Values;
        var next = values with { ScaleIn = isOn, MaxPrimaries = maximum ?? DefaultMaxPrimaries };
        if (next != values)
        {
            var outcome = await desk.SaveAsync(next, null, "root", "", default);
            Assert.True(outcome.Done, outcome.Detail);
            await week.RecordAsync($"turn scale-in {(isOn ? "on" : "off")}, with at most {next.MaxPrimaries} primaries");
        }
    }

    public Task EnablePolicyAsync() => SaveAsync(
        "enable a policy for all plans", Rules with { AllowsPolicies = true, Policies = [new Policy(PolicyName, true, 1000, [], "")] });

    public async Task RestrictPolicyAsync()
    {
        if (Rules.Policies is not [var policy])
        {
            return;
        }

        Task ChangeAsync(string text, Policy next) => SaveAsync(text, Rules with { Policies = [next] });

        async Task BindAsync()
        {
            var later = Draw(isFreeze: false, week.Now.AddMinutes(30), TimeSpan.FromHours(1));
            await (Random.Chance(0.7) ? AddAsync(later) : AddNearWindowAsync(isFreeze: false));
            await ChangeAsync($"give the policy the window {Rules.Windows[^1].Name}", policy with { Window = Rules.Windows[^1].Name });
        }

        await Random.OneOfAsync(
            (1, () => ChangeAsync("disable the policy", policy with { IsEnabled = false })),
            (1, () => ChangeAsync("narrow the policy to one move", policy with { MaxMoves = 1 })),
            (1, () => ChangeAsync("narrow the policy to low-priority plans", policy with { Kinds = ["rebalance"] })),
            (1, () => SaveAsync("delete the policy", Rules with { Policies = [] })),
            (1, () => SaveAsync("turn automatic approval off", Rules with { AllowsPolicies = false })),
            (5, BindAsync));
    }

    public Task ToggleLeaderBalancingAsync() => week.Shape.Engine != Engine.Nodes ? Task.CompletedTask : SaveAsync(
        $"turn leader balancing {(Rules.BalancesLeaders ? "off" : "on")}", Rules with { BalancesLeaders = !Rules.BalancesLeaders });

    public Task ToggleTwoPersonRuleAsync()
    {
        // A person's plan that is already running continues.
        foreach (var plan in week.Book.Going.Where(plan => plan is { Summary.State: PlanState.Running, Approval: { Policy: null } }))
        {
            plan.Approval = plan.Approval! with { SatisfiesTwoPersonRule = true };
        }

        return SaveAsync(
            $"turn two-person approval {(Rules.NeedsTwoPeople ? "off" : "on")}", Rules with { NeedsTwoPeople = !Rules.NeedsTwoPeople });
    }

    public async Task SetPlanningAsync(bool isOn)
    {
        var desk = week.Plane.Get<ISettingsDesk>();
        if (desk.Current().Values is var values && values.PlanAfterForecast != isOn)
        {
            var outcome = await desk.SaveAsync(values with { PlanAfterForecast = isOn }, null, "root", "", default);
            Assert.True(outcome.Done, outcome.Detail);
            await week.RecordAsync($"turn automatic planning {(isOn ? "on" : "off")}");
        }
    }

    public async Task SaveAsync(string action, Rules next)
    {
        var desk = week.Plane.Get<ISettingsDesk>();
        var values = desk.Current().Values with
        {
            AutoApply = next.AllowsPolicies,
            Steering = next.BalancesLeaders,
            FourEyes = next.NeedsTwoPeople ? FourEyes.Always : FourEyes.Off,
            Windows = [.. next.Windows.Select(RuleOf)],
            Policies = [.. next.Policies.Select(RuleOf)],
        };
        var outcome = await desk.SaveAsync(values, null, "root", "", default);
        if (outcome.Done)
        {
            week.Rules = next;
        }
        else
        {
            week.Story.Fail("valid settings are refused", $"{action}: {outcome.Detail}");
        }

        await week.RecordAsync(action);
    }

    private static AutoApplyPolicy RuleOf(Policy policy) => new(
        policy.Name, policy.IsEnabled, policy.MaxMoves, MaxBytes: 1L << 40, MinConfidence: 0, MinGainMinutes: 0,
        policy.Kinds, policy.Window);

    private static WindowRule RuleOf(Window window) => new(
        window.Name, window.IsFreeze ? WindowKind.Freeze : WindowKind.Maintenance, window.IsEnabled, window.Days, window.From, window.To,
        window.Zone.Id, window.Day, window.Day);

    private bool ChangesClock(TimeZoneInfo zone) =>
        zone.GetUtcOffset(week.Shape.Start.AddDays(-2)) != zone.GetUtcOffset(week.Shape.End.AddDays(14));
}
