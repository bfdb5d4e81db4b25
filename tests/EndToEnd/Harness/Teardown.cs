using System.Collections.Concurrent;
using ShardConsole.EndToEnd.Harness;

[assembly: AssemblyFixture(typeof(Teardown))]

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Lets the next test start while the last one's nodes stop: they try for three seconds to hand over their leadership.</summary>
public sealed class Teardown : IAsyncDisposable
{
    private static readonly ConcurrentQueue<Task> Pending = [];

    /// <summary>Deletes the folder once its processes have stopped.</summary>
    internal static void DeleteAfter(Task stopped, string folder) => Pending.Enqueue(DeleteAsync(stopped, folder));

    public async ValueTask DisposeAsync() => await Task.WhenAll(Pending);

    private static async Task DeleteAsync(Task stopped, string folder)
    {
        await stopped;
        Directory.Delete(folder, recursive: true);
    }
}
