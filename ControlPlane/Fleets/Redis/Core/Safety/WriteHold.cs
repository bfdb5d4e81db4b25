using ShardConsole.ControlPlane.Core.Planning;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>The pause of a source's writes for one job. Persisted as JSON: add fields, never rename one.</summary>
/// <param name="Cause">Why it is needed, as a predicate of the source.</param>
/// <param name="DeadlineMs">A job that has not handed over by then is cancelled.</param>
internal sealed record WriteHold(string Cause, long DeadlineMs)
{
    /// <summary>The pause outlasts the deadline by this much, so that a cancellation is in time even from a slow control plane.</summary>
    public const long ReserveMs = 4000;

    private const double LeastGraceMs = 1000;

    /// <summary>About this many round trips lie between the start of a hold and its end.</summary>
    private const int RoundTrips = 10;

    /// <summary>The server ends the pause by itself after this long.</summary>
    internal long LimitMs => DeadlineMs + ReserveMs;

    public static WriteHold For(string cause, MoveStall expected, double roundTripMs) =>
        new(cause, (long)(expected.HoldMs + Math.Max(LeastGraceMs, expected.HoldMs) + (RoundTrips * roundTripMs)));
}
