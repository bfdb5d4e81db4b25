namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>How actions of a plan end. Persisted: the words are never changed.</summary>
internal static class MoveOutcome
{
    /// <summary>As planned.</summary>
    public const string Done = "done";

    /// <summary>Taken back before its commit: by an operator, or by the cluster.</summary>
    public const string Cancelled = "cancelled";

    /// <summary>Begins the words where the slots changed owner, but a check afterwards failed.</summary>
    public const string Unconfirmed = "moved, but not confirmed";

    /// <summary>Begins the words where newer scores show that nobody needs it; it was not begun.</summary>
    public const string NotNeeded = "not needed";

    /// <summary>Whether an action that has ended ended otherwise than it should.</summary>
    /// <param name="outcome">Null: it has not ended.</param>
    public static bool IsFailure(string? outcome) => outcome is not (null or Done) && !outcome.StartsWith(NotNeeded, StringComparison.Ordinal);
}
