using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.State.Tables;

namespace ShardConsole.NodeAgent.Replication.Groups;

/// <summary>Limits the rate of one snapshot, so that it leaves disks and links to the clients' writes.</summary>
/// <param name="shared">The budget of all snapshots that this node sends.</param>
/// <param name="logBytes">The size of the group's log at the start.</param>
internal sealed class SnapshotPace(CopyBudget shared, long logBytes)
{
    // A snapshot has to outrun the writes. Otherwise the log is truncated before it ends, and the replica needs another.
    private const int BytesPerLoggedByte = 4;

    private long freeBytes;

    public long SentBytes { get; private set; }

    public bool MaySend(long nowMs, long logBytesNow)
    {
        freeBytes += BytesPerLoggedByte * Math.Max(0, logBytesNow - logBytes);
        logBytes = logBytesNow;
        return freeBytes >= TableChunkCodec.DefaultChunkBytes || shared.MayTake(nowMs * 1000);
    }

    public void Sent(long bytes)
    {
        SentBytes += bytes;
        shared.Take(Math.Max(0, bytes - freeBytes));
        freeBytes = Math.Max(0, freeBytes - bytes);
    }
}
