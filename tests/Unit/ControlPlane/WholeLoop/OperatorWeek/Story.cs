using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

/// <summary>What the seeds have to reach between them, or the checks would pass for lack of occasions.</summary>
internal enum Situation
{
    HeldBetweenMovesByFreeze,
    HeldBetweenMovesByWindow,
    HeldBetweenMovesByPause,
    HeldByPolicyWindow,
    AdviceLapsed,
    PolicyLapsed,
    OnePersonLapsed,
    RevertInRollbackWindow,
    RevertByCopy,
    DirectRequestForbidden,
    LatePlan,
    UnknownName,
    ExcludedServerReaddressed,
    ExcludedServerLost,
    ConstraintAgainstOpenPlan,
    RestartWhileRunning,
    FailureWhileRunning,
    ResizeHeld,
    HeldAcrossClockChange,
    LateByFreeze,
    LateByPause,
    LateByPolicyWindow,
    ApartAgainstWaitingPlan,
    ApartAgainstRunningPlan,
    TogetherAgainstWaitingPlan,
    TogetherAgainstRunningPlan,
    GroupMoves,
    GroupPinnedWhileRunning,
    MigrationPausedOnValkey,
    MigrationPausedOnNodes,
    MigrationResumed,
    MigrationCancelled,
    ScaleInByPerson,
    ScaleInByPolicy,
    ScaleInScheduled,
    ScaleInStopped,
    ScaledInValkey,
    ScaledInNodes,
}

/// <param name="Line">The number of the story's lines up to it.</param>
internal sealed record Violation(string Rule, string Detail, int Line);

/// <summary>The record of one week: what happened, what it reached, and the first violation of each rule. A logged error is one.</summary>
internal sealed class Story(TimeProvider time) : ILoggerProvider, ILogger
{
    public List<string> Lines { get; } = [];

    public List<Violation> Violations { get; } = [];

    /// <summary>The names of the situations, and of the kinds of work that started.</summary>
    public HashSet<string> Reached { get; } = [];

    public void Tell(string line) => Lines.Add(FormattableString.Invariant($"{time.GetUtcNow():ddd MM-dd HH:mm:ss}  {line}"));

    public void Reach(Enum situation, bool isReached = true)
    {
        if (isReached)
        {
            Reached.Add($"{situation}");
        }
    }

    public void Fail(string rule, string detail)
    {
        if (!Violations.Exists(violation => violation.Rule == rule))
        {
            Tell($"VIOLATION {rule}: {detail}");
            Violations.Add(new Violation(rule, detail, Lines.Count));
        }
    }

    // Hangfire's log provider is global, so it also reports for the other tests in this process.
    public ILogger CreateLogger(string categoryName) =>
        categoryName.StartsWith("Hangfire.", StringComparison.Ordinal) ? NullLogger.Instance : this;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    public void Log<TState>(LogLevel level, EventId id, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(level))
        {
            Fail("an error is logged", $"{formatter(state, exception)} {exception}");
        }
    }

    public void Dispose()
    {
    }
}
