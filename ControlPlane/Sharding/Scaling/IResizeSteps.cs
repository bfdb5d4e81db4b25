using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>The result of one turn of a step.</summary>
/// <param name="Resize">What is to be stored.</param>
/// <param name="WaitsFor">Why the step is not done.</param>
internal sealed record StepResult(Resize Resize, string? WaitsFor = null)
{
    /// <summary>Nothing is left to do.</summary>
    public bool IsLast { get; init; }
}

/// <summary>One way to carry out a resize. Each step can be continued after a crash. One caller at a time.</summary>
internal interface IResizeSteps
{
    /// <summary>The first step. It changes nothing.</summary>
    /// <param name="idle">A resize with nothing to do, to be returned with a failure if the plan cannot start.</param>
    Task<Resize> BeginAsync(Resize idle, StoredPlan plan, CancellationToken cancellation);

    Task<StepResult> TurnAsync(Resize resize, StoredPlan plan, CancellationToken cancellation);

    /// <summary>Runs after the last step, and returns the record to store.</summary>
    Task<ScalingRecord> SettleAsync(Resize resize, ScalingRecord record, CancellationToken cancellation) => Task.FromResult(record);
}
