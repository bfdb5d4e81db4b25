using Microsoft.AspNetCore.Components.Server.Circuits;

namespace ShardConsole.ControlPlane.Dashboard.Live;

/// <summary>
/// Handles a browser's messages in the order in which it sent them. Blazor queues a click for the dispatcher, but takes a render's
/// acknowledgement at once. On a busy server that can discard the handler that the queued click names, and the click is lost.
/// </summary>
internal sealed class OrderedCircuit : CircuitHandler
{
    private volatile TaskScheduler? dispatcher;

    public override Task OnCircuitOpenedAsync(Circuit circuit, CancellationToken cancellationToken)
    {
        dispatcher = TaskScheduler.FromCurrentSynchronizationContext();
        return Task.CompletedTask;
    }

    public override Func<CircuitInboundActivityContext, Task> CreateInboundActivityHandler(
        Func<CircuitInboundActivityContext, Task> next) =>
        activity => dispatcher is null ? next(activity)
            : Task.Factory.StartNew(() => next(activity), CancellationToken.None, TaskCreationOptions.HideScheduler, dispatcher).Unwrap();
}
