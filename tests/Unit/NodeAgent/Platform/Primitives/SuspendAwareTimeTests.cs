using System.Globalization;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Platform.Primitives;

public sealed class SuspendAwareTimeTests
{
    // To simulate a day of suspension, run this under "unshare --time --boottime 86400".
    [Fact]
    public void Timestamps_equal_the_kernels_uptime_which_counts_suspension()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Needs /proc/uptime.");
        var time = new SuspendAwareTime();

        var before = time.GetElapsedTime(0).TotalSeconds;
        var uptime = double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
        var after = time.GetElapsedTime(0).TotalSeconds;

        Assert.InRange(uptime, before - 0.01, after);
    }
}
