using System.ComponentModel.DataAnnotations;

namespace ShardConsole.ControlPlane.Api.Operations;

/// <summary>The state of an operation.</summary>
internal enum OperationState
{
    /// <summary>Others run before it.</summary>
    Waiting,

    /// <summary>It runs.</summary>
    Running,

    /// <summary>Its result is there.</summary>
    Done,

    /// <summary>It did not come to a result; the detail says why.</summary>
    Failed,

    /// <summary>Somebody cancelled it.</summary>
    Cancelled,
}

/// <summary>A long-running operation.</summary>
/// <param name="Id">Its id under /operations.</param>
/// <param name="Kind">"forecast", "plan", "what-if", "import", "drain", "replicas" or "backtest".</param>
/// <param name="Title">A human-readable title.</param>
/// <param name="Progress">0..1; null if unknown.</param>
/// <param name="Code">The error code if it failed; otherwise null.</param>
/// <param name="Detail">Its current activity or its outcome; may be empty.</param>
/// <param name="Result">Path of the result; null until it is available.</param>
/// <param name="At">When it was requested: model time for replays and backtests, otherwise real time.</param>
internal sealed record OperationView(
    string Id, [property: AllowedValues("forecast", "plan", "what-if", "import", "drain", "replicas", "backtest")] string Kind,
    string Title, OperationState State, double? Progress, string? Code, string Detail, string? Result, string By, DateTimeOffset At)
{
    /// <summary>Whether it has ended.</summary>
    public bool Ended => State > OperationState.Running;
}
