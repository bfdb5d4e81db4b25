using System.Runtime.InteropServices;

namespace ShardConsole.Bench;

/// <summary>Disposes processes and cgroups in reverse order, also when the benchmark is interrupted. Safe for concurrent use.</summary>
internal sealed class Cleanup : IDisposable
{
    private readonly Stack<IDisposable> owned = new();
    private readonly PosixSignalRegistration[] signals;
    private bool disposed;

    public Cleanup() => signals =
    [
        .. new[] { PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP }
            .Select(signal => PosixSignalRegistration.Create(signal, _ => Release())),
    ];

    /// <summary>Takes ownership of an item.</summary>
    /// <exception cref="OperationCanceledException">The benchmark was interrupted; the item is disposed.</exception>
    public T Add<T>(T item)
        where T : IDisposable
    {
        lock (owned)
        {
            if (disposed)
            {
                item.Dispose();
                throw new OperationCanceledException();
            }

            owned.Push(item);
            return item;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Release();
        Array.ForEach(signals, signal => signal.Dispose());
    }

    private void Release()
    {
        lock (owned)
        {
            disposed = true;
            while (owned.TryPop(out var item))
            {
                item.Dispose();
            }
        }
    }
}
