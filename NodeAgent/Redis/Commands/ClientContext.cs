using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>What a command that is answered by the node sees: the node, the connection, and how far this command has come. One per connection.</summary>
internal sealed class ClientContext(ClientServices services, ClientSession session)
{
    private readonly List<(IShardReplica Replica, ulong Term)> confirmed = [];

    public ClientServices Services { get; } = services;

    public ClientSession Session { get; } = session;

    /// <summary>Whether the time of holding is over: the command must answer now.</summary>
    public bool HoldEnded { get; set; }

    /// <summary>Of the hold that the command has just asked for: see <see cref="HoldTimer.WaitAsync"/>.</summary>
    public bool AwaitsOwner { get; set; }

    /// <summary>Whether the command runs on a worker of its own, where it holds up nobody.</summary>
    public bool IsOffloaded { get; set; }

    /// <summary>Leadership that must be confirmed before the command can be answered.</summary>
    public (IShardReplica Replica, ulong Term) ToConfirm { get; set; }

    /// <summary>What the reply waits for; see <see cref="NodeVerdict.Await"/>.</summary>
    public Task<string?>? Continuation { get; set; }

    /// <summary>The reply of the running <see cref="CommandSpec.Late"/> command; null if there is none.</summary>
    public Task<byte[]>? Late { get; set; }

    /// <summary>Cancelled when the connection ends or is asked to.</summary>
    public CancellationToken Gone { get; init; }

    /// <summary>A new command begins.</summary>
    public void Begin()
    {
        HoldEnded = false;
        Continuation = null;
        if (confirmed.Count > 0)
        {
            confirmed.Clear();
        }
    }

    /// <summary>Remembers that a round which began with this command has confirmed the leadership.</summary>
    public void Confirm(IShardReplica replica, ulong term) => confirmed.Add((replica, term));

    public bool IsConfirmed(IShardReplica replica, ulong term) => confirmed.Count > 0 && confirmed.Contains((replica, term));
}
