using System.Globalization;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Platform.Primitives;

public sealed class UrgentThreadsTests
{
    private const int Default = 0;
    private const int Batch = 3;

    // proc(5): fields of a thread's stat.
    private const int Nice = 19;
    private const int Policy = 41;

    [Fact]
    public void Threads_that_commit_take_the_core_at_once_while_it_is_urgent_and_only_then()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Only Linux has such policies.");
        using var end = new ManualResetEventSlim();
        var (writer, other) = (Start("store writer", end), Start("clients 0", end));
        Assert.True(ThreadScheduling.PutBehind(writer, Environment.ProcessId));
        var nice = Read(writer, Nice);
        var threads = new UrgentThreads();

        threads.Set(true);
        Assert.Equal((Default, nice), (Read(writer, Policy), Read(writer, Nice)));
        threads.Set(false);
        Assert.Equal((Batch, nice), (Read(writer, Policy), Read(writer, Nice)));
        Assert.Equal(Default, Read(other, Policy));
        end.Set();
    }

    [Fact]
    public void A_thread_that_is_put_behind_another_is_nicer_than_that_one_whatever_it_has()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Only Linux has a priority for each thread.");
        using var end = new ManualResetEventSlim();
        var (first, second) = (Start("first", end), Start("second", end));
        var own = Read(Environment.ProcessId, Nice);

        Assert.True(ThreadScheduling.PutBehind(first, Environment.ProcessId));
        Assert.True(ThreadScheduling.PutBehind(second, first));
        Assert.Equal((Math.Min(own + 10, 19), Math.Min(own + 20, 19)), (Read(first, Nice), Read(second, Nice)));
        end.Set();
    }

    /// <summary>Starts a thread that does nothing until the end; answers its number in the system.</summary>
    private static int Start(string name, ManualResetEventSlim end)
    {
        var id = new TaskCompletionSource<string>();
        new Thread(() =>
        {
            id.SetResult(new FileInfo("/proc/thread-self").ResolveLinkTarget(returnFinalTarget: false)!.Name);
            end.Wait();
        }) { IsBackground = true, Name = name }.Start();
        return int.Parse(id.Task.GetAwaiter().GetResult(), CultureInfo.InvariantCulture);
    }

    // What stands before the third field may hold spaces.
    private static int Read(int thread, int field) =>
        int.Parse(File.ReadAllText($"/proc/self/task/{thread}/stat").Split(") ")[^1].Split(' ')[field - 3], CultureInfo.InvariantCulture);
}
