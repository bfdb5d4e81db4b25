using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Planning.Explaining;
using static ShardConsole.ControlPlane.Sharding.Scaling.Core.ResizeEffect;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>What follows when a check fails.</summary>
internal enum ResizeEffect
{
    NoResize,
    NoScaleOut,

    /// <summary>The scale-out is proposed, but no policy approves it.</summary>
    NeedsPerson,

    /// <summary>The scale-out is smaller than the need.</summary>
    SmallerScaleOut,
    NoScaleIn,

    /// <summary>No scale-in, except that to a lowered maximum.</summary>
    NoScaleInByLoad,

    /// <summary>The scale-in is proposed, but no policy approves it.</summary>
    ScaleInNeedsPerson,
}

/// <summary>A row of <see cref="ResizeChecks.All"/>.</summary>
/// <param name="Requirement">What has to hold, as a clause for the manual.</param>
/// <param name="Objection">Why it does not hold, for an operator; null if it does.</param>
internal sealed record ResizeCheck(string Id, ResizeEffect Otherwise, string Requirement, Func<ResizeFacts, ResizeCase, string?> Objection);

/// <summary>A check that has failed.</summary>
internal sealed record ResizeHold(ResizeCheck Check, string Reason);

/// <summary>The one table of what holds back a resize. The decision, <c>noResize</c> and the manual all come from it.</summary>
internal static class ResizeChecks
{
    private const int MaxFailures = 5;

    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(45), Pause = TimeSpan.FromMinutes(30);

    /// <summary>In the order in which they are made.</summary>
    public static readonly IReadOnlyList<ResizeCheck> All =
    [
        new("moves", NoResize, "the cluster accepts moves from ShardConsole, or has a resize command", (f, _) => f.AdviceOnly),
        new("provisioner", NoResize, "the provisioner can be used, and no other tool sets the size", (f, _) => f.ProvisionerFault),
        new("owner-idle", NoResize, "with a resize command, no slot is migrating", (f, _) =>
            f.IsOwnerBusy ? "A migration of slots is unfinished, so the resize command is not called." : null),
        new("primaries-up", NoResize, "every Valkey or Redis primary responds", (f, _) =>
            f.DownPrimary is { } name ? $"{name} is down, so no slots can move." : null),
        new("first-report", NoResize, "every primary has reported once since the control plane started", (f, _) =>
            f.Evidence.Unreported is { } name ? $"{name} has not reported its load and data yet." : null),

        new("not-refused", NoScaleOut, "no person has rejected or stopped this scale-out in the last 30 minutes. "
            + "One that has grown or become due since is a new one", RefusedScaleOut),
        new("retry", NoScaleOut, "1, 3, 9 or 27 minutes have passed since the first, second, third or fourth failure in a row, "
            + "or 30 since a person stopped its moves", (f, _) => f.Failures is { } failed && RetryAt(failed) is var at && at > f.Now
                ? $"Resize {failed.Plan[..4]} failed, so the next scale-out waits until {Words.Time(at, f.Now)}." : null),
        new("fill", NoScaleOut, "without a resize command, the planner can give every new primary a segment", (f, _) => f.FillObstacle),
        new("will-not-repeat", NeedsPerson, "since the last scale-out that succeeded, fewer than five have failed, and the latest "
            + "left neither a server nor an unfinished change behind, and refused no server", (f, _) =>
                f.Failures is { } failed && WillRepeat(failed) ? WouldRepeat(failed, "scale-out") : null),
        new("maximum", SmallerScaleOut, "the need is within `maxPrimaries`", (f, c) =>
            c.Schedule.Needs.Max(need => need.Primaries) is var most && most > Math.Max(f.Settings.MaxPrimaries, f.Size.Present)
                ? $"The load needs {f.Nouns.Size(most)}, but the maximum is {f.Settings.MaxPrimaries}. Raise the setting maxPrimaries."
                : null),

        new("enabled", NoScaleIn, "`scaleIn` is on", (f, _) =>
            f.Settings.ScaleIn ? null : "Scale-in is off. Turn on the setting scaleIn to allow it."),
        new("removable", NoScaleIn, "a whole shard consists of servers that ShardConsole added or was handed, or there is a resize "
            + "command", (f, _) =>
            f.Removable > 0 ? null
                : $"No {f.Nouns.Primary} can be removed: it and any replicas have to be {f.Nouns.Server}s that ShardConsole added or was "
                + "handed, and in a StatefulSet they have to be the last pods."),
        new("servers-up", NoScaleIn, "every server is up, and none is being drained", (f, _) =>
            f.DownServer is { } name ? $"{name} is down, so no {f.Nouns.Server} is removed."
            : f.IsDraining ? "A node is being drained, so no other is removed." : null),
        new("measured", NoScaleIn, "the load and the data of every primary are measured", (f, _) =>
            f.Evidence.Unmeasured is null ? null : $"{f.Evidence.Doubt}, so no {f.Nouns.Server} is removed."),
        new("limits", NoScaleIn, "every server's memory limit is known", (f, _) => f.UnlimitedServer is { } name
            ? $"{name} has no known memory limit, so the data may not fit fewer primaries. Set its maxmemory, or state its limit." : null),
        new("not-failed", NoScaleIn, "no scale-in has failed, or been rejected or stopped by a person, in the last 30 minutes", (f, _) =>
            f.Ended.FirstOrDefault(e => e.Size.Change < 0 && (e.IsRefused || e.State == PlanState.Failed)) is { } last
                ? Paused(last, f.Now) : null),
        new("forecast", NoScaleInByLoad, "there is a forecast from at least a day of history", (f, _) =>
            f.HasForecast ? null : "A scale-in needs a forecast from at least a day of history."),
        new("usual-load", NoScaleInByLoad, "the load is at least half of the usual for this time", (f, _) =>
            f.Evidence.IsFarBelowHistory ? $"{f.Evidence.Doubt}, which may be an outage, so no {f.Nouns.Server} is removed."
            : double.IsNaN(f.Evidence.UsualMillicores) ? "A scale-in needs history of this time of day to compare the load with." : null),
        new("margin", NoScaleInByLoad, "the smaller cluster has room for 10 % more load and data, for the unforeseen bursts of the last "
            + "hours, and for up to twice the load after unreliable forecasts", (_, c) =>
                c is not { IsScaleInAdvised: true, SafeScaleIn: null } ? null
                : $"{(c.Margin > ResizeCase.MinMargin ? "The forecast has been unreliable, so a" : "A")} scale-in has to leave room for "
                    + $"{Words.Percent(c.Margin)} of the load."),
        new("not-rising", NoScaleInByLoad, "with a resize command, the load will not rise by 5 % within the lead time", (f, _) =>
            f.Steps[0].Cpu is { Split: not null } now && f.Steps.Any(step =>
                step.Start <= f.Now + f.Size.Lead && step.Cpu.Total > (1 + PlanLimits.Margin) * now.Total)
                ? "The load is rising, and a new split of the slots could not be undone in time, so a scale-in waits." : null),
        new("rest", NoScaleInByLoad, "45 minutes have passed since the last resize", (f, _) =>
            f.Ended.Where(ended => ended.HasRun).Max(ended => (DateTimeOffset?)ended.At) + Rest is { } until && until > f.Now
                ? $"The cluster was just resized, so a scale-in waits until {Words.Time(until, f.Now)}." : null),
        new("lasting", NoScaleInByLoad, "that room has been there for ten minutes", (f, c) => c is { SafeScaleIn: { } safe, ScaleIn: null }
            ? $"A scale-in waits until the load has fitted {f.Nouns.Size(safe.To)} for ten minutes." : null),
        new("drain", NoScaleIn, "the primaries can be emptied without overloading another", (f, _) => f.DrainObstacle),
        new("scale-in-will-not-repeat", ScaleInNeedsPerson, "the same as `will-not-repeat`, for scale-ins", (f, _) =>
            f.ScaleInFailures is { } failed && WillRepeat(failed) ? WouldRepeat(failed, "scale-in") : null),
    ];

