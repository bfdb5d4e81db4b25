using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Works out the courses of the plans that somebody looks at, one at a time and in the background; anew while somebody goes on looking. Safe for concurrent use.</summary>
internal sealed partial class CourseDesk(PlanningInputs inputs, SettingsStore settings, TimeProvider time, ILogger<CourseDesk> log) : ICourseDesk
{
    /// <summary>Plans whose courses are kept: the last ones looked at.</summary>
    private const int MostKept = 8;

    /// <summary>Courses are worked out again after this time, but after nine times as long as it took at least: a large fleet must not keep a processor busy with it.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Lock door = new();
    private readonly List<Kept> all = [];
    private Task working = Task.CompletedTask;

    /// <summary>Ends when the courses asked for last are known, or are not to be had.</summary>
    internal Task Working => working;

    /// <inheritdoc/>
    public PlanCourses? Of(PlanDetail plan)
    {
        lock (door)
        {
            var kept = all.Find(k => k.Plan == plan.Summary.Id && k.Etag == plan.Etag);
            if (working.IsCompleted && (kept is null || time.GetElapsedTime(kept.At) > (9 * kept.Took > Patience ? 9 * kept.Took : Patience)))
            {
                working = Task.Run(() => WorkAsync(plan, kept?.Courses));
            }

            return kept?.Courses;
        }
    }

    private async Task WorkAsync(PlanDetail plan, PlanCourses? before)
    {
        var begun = time.GetTimestamp();
        try
        {
            before = await CoursesAsync(plan) ?? before;
        }
        catch (Exception e) when (OwnFault.Is(e, CancellationToken.None))
        {
            Failed(log, plan.Summary.Id, e);
        }

        lock (door)
        {
            all.RemoveAll(k => k.Plan == plan.Summary.Id);
            all.Add(new Kept(plan.Summary.Id, plan.Etag, before, time.GetTimestamp(), time.GetElapsedTime(begun)));
            all.RemoveRange(0, Math.Max(0, all.Count - MostKept));
        }
    }

    private async Task<PlanCourses?> CoursesAsync(PlanDetail plan)
    {
        var inForce = settings.Now;
        if (await inputs.InputAsync(inForce.Scoring, null, CancellationToken.None) is not { Scores.Reactive: null } input)
        {
            return null;
        }

        // Its own moves count as done as soon as it is approved; without it they are not.
        input = input with { UnderWay = await inputs.UnderWayAsync(plan.Summary.Id, CancellationToken.None) };
        // One that still waits when its time has passed does so for what it saves later.
        var until = plan.Summary.PlannedUntil > input.Now ? plan.Summary.PlannedUntil : null;
        var reacting = new ControlReplay(inForce.Scoring, inForce.Planning, 0, null)
        {
            LeadersStay = input.LeadersStay, Excluded = input.Excluded, Constraints = input.Constraints,
        };
        var eta = plan.Summary.Eta ?? PlanEta.Immediate(Enumerable.Range(1, plan.Plan.ActionCount), input.Now);
        return await ComputeThreads.RunAsync(
            () => CourseRun.Of(input, map => eta.PerStep(input.Scores.Field.Starts, done => ScoreKeeper.After(map, plan.Plan.Part(done))), until, inForce.Scoring, inForce.Planning, reacting, CancellationToken.None), CancellationToken.None);
    }

    private sealed record Kept(string Plan, string Etag, PlanCourses? Courses, long At, TimeSpan Took);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not compute the projections of plan {Plan}")]
    private static partial void Failed(ILogger logger, string plan, Exception exception);
}
