using System.Runtime.CompilerServices;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Commands.Jobs;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Redis;

/// <summary>
/// The nodes' job queues and one worker with its Lua state, on the simulator's thread. Their clock stands still: commands take the
/// shard's time, and no time limit depends on the speed of the machine.
/// </summary>
internal sealed class RedisRuntime : IDisposable
{
    public const int MaxValueBytes = 4096;

    private readonly ConditionalWeakTable<SimJobs, Tuple<JobReplica, JobQueues>> replicas = [];

    public RedisRuntime(int seed)
    {
        var options = new ClientProtocolOptions { Limits = { MaxBulkBytes = MaxValueBytes } };
        var facts = new NodeFacts("", 0, "", 0, "");

        // Only connections count load.
        Services = new ClientServices(
            new LevelOnly(), load: null!, CommandTable.Default, options, facts, new StoppedClock(), new Random(seed));
        Worker = new JobWorker(Services);
    }

    public ClientServices Services { get; }

    public JobWorker Worker { get; }

    /// <summary>The replica and its queues. A restart makes new ones.</summary>
    public Tuple<JobReplica, JobQueues> Of(SimShard shard) => replicas.GetValue(shard.Jobs!, jobs =>
    {
        var replica = new JobReplica(shard, jobs);
        return new(replica, new JobQueues(Services, work => replica.Post(() => work(Worker))));
    });

    public void Dispose()
    {
        Worker.Dispose();
        Services.Dispose();
    }

    private sealed class StoppedClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;

        public override long GetTimestamp() => 1;
    }

    /// <summary>The simulator routes by itself, so jobs ask only for the command level and the memory limit.</summary>
    private sealed class LevelOnly : INodeView
    {
        public int CommandLevel => MetaCommand.NewestLevel;

        public IReadOnlyList<IShardReplica> Replicas => [];

        public NodeId Self => throw new NotSupportedException();

        public ShardMap Map => throw new NotSupportedException();

        public IReadOnlyDictionary<NodeId, Member> Members => throw new NotSupportedException();

        public Task NextChange => throw new NotSupportedException();

        public int CutOverLimitMs => throw new NotSupportedException();

        public IReadOnlyList<(NodeId Node, long SendBufferBytes, long ConnectedSinceMs)> Links => throw new NotSupportedException();

        public ulong MetaTerm => throw new NotSupportedException();

        public bool IsAlive(NodeId node) => throw new NotSupportedException();

        public IShardReplica? Replica(ShardId shard) => throw new NotSupportedException();

        public NodeId LeaderOf(ShardId shard) => throw new NotSupportedException();
    }
}
