using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;

/// <summary>The overview credits no plan that comes too late, and asks for action where the manual says that it does.</summary>
internal sealed class AlertCheck(Week week)
{
    /// <summary>The longest hold time of an alert about a forecast, and a margin.</summary>
    private static readonly TimeSpan Soon = TimeSpan.FromMinutes(17);

    /// <summary>A forecast has steps of an hour, so it knows the start of an overload no better.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(65);

    /// <summary>Does nothing unless every open plan will have run only after the overload of that server has begun.</summary>
    public async Task CheckLatePlanAsync(Rise overload, int server, Situation situation)
    {
        await week.WatchAsync();
        if (!AreAllLate(overload) || CpuOf(server) is not { } cpu || !(cpu.Peak > 1.2 * cpu.ComfortZone))
        {
            return;
        }

        var name = week.Cluster.NameOf(server);
        var text = FormattableString.Invariant($"{name} reaches {cpu.Peak:P0} from {overload.From:MM-dd HH:mm}, before any plan starts");
        week.Story.Reach(situation);
        if (cpu.PeakAfterPlan <= cpu.ComfortZone)
        {
            var shown = FormattableString.Invariant($"{text}, but shows {cpu.PeakAfterPlan:P0} after the plan");
            week.Story.Fail("a late plan is credited", shown);
        }

        bool IsAboutIt(NeedsYou need) =>
            need.Kind is "threshold" or "comfort" or "plan" or "late-plan" || need.Server == name || Mentions(need, name);
        if (!await AppearsAsync(IsAboutIt, () => AreAllLate(overload)))
        {
            week.Story.Fail("an overload before its plan requires no action", text);
        }
    }

    public async Task CheckLostServerAsync(Constraint constraint)
    {
        week.Story.Reach(Situation.ExcludedServerLost);
        if (!await AppearsAsync(need => Mentions(need, constraint.Name), () => true))
        {
            week.Story.Fail("a constraint loses its server in silence", $"no action item names {constraint.Name}");
        }
    }

    private static bool Mentions(NeedsYou need, string text) => $"{need.Title} {need.Detail}".Contains(text, StringComparison.Ordinal);

    private DimensionUse? CpuOf(int server) => week.Plane.Queries.Nodes()
        .FirstOrDefault(node => node.Id == week.Cluster.IdOf(server))?.Dimensions.Single(use => use.Name == "cpu");

    private bool AreAllLate(Rise overload)
    {
        var open = week.Book.All.Where(plan => plan.IsOpen).ToList();
        return open.Count > 0 && week.Now < overload.From && week.Cluster.Down.Count == 0 && week.Cluster.InFlight == 0
            && open.TrueForAll(plan => IsLate(plan, overload));
    }

    // A pause has no end to count on.
    private bool IsLate(KnownPlan plan, Rise overload) => (week.Rules.IsPaused && plan.IsGoing)
        || week.Rules.EarliestStart(week.Book.ApprovalOf(plan), week.Now) > overload.From + Margin;

    /// <summary>True also if the cause passes first.</summary>
    private async Task<bool> AppearsAsync(Func<NeedsYou, bool> isExpected, Func<bool> lasts)
    {
        for (var end = week.Now + Soon; week.Now < end;)
        {
            await week.WatchAsync();
            if (!lasts() || (await week.Plane.Queries.NeedsAsync(default)).Any(isExpected))
            {
                return true;
            }
        }

        return false;
    }
}
