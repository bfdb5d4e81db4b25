using System.Globalization;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Platform.Runtime;

public sealed class ComputeThreadsTests
{
    // proc(5): field of a thread's stat.
    private const int Nice = 19;

    [Fact]
    public async Task They_are_nicer_than_who_starts_them_however_nice_that_is()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Only Linux has a niceness for each thread.");
        var usual = Niceness();
        var (first, second) = await On(new ComputeThreads(1), () => (Niceness(), new ComputeThreads(1)));

        Assert.Equal(Math.Min(19, usual + 5), first);
        Assert.Equal(Math.Min(19, usual + 10), await On(second, Niceness));
    }

    [Fact]
    public async Task Urgent_work_does_not_queue_on_the_shared_threads() =>
        Assert.NotSame(ComputeThreads.Shared, await ComputeThreads.RunUrgentAsync(() => TaskScheduler.Current, default));

    private static Task<T> On<T>(ComputeThreads threads, Func<T> work) => Task.Factory.StartNew(work, TestContext.Current.CancellationToken, TaskCreationOptions.None, threads);

    // What stands before the third field may hold spaces.
    private static int Niceness() => int.Parse(File.ReadAllText("/proc/thread-self/stat").Split(") ")[^1].Split(' ')[Nice - 3], CultureInfo.InvariantCulture);
}
