using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Queries;

/// <summary>
/// The total copy rate, from the growth of the migrations' copied bytes. The rates that migrations report miss a segment that is
/// copied in one chunk. Not safe for concurrent use.
/// </summary>
internal sealed class CopyMeter
{
    private Dictionary<ulong, long> copied = [];
    private DateTimeOffset sampledAt;

    /// <summary>Bytes per second since the previous sample. A migration counts from the second sample that shows it.</summary>
    public double Sample(IReadOnlyList<MigrationStatus> migrations, DateTimeOffset realNow)
    {
        var bytes = migrations.Sum(m => Math.Max(0, m.CopiedBytes - copied.GetValueOrDefault(m.Id, m.CopiedBytes)));

        // Progress is reported once a second, so a shorter interval would overstate the rate.
        var seconds = Math.Max(1, (realNow - sampledAt).TotalSeconds);
        (copied, sampledAt) = (migrations.ToDictionary(m => m.Id, m => m.CopiedBytes), realNow);
        return bytes / seconds;
    }
}
