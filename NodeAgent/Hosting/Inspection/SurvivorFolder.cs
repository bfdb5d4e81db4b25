using ShardConsole.NodeAgent.Coordination.Recovery;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Inspection;

/// <summary>Reads a stopped node's data folder from a temporary copy, with one shard in memory at a time.</summary>
internal sealed class SurvivorFolder(string path, ICommandExecutor executor) : IDisposable
{
    private const int PageBytes = 1 << 20;

    private readonly StoreCopy copy = StoreCopy.Open(path);
    private readonly List<string> damages = [];

    public string Path => path;

    /// <summary>Replicas that <see cref="Survey"/> could not read, one sentence each.</summary>
    public IReadOnlyList<string> Damages => damages;

    private NodeStore Store => copy.Opening.Store ?? throw new StartupException($"{path} cannot be used: {copy.Opening.Message}");

    private Genesis Genesis => GenesisStore.Read(Store)
        ?? throw new StartupException($"{path} belongs to no cluster. Name the data folder of a member.");

    /// <summary>Surveys the folders, in their order.</summary>
    /// <exception cref="StartupException">They are not of different nodes of one cluster.</exception>
    public static List<Survivor> SurveyAll(IReadOnlyList<SurvivorFolder> folders)
    {
        var survivors = new List<Survivor>();
        foreach (var folder in folders)
        {
            var survivor = folder.Survey();
            if (survivors.FindIndex(s => s.Id == survivor.Id) is >= 0 and var twin)
            {
                throw new StartupException($"{folders[twin].Path} and {folder.Path} are both of node {survivor.Id}. Name only the newer.");
            }

            if (survivors is [{ Genesis.ClusterId: var cluster }, ..] && cluster != survivor.Genesis.ClusterId)
            {
                throw new StartupException(
                    $"{folders[0].Path} is of cluster {cluster}, {folder.Path} of {survivor.Genesis.ClusterId}. "
                    + "Name folders of one cluster.");
            }

            survivors.Add(survivor);
        }

        return survivors;
    }

    /// <summary>Replays every replica once to see what it holds.</summary>
    /// <exception cref="StartupException">The store cannot be opened or belongs to no cluster.</exception>
    public Survivor Survey()
    {
        var genesis = Genesis;
        MetaState? meta = null;
        var shards = new List<ShardCopy>();
        foreach (var group in Store.Groups.Where(g => g.Value <= ReplicaOptions.MaxShardNumber))
        {
            try
            {
                var image = Load(group);
                if (image.Log.Snapshot.Index == 0)
                {
                    // A new replica that never received its snapshot.
                    continue;
                }

                if (group == GroupId.Meta)
                {
                    meta = ReplayMeta(genesis, image);
                    continue;
                }

                var last = image.Log.LastIndex;
                ReplayShard(genesis, image, machine => shards.Add(ShardCopy.Of(machine, image.Log.TermOf(last) ?? 0, last)));
            }
            catch (InvalidDataException e)
            {
                damages.Add($"The replica of {group} in {path} is damaged and is not used: {e.Message}");
            }
        }

        return new Survivor(Store.Identity.Node, genesis, meta, [.. shards]);
    }

    /// <summary>Replays a shard that <see cref="Survey"/> listed. Its tables are valid only inside <paramref name="use"/>.</summary>
    public void Read(ShardId shard, Action<ShardMachine> use) => ReplayShard(Genesis, Load(GroupId.Of(shard)), use);

    /// <inheritdoc/>
    public void Dispose() => copy.Dispose();

    /// <summary>Includes the entries above the stored commit index: that index lags, so they may have been acknowledged.</summary>
    private static IEnumerable<Entry> WholeLog(GroupLog log)
    {
        for (var next = log.Snapshot.Index + 1; next <= log.LastIndex;)
        {
            var page = log.Read(next, log.LastIndex + 1, PageBytes);
            next += page.Count > 0 ? (ulong)page.Count : throw new InvalidDataException($"Entry {next} of its log is missing.");
            foreach (var entry in page)
            {
                yield return entry;
            }
        }
    }

    private static MetaState ReplayMeta(Genesis genesis, GroupImage image)
    {
        var machine = new MetaMachine();
        if (image.Record.IsEmpty)
        {
            _ = machine.Apply(new Entry(1, 1, EntryKind.Normal, new FoundCluster(0, genesis).Encode()));
        }
        else
        {
            machine.Restore(MetaState.Decode(image.Record.Span) ?? throw new InvalidDataException("Another version wrote its snapshot."));
        }

        foreach (var entry in WholeLog(image.Log))
        {
            _ = machine.Apply(entry);
        }

        return machine.State;
    }

    private GroupImage Load(GroupId group)
    {
        var image = Store.LoadGroup(group);
        return image.Damages is [var damage, ..] ? throw new InvalidDataException(damage.Message) : image;
    }

    private void ReplayShard(Genesis genesis, GroupImage image, Action<ShardMachine> use)
    {
        var machine = GroupOpener.Restore(Store, genesis, image, executor, out var problem) ?? throw new InvalidDataException(problem);
        try
        {
            foreach (var entry in WholeLog(image.Log))
            {
                _ = machine.Apply(entry, 2, null);
            }

            foreach (var segment in machine.Segments)
            {
                TornCollections.Remove(segment);
            }

            use(machine);
        }
        finally
        {
            foreach (var segment in machine.Segments)
            {
                segment.Table?.Dispose();
            }
        }
    }
}
