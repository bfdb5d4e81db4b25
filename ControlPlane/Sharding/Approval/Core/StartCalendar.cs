using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>The times at which a plan may start moves: outside freezes, and inside the windows that it is bound to.</summary>
internal sealed class StartCalendar
{
    /// <summary>A plan that is interrupted more often than this has no predictable end.</summary>
    private const int MaxInterruptions = 64;

    private readonly IReadOnlyList<WindowRule> rules;
    private readonly bool needsWindow;

    /// <summary>The policy's window; null if any maintenance window will do.</summary>
    private readonly string? only;

    public StartCalendar(SettingsValues settings, Mandate mandate)
    {
        var policy = settings.Policies.FirstOrDefault(p => p.Name == mandate.Terms.Policy?.Name);
        only = policy is { Window.Length: > 0 } ? policy.Window : null;
        rules = [.. settings.Windows.Where(rule => rule.Kind == WindowKind.Freeze || only is null || rule.Name == only)];
        needsWindow = only is not null || (mandate.Terms.IsForWindow ?? MayBeForWindow(settings.Windows, mandate.StartAt));
    }

    /// <summary>The first time at or after <paramref name="from"/> at which a move may start; null if none is in sight.</summary>
    public DateTimeOffset? Opens(DateTimeOffset from)
    {
        if (needsWindow)
        {
            return WindowCalendar.Next(rules, from)?.Start;
        }

        var start = WindowCalendar.AfterFreeze(rules, from);
        return start < from.AddDays(WindowCalendar.HorizonDays - 1) ? start : null;
    }

    /// <summary>When work of some duration ends, if it only advances while moves may start; null if that is not in sight.</summary>
    public DateTimeOffset? Finishes(DateTimeOffset from, TimeSpan duration)
    {
        for (var i = 0; i <= MaxInterruptions && Opens(from) is { } start; i++)
        {
            from = Closes(start, start + duration);
            duration -= from - start;
            if (duration <= TimeSpan.Zero)
            {
                return from;
            }
        }

        return null;
    }

    /// <summary>Null if a move may start now.</summary>
    public PlanWait? WhyClosed(DateTimeOffset now)
    {
        if (WindowCalendar.Freeze(rules, now) is { } freeze)
        {
            var next = Opens(now);
            var later = next > freeze.End ? $", and the plan's next window opens at {next:u}" : "";
            later = next is null && needsWindow && !freeze.IsEndless ? ", and no window for the plan is ahead" : later;
            return new(PlanWaitKind.FreezeWindow, $"freeze window {freeze.Rule.Name} applies {freeze.Lasts}{later}") { Until = next };
        }

        if (!needsWindow || WindowCalendar.Open(rules, WindowKind.Maintenance, now) is not null)
        {
            return null;
        }

        if (WindowCalendar.Next(rules, now) is var (window, opens))
        {
            var whose = only is null ? "" : " of the approving policy";
            var detail = $"maintenance window {window.Rule.Name}{whose} is closed until {opens:u}";
            return new(PlanWaitKind.MaintenanceWindow, detail) { Until = opens };
        }

        var never = only is null ? "no maintenance window is ahead" : $"maintenance window {only} of the approving policy never opens";
        return new(PlanWaitKind.MaintenanceWindow, WindowCalendar.WhyClosed(rules) ?? $"{never}. Change the windows, or end the plan");
    }

    /// <summary>The wait for a start time, which a freeze or a changed window may have made impossible.</summary>
    public PlanWait WaitFor(DateTimeOffset start) => WhyClosed(start) is { } closed
        ? closed with { Detail = $"the plan is due at {start:u}, but then {closed.Detail}" }
        : PlanWait.ForStart("the plan", start);

    // Without a window's zone, it is unknown whether the plan was scheduled for that window.
    private static bool MayBeForWindow(IReadOnlyList<WindowRule> windows, DateTimeOffset? start) =>
        start is { } at && (WindowCalendar.WhyClosed(windows) is not null || WindowCalendar.BegunAt(windows, at) is not null);

    private DateTimeOffset Closes(DateTimeOffset open, DateTimeOffset atLatest)
    {
        var ends = WindowCalendar.Frozen(rules, open, atLatest).Select(freeze => freeze.Start).Append(atLatest);
        return needsWindow ? ends.Append(WindowCalendar.Open(rules, WindowKind.Maintenance, open)!.End).Min() : ends.Min();
    }
}
