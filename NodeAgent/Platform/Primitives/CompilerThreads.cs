using System.Runtime.CompilerServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Primitives;

/// <summary>
/// Puts the runtime's compiler behind the threads that serve. It compiles anew, in the background, what has turned out to be called often: where something begins that the node has not
/// done for long, as a first migration, that is seconds of work in a row, and on a single core clients would wait for all of it. The runtime starts and ends that thread as it needs it,
/// so it is looked for. Does nothing in the native build, or where the system is not Linux.
/// </summary>
internal sealed class CompilerThreads(TimeProvider time) : BackgroundService
{
    private const string Threads = "/proc/self/task";

    // As the kernel shows it, cut to 15 characters.
    private const string Compiler = ".NET Tiered Com";
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(250);

    // A thread gets its name only after it was started, so each is read in two looks.
    private readonly Dictionary<string, int> looks = [];

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!RuntimeFeature.IsDynamicCodeCompiled || !HostSystem.IsLinux || !Directory.Exists(Threads))
        {
            return;
        }

        using var timer = new PeriodicTimer(Look, time);
        while (await timer.WaitForNextTickAsync(stoppingToken).ConfigureAwait(false))
        {
            try
            {
                LookForNew();
            }
            catch (IOException)
            {
                // The process has no descriptor left, when very many clients came at once. What goes wrong here must not end the node.
            }
        }
    }

    private void LookForNew()
    {
        var now = Directory.GetDirectories(Threads);
        foreach (var thread in now)
        {
            var seen = looks.GetValueOrDefault(thread);
            if (seen < 2)
            {
                looks[thread] = NameOf(thread) == Compiler && ThreadScheduling.PutBehind(int.Parse(Path.GetFileName(thread), System.Globalization.CultureInfo.InvariantCulture), Environment.ProcessId) ? 2 : seen + 1;
            }
        }

        if (looks.Count > now.Length)
        {
            foreach (var ended in looks.Keys.Except(now).ToList())
            {
                looks.Remove(ended);
            }
        }
    }

    private static string NameOf(string thread)
    {
        try
        {
            return File.ReadAllText(Path.Combine(thread, "comm")).TrimEnd('\n');
        }
        catch (IOException)
        {
            // It has ended meanwhile.
            return "";
        }
    }
}
