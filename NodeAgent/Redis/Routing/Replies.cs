using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Routing;

/// <summary>
/// Error replies that say what became of a command.
/// <list type="table">
/// <listheader><term>First word</term><description>Fate of the command</description></listheader>
/// <item><term>MOVED</term><description>Certainly not executed: another node leads the slot's segment.</description></item>
/// <item><term>TRYAGAIN</term><description>Certainly not executed: the segment is changing its owner, the group's queue is full, or not every node has said yet that it knows the command; send it again.</description></item>
/// <item><term>CLUSTERDOWN</term><description>Certainly not executed: there is no map, or nobody is known to lead; for FLUSHALL also: a shard changed its leader a moment ago.</description></item>
/// <item><term>CROSSSLOT, ERR, WRONGTYPE, NOAUTH, WRONGPASS, NOPROTO</term><description>Certainly not executed: the command itself is wrong, or not allowed.</description></item>
/// <item><term>OOM</term><description>Certainly not executed: the memory limit is reached.</description></item>
/// <item><term>MISCONF</term><description>Certainly not executed: the node's disk is full or failed; reads go on.</description></item>
/// <item><term>UNKNOWN</term><description>May or may not be executed, now or a moment later: it was in the log when leadership changed. Read before sending it again, unless sending it twice does no harm.</description></item>
/// <item><term>no reply, connection lost</term><description>May or may not be executed.</description></item>
/// </list>
/// </summary>
internal static class Replies
{
    public const string CrossSlot = "CROSSSLOT Keys in request don't hash to the same slot";
    public const string NoMap = "CLUSTERDOWN Hash slot not served";
    public const string NoLeader = "CLUSTERDOWN The cluster is down";
    public const string LeaderChanged = "CLUSTERDOWN A shard has just changed its leader; nothing was flushed on this node, resend the command to all nodes";
    public const string SegmentMoved =
        "CLUSTERDOWN A segment has just moved; nothing was flushed on this node, resend the command to all nodes";
    public const string MovedDuringFlush = "UNKNOWN a segment moved while this node was flushed; resend the command to all nodes";
    public const string TryAgain = "TRYAGAIN The slot is being migrated; the command was not executed";
    public const string Busy = "TRYAGAIN The shard has too many commands in flight; the command was not executed";
    public const string StorageFailed = "MISCONF Errors writing to disk: commands that may modify the data set are disabled on this node; the command was not executed";
    public const string OutOfMemory = "OOM command not allowed when used memory > 'maxmemory'.";
    public const string Unknown = "UNKNOWN leadership changed while the command was in flight; it may or may not have been executed";

    /// <summary>Some shards were cleared and others not.</summary>
    public const string PartlyFlushed = "UNKNOWN only some shards of this node were flushed before one refused or changed its leader; resend the command";

    public static string NotKnownToAll(string command) =>
        $"TRYAGAIN Not all nodes have confirmed support for '{command}'; if this persists, upgrade all nodes to the same version; the command was not executed";

    public static string Moved(int slot, NodeAddresses address) => $"MOVED {slot} {address.Host}:{address.ClientPort}";

    public static bool IsMoved(string? error) => error?.StartsWith("MOVED ", StringComparison.Ordinal) == true;

    /// <summary>Whether client libraries resend a command after this error.</summary>
    public static bool IsRetried(string error) => error.Split(' ')[0] is "MOVED" or "TRYAGAIN" or "CLUSTERDOWN";

    /// <summary>Text of an outcome that is an error and whose text needs nothing else to be known; null for the others.</summary>
    public static string? Of(ProposalOutcome outcome) => outcome switch
    {
        ProposalOutcome.Busy => Busy,
        ProposalOutcome.StorageFailed => StorageFailed,
        ProposalOutcome.OutOfMemory => OutOfMemory,
        ProposalOutcome.Unknown => Unknown,
        _ => null,
    };
}
