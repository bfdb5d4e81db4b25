namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>How actions of a plan end. Persisted: the words are never changed.</summary>
internal static class MoveOutcome
{
    /// <summary>As planned.</summary>
    public const string Done = "done";

    /// <summary>Taken back before its commit: by an operator, or by the cluster.</summary>
    public const string Cancelled = "cancelled";

    /// <summary>Its plan was stopped, or its approval lapsed, before it started.</summary>
    public const string NotBegun = "not begun";

    /// <summary>Begins the words where a constraint or the cluster did not let it start.</summary>
    public const string Refused = "refused";

    /// <summary>Committed, and then undone by an operator within the rollback window.</summary>
    public const string RolledBack = "rolled back";

    /// <summary>Begins the words where the slots changed owner, but a check afterwards failed.</summary>
    public const string Unconfirmed = "moved, but not confirmed";

    /// <summary>Begins the words where newer scores show that nobody needs it; it was not begun.</summary>
    public const string NotNeeded = "not needed";

    /// <summary>Begins the words where newer scores show that it would overload its target; it was not begun.</summary>
    public const string Dropped = "dropped";

    /// <summary>Whether an action that has ended ended otherwise than it should.</summary>
    /// <param name="outcome">Null: it has not ended.</param>
    public static bool IsFailure(string? outcome) => outcome is not (null or Done or RolledBack) && !outcome.StartsWith(NotNeeded, StringComparison.Ordinal)
        && !outcome.StartsWith(Dropped, StringComparison.Ordinal);

    /// <summary>Whether an action has taken effect and was not undone.</summary>
    public static bool HasMoved(string? outcome) => outcome == Done || outcome?.StartsWith(Unconfirmed, StringComparison.Ordinal) == true;
}
