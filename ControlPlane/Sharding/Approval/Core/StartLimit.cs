namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>How far ahead a person or a program may name a plan's start. Model time.</summary>
internal static class StartLimit
{
    /// <summary>Days ahead at most. A plan is made for the load of the next days: a start beyond that is a slip of the pen, and would hold its segments for ever.</summary>
    public const int MaxDays = 30;

    /// <summary>Why a start is too far ahead, a sentence that begins with <paramref name="words"/> for it; null where it is not.</summary>
    public static string? Problem(DateTimeOffset? startAt, DateTimeOffset now, string words) =>
        startAt is { } at && at - now is var wait && wait > TimeSpan.FromDays(MaxDays)
            ? FormattableString.Invariant($"{words} is {Math.Ceiling(wait.TotalDays)} days ahead; a plan can be scheduled at most {MaxDays} days ahead. Choose an earlier time.")
            : null;
}
