using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>What a command that is answered by the node sees: the node, the connection, and how far this command has come. One per connection.</summary>
internal sealed class ClientContext(ClientServices services, ClientSession session)
{
    private readonly List<(IShardReplica Replica, ulong Term)> confirmed = [];

    public ClientServices Services { get; } = services;

    public ClientSession Session { get; } = session;

    /// <summary>Null if there is no connection, as for a command of a script.</summary>
    public IPubSubConnection? PubSub { get; init; }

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

    /// <summary>Null unless the connection watches keys or is inside MULTI.</summary>
    public Transactions.Transaction? Transaction { get; set; }

    /// <summary>Cancelled when the connection ends or is asked to.</summary>
    public CancellationToken Gone { get; init; }

    /// <summary>Orders this connection's blocking calls among those of others.</summary>
    public Blocking.ArrivalOrder Arrival { get; init; } = new();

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

    /// <summary>Confirms <see cref="ToConfirm"/> by a read-index round, and remembers it for the rest of this command.</summary>
    public async Task<bool> TryConfirmAsync()
    {
        var (replica, term) = ToConfirm;
        var round = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        replica.ConfirmLeadership(term, done => round.TrySetResult(done));
        if (!await round.Task)
        {
            return false;
        }

        confirmed.Add((replica, term));
        return true;
    }

    public bool IsConfirmed(IShardReplica replica, ulong term) => confirmed.Count > 0 && confirmed.Contains((replica, term));
}
