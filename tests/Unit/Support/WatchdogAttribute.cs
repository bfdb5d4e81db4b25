using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using ShardConsole.Unit.Support;
using Xunit.v3;

[assembly: Watchdog]

namespace ShardConsole.Unit.Support;

/// <summary>Ends the test program when a test of the default tier hangs in a wait that has no limit of its own.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class WatchdogAttribute : BeforeAfterTestAttribute
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly ConcurrentDictionary<IXunitTest, Timer> Running = [];

    // A soak runs some tests of the default tier with far more cases.
    private static readonly bool IsSoak = Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Any(name => name.StartsWith("SHARDCONSOLE_SOAK_", StringComparison.Ordinal));

    public override void Before(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (IsSoak || Debugger.IsAttached || test.Traits.ContainsKey("Tier"))
        {
            return;
        }

        var output = TestContext.Current.TestOutputHelper;
        Running[test] = new Timer(_ => GiveUp(test, output), null, Limit, Timeout.InfiniteTimeSpan);
    }

    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        if (Running.TryRemove(test, out var timer))
        {
            timer.Dispose();
        }
    }

    // A test cannot be aborted. An unhandled exception ends the program, and the runner prints it.
    private static void GiveUp(IXunitTest test, ITestOutputHelper? output) => throw new TimeoutException(
        $"{test.TestDisplayName} has not ended after {Limit.TotalSeconds:0} s.\n"
        + $"Running tests: {string.Join(", ", Running.Keys.Select(other => other.TestDisplayName))}\n{output?.Output}");
}
