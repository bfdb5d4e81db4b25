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

    /// <summary>Retries, because Windows cannot delete open files, and killing a process tree waits for no child.</summary>
    internal static Task DeleteAsync(string folder) => Eventually.TrueAsync($"{folder} can be deleted", () =>
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        return Task.FromResult(true);
    });

    public async ValueTask DisposeAsync() => await Task.WhenAll(Pending);

    private static async Task DeleteAsync(Task stopped, string folder)
    {
        await stopped;
        await DeleteAsync(folder);
    }
}
