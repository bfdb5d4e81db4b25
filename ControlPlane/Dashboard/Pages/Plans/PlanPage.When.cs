using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Plans;

/// <summary>When the plan starts: a moment on the fleet's curve that is dragged, moved with the arrow keys, or typed.</summary>
public sealed partial class PlanPage
{
    /// <summary>Minutes that an arrow key moves the start by: the forecast's finest step.</summary>
    private const int StepMinutes = 5;

    /// <summary>How far ahead the first start stands that is offered, unless the plan would be late then: time to read it.</summary>
    private static readonly TimeSpan Lead = TimeSpan.FromMinutes(10);

    private LoadSeries? fleet;
    private ChartModel? when;
    private DateTime startLocal;
    private bool isStartChosen;
    private bool isStartHalf;

    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    private DateTimeOffset StartTime => Zone.OfWallClock(startLocal);

    private bool MayChooseStart => CanOperate && fleet is { ForecastTimes.Count: > 0 }
        && (plan?.Summary.State == PlanState.Proposed || (scheduling && plan?.Summary.State == PlanState.Scheduled));

    // The slider's ends, minutes since 1970: the next whole step, and the last moment that is forecast.
    private (long First, long Last) StartRange =>
        (((Queries.Summary().Now.ToUnixTimeSeconds() / 60 / StepMinutes) + 1) * StepMinutes, fleet!.ForecastTimes[^1].ToUnixTimeSeconds() / 60);

    private long StartMinute => StartTime.ToUnixTimeSeconds() / 60;

    /// <summary>Why the plan cannot start then; null where it can.</summary>
    private string? StartProblem => isStartHalf ? "Enter a date and a time."
        : StartTime <= Queries.Summary().Now ? "That time has passed."
        : StartLimit.Problem(StartTime, Queries.Summary().Now, "That time") is { } tooFar ? tooFar
        : WindowCalendar.Freeze(Settings.Current().Values.Windows, StartTime) is { } freeze
            ? freeze.IsEndless ? $"Freeze window {freeze.Rule.Name} applies {freeze.Lasts}." : $"Freeze window {freeze.Rule.Name} applies until {Zone.When(freeze.End, Queries.Summary().Now)}."
        : null;

    /// <summary>What speaks against a start that is possible; null: nothing.</summary>
    private string? StartDoubt => plan!.Summary.UsefulUntil is not { } needed ? null
        : StartTime > needed ? $"Too late: the overload is predicted for {Zone.When(needed, Queries.Summary().Now)}."
        : StartTime > LatestStart ? $"The plan would not finish before the overload at {Zone.When(needed, Queries.Summary().Now)}."
        : null;

    // The last start with which it is done when it is needed; null where no limit is passed. Copying takes real time.
    private DateTimeOffset? LatestStart => plan!.Summary.UsefulUntil?.AddSeconds(-plan.Summary.Seconds * Queries.Summary().ClockFactor);

    // The load of the fleet at that moment, as it is forecast.
    private string LoadAtStart
    {
        get
        {
            var step = Enumerable.Range(0, fleet!.ForecastTimes.Count).LastOrDefault(i => fleet.ForecastTimes[i] <= StartTime);
            return $"forecast load {Show.Number(fleet.Q50[step] / 1000)} cores";
        }
    }

    private string StartText => isStartHalf ? "" : DayTimeField.Written(startLocal);

    private void MoveStart(long minutes) => ChooseStart(Zone.WallClock(DateTimeOffset.FromUnixTimeSeconds(60 * minutes)));

    private void TypeStart(string text)
    {
        var typed = DayTimeField.Read(text);
        ChooseStart(typed ?? startLocal);
        isStartHalf = typed is null;
    }

    private void ChooseStart(DateTime local)
    {
        (startLocal, isStartHalf, isStartChosen) = (local, false, true);
        DrawWhen();
    }

    // A start that nobody chose does not pass while the plan is read, however fast the model's clock is.
    private void OfferStart()
    {
        var (now, clock) = (Queries.Summary().Now, Queries.Summary().ClockFactor);
        if (!isStartChosen && (loadedId != Id || StartTime <= now))
        {
            var afterReading = now + (Lead * Math.Max(1, clock / Lead.TotalMinutes));
            startLocal = Zone.WallClock(plan!.Summary.StartAt is { } at && at > now ? at : LatestStart is { } latest && latest > now && latest < afterReading ? latest : afterReading);
        }
    }

    private void DrawWhen() => when = plan is null || fleet is null ? null : MakeWhen(fleet, plan.Summary);

    private ChartModel MakeWhen(LoadSeries load, PlanSummary summary)
    {
        var now = Queries.Summary().Now;
        var recent = load.Times.Select((t, i) => (t, i)).Where(x => x.t >= now.AddHours(-3)).Select(x => x.i).ToArray();
        var cut = load with { Times = [.. recent.Select(i => load.Times[i])], Measured = [.. recent.Select(i => load.Measured[i])] };
        var start = MayChooseStart ? StartTime : summary.StartAt;
        var overload = ChartModels.FirstOverload(Heat);
        return ChartModels.Fan(cut, now, $"when|{summary.Id}|{summary.State}|{now.ToUnixTimeSeconds() / 60}|{start?.ToUnixTimeSeconds()}", "Forecast cluster load, with the plan's start time.", "cores", 1000) with
        {
            Marks = start > now ? [new ChartMark(start.Value.ToUnixTimeMilliseconds(), $"start {Zone.Clock(start.Value)}", "after"), .. overload] : overload,
        };
    }
}
