using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.Hosting.Inspection;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Recovery;

/// <summary>Writes one survivor's data folder for the recovered cluster: empty logs, and the keys as checkpoints.</summary>
internal static class RecoveredFolder
{
    private const int BatchBytes = 16 << 20;
    private const int WalBytes = 64 << 20;

    /// <param name="host">Index of the survivor in the plan.</param>
    /// <param name="folder">Must not exist yet.</param>
    /// <exception cref="StartupException">The folder cannot be written.</exception>
    public static void Write(RecoveryPlan plan, int host, SurvivorFolder source, string folder)
    {
        var self = plan.Genesis.Members[host].Id;
        var opening = NodeStore.Open(new StoreOptions { Folder = folder }, () => self.Value);
        using var store = opening.Store ?? throw new StartupException(opening.Message);
        var batch = new StoreBatch();
        foreach (var shard in plan.Shards.Where(s => s.Host == host))
        {
            Begin(batch, GroupId.Of(shard.Shard), self, start: 1);
            if (shard.Source is not null)
            {
                source.Read(shard.Shard, machine => WriteSegments(store, batch, shard, machine));
            }
        }

        if (plan.Genesis.MetaVoters.Contains(self))
        {
            Begin(batch, GroupId.Meta, self, plan.Meta.AppliedIndex);
            batch.SetRecord(GroupId.Meta, plan.Meta.Encode());
        }

        batch.SetClusterId(plan.Genesis.ClusterId);
        batch.SetRecord(GenesisStore.Place, GenesisStore.Encode(plan.Genesis));
        Commit(store, batch);
        new LibraryFile(source.Path).CopyTo(folder);

        var key = new NodeOptions { Data = source.Path }.ClusterKeyPath;
        if (ClusterKey.Exists(key))
        {
            ClusterKey.Keep(new NodeOptions { Data = folder }.ClusterKeyPath, File.ReadAllText(key));
        }
    }

    private static void Begin(StoreBatch batch, GroupId group, NodeId self, ulong start)
    {
        batch.SetHardState(group, new HardState(start, 0, start));
        batch.InstallSnapshot(group, new SnapshotMark(start, start, ConfigurationState.OfVoters([self.Value])));
    }

    private static void WriteSegments(NodeStore store, StoreBatch batch, RecoveredShard shard, ShardMachine machine)
    {
        // The genesis makes the shard own its segments, so an empty one needs no checkpoint.
        foreach (var id in shard.Segments.Where(s => s.Keys > 0).Select(s => s.Segment))
        {
            var writer = store.BeginCheckpoint(GroupId.Of(shard.Shard), id);
            TableChunkCodec.EncodeTable(machine.Segment(id).Table!, TableChunkCodec.DefaultChunkBytes, chunk =>
            {
                writer.Stage(batch, chunk.ToArray());
                if (batch.Bytes >= BatchBytes)
                {
                    Commit(store, batch);
                }
            });
            var owned = new SegmentReplica(id) { State = SegmentState.Owned, Epoch = 1, Ownership = OwnershipHistory.SinceGenesis };
            writer.Finish(batch, appliedIndex: 1, SegmentStateCodec.Encode(owned));
        }
    }

    private static void Commit(NodeStore store, StoreBatch batch)
    {
        var result = store.Commit(batch);
        result = result.Succeeded && store.WalBytes >= WalBytes ? store.CheckpointWal() : result;
        if (!result.Succeeded)
        {
            throw new StartupException(result.Message);
        }

        batch.Clear();
    }
}
