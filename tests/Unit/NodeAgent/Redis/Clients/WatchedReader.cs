using System.IO.Pipelines;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>
/// What a connection reads from, and whether it waits there. A client has its reply before the connection is done with it: on another thread that may still count the command or give
/// memory back.
/// </summary>
internal sealed class WatchedReader(PipeReader inner) : PipeReader
{
    private readonly Lock gate = new();
    private bool waits;
    private TaskCompletionSource? rests;

    /// <summary>Ends when the connection has done all that it was asked for and waits for more.</summary>
    public Task RestAsync()
    {
        lock (gate)
        {
            return waits ? Task.CompletedTask : (rests ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <inheritdoc/>
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        var read = inner.ReadAsync(cancellationToken);
        Wait(!read.IsCompleted);
        var result = await read;
        Wait(false);
        return result;
    }

    /// <inheritdoc/>
    public override bool TryRead(out ReadResult result) => inner.TryRead(out result);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

    /// <inheritdoc/>
    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

    /// <inheritdoc/>
    public override void CancelPendingRead() => inner.CancelPendingRead();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    private void Wait(bool now)
    {
        lock (gate)
        {
            waits = now;
            if (now)
            {
                rests?.SetResult();
                rests = null;
            }
        }
    }
}