    /// <summary>The first check with one of some effects that fails; null if all pass.</summary>
    public static ResizeHold? First(ResizeCase @case, params ResizeEffect[] effects) => All
        .Where(check => effects.Contains(check.Otherwise))
        .Select(check => check.Objection(@case.Facts, @case) is { } reason ? new ResizeHold(check, reason) : null)
        .FirstOrDefault(hold => hold is not null);

    private static bool WillRepeat(FailedResizes failed) => failed.Kind == FailureKind.Permanent || failed.Count >= MaxFailures;

    private static string WouldRepeat(FailedResizes failed, string next) =>
        $"Resize {failed.Plan[..4]} failed, and another attempt would probably fail too. Fix the cause, then approve the next {next} "
        + "yourself: no policy will.";

    private static DateTimeOffset RetryAt(FailedResizes failed) => failed.At
        + (failed.Kind == FailureKind.Stopped ? Pause : TimeSpan.FromMinutes(WillRepeat(failed) ? 0 : Math.Pow(3, failed.Count - 1)));

    private static string? RefusedScaleOut(ResizeFacts facts, ResizeCase @case) => @case.ScaleOut is { } wanted
        && facts.Ended.FirstOrDefault(e => e is { IsRefused: true, Size.Change: > 0 } && e.Size.To >= wanted.To
            && (e.WasDue || wanted.StartAt > facts.Now)) is { } last ? Paused(last, facts.Now) : null;

    private static string? Paused(EndedResize last, DateTimeOffset now) => last.At + Pause <= now ? null
        : $"Resize {last.Id[..4]} is {Show.Word(last.State)}, so the next waits until {Words.Time(last.At + Pause, now)}.";
}
