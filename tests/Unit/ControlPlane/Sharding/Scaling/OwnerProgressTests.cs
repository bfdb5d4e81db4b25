using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.Sharding.Scaling;

/// <summary>The owner was asked to go from three primaries to five. The deadline is 900 s.</summary>
public sealed class OwnerProgressTests
{
    [Theory]
    [InlineData(5, 4, "", "done")]
    [InlineData(5, 1, "", "waits")]
    [InlineData(5, 4, "running", "waits")]
    [InlineData(5, 4, "resharding", "waits")]
    [InlineData(5, 30, "uneven", "waits")]
    [InlineData(5, 61, "uneven", "done")]
    [InlineData(5, 61, "one slot", "waits")]
    [InlineData(5, 900, "one slot", "Permanent: The cluster has not changed for 900 s")]
    [InlineData(4, 899, "", "waits")]
    [InlineData(4, 900, "", "Permanent: The cluster has not changed for 900 s (Scaling:DeadlineSeconds). The cluster has 4 primaries.")]
    [InlineData(3, 900, "unchanged", "Permanent: The cluster has not changed for 900 s (Scaling:DeadlineSeconds) since the resize")]
    [InlineData(3, 900, "running", "Permanent: The cluster has not changed for 900 s (Scaling:DeadlineSeconds), so the resize command")]
    [InlineData(5, 900, "resharding", "Permanent: The cluster has not changed for 900 s")]
    [InlineData(4, 1, "all day", "Permanent: The resize has taken a day.")]
    [InlineData(6, 4, "", "Permanent: The cluster has 6 primaries. The plan asked for 5: the command overshot")]
    [InlineData(2, 4, "", "Permanent: The cluster has 2 primaries.")]
    [InlineData(3, 1, "failed unchanged", "waits")]
    [InlineData(3, 4, "failed unchanged", "Transient: It exited with code 1. The cluster has 3 primaries.")]
    [InlineData(4, 4, "failed", "Permanent: It exited with code 1.")]
    public void The_verdict_follows_the_cluster_and_not_the_command(int primaries, int quietSeconds, string facts, string expected)
    {
        bool Is(string fact) => facts.Contains(fact, StringComparison.Ordinal);
        var (quiet, first) = (TimeSpan.FromSeconds(quietSeconds), Is("one slot") ? 1 : Is("uneven") ? 1500 : 3000);
        var progress = new OwnerProgress(
            new PlanResize(3, 5, 0, []), [first, .. Enumerable.Repeat(3300, primaries - 1)],
            Is("all day") ? TimeSpan.FromDays(1) : quiet, quiet, quiet)
        {
            IsCommandRunning = Is("running"),
            IsResharding = Is("resharding"),
            HasChanged = !Is("unchanged"),
            CommandFailure = Is("failed") ? "It exited with code 1." : null,
        };

        var (reason, failure) = progress.Judge(TimeSpan.FromSeconds(900));

        Assert.StartsWith(expected, reason is null ? "done" : failure is null ? "waits" : $"{failure}: {reason}", StringComparison.Ordinal);
    }
}
