using System.Diagnostics;
using ShardConsole.NodeAgent.Load;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class ProcessorTimeTests
{
    [Fact]
    public void A_long_stretch_counts_as_what_the_thread_worked()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Only Linux tells what a thread worked.");
        var (brief, hour) = (Stopwatch.Frequency / 100_000, 3600 * Stopwatch.Frequency);

        OnNewThread(() =>
        {
            Assert.Equal(brief, ProcessorTime.Of(brief));
            Assert.InRange(ProcessorTime.Of(hour), 0, hour / 60);
        });
    }

    [Fact]
    public void What_a_thread_works_is_counted_once()
    {
        OnNewThread(() =>
        {
            // It works for as long as it takes to be told of ten milliseconds; a minute would mean that nothing is counted.
            var (began, counted, least) = (TimeProvider.System.GetTimestamp(), 0L, Stopwatch.Frequency / 100);
            while (counted < least && TimeProvider.System.GetElapsedTime(began) < TimeSpan.FromMinutes(1))
            {
                counted += ProcessorTime.Of(Stopwatch.Frequency / 500);
            }

            Assert.InRange(counted, least, TimeProvider.System.GetTimestamp() - began + least);
        });
    }

    private static void OnNewThread(Action action)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(action));
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }
}
