using System.Collections.Immutable;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Store;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Simulation.Disk;

/// <summary>Draws what a node may write next, puts it into a batch, and says what the store must hold once that is committed.</summary>
internal sealed class StoreChanges(Random random)
{
    private const int Segments = 6;
    private readonly Dictionary<GroupId, (CheckpointWriter Writer, ImmutableArray<uint> Chunks)> staged = [];

    /// <summary>What was staged was a process's, and that has ended.</summary>
    public void Forget() => staged.Clear();

    /// <summary>A few changes of one group.</summary>
    public GroupModel Draw(NodeStore store, StoreBatch batch, GroupId group, GroupModel now)
    {
        if (random.Next(60) == 0)
        {
            staged.Remove(group);
            batch.RemoveGroup(group);
            return GroupModel.Empty;
        }

        for (var i = random.Next(1, 4); i > 0; i--)
        {
            now = random.Next(12) switch
            {
                < 5 => Append(batch, group, now),
                < 7 => Mark(batch, group, now),
                7 => Truncate(batch, group, now),
                8 => random.Next(4) == 0 ? Install(batch, group, now) : Append(batch, group, now),
                9 => Record(batch, group, now),
                _ => Checkpoint(store, batch, group, now),
            };
        }

        return Vote(batch, group, now);
    }

    private GroupModel Append(StoreBatch batch, GroupId group, GroupModel now)
    {
        // A conflict cuts the log behind what is committed.
        var keeps = random.Next(3) > 0 ? now.Last : Math.Max(now.Hard.Commit, now.First - 1) + (ulong)random.NextInt64((long)(now.Last - Math.Max(now.Hard.Commit, now.First - 1)) + 1);
        var term = Math.Max(now.TermOf(now.Last), now.TermOf(keeps)) + (ulong)random.Next(2);
        var entries = Enumerable.Range(1, random.Next(1, 8)).Select(i => new Entry(term, keeps + (ulong)i, EntryKind.Normal, Bytes(random.Next(20) == 0 ? 20_000 : 400))).ToList();
        batch.Append(group, entries);
        return now with { Entries = now.Entries.RemoveRange((int)(keeps + 1 - now.First), (int)(now.Last - keeps)).AddRange(entries.Select(e => (e.Term, Crc32C.Of(e.Data.Span)))) };
    }

    private GroupModel Vote(StoreBatch batch, GroupId group, GroupModel now)
    {
        var commit = now.Hard.Commit + (ulong)random.NextInt64((long)(now.Last - now.Hard.Commit) + 1);
        var hard = new HardState(Math.Max(now.Hard.Term, now.TermOf(now.Last)) + (ulong)random.Next(2), (ulong)random.Next(4), Math.Max(commit, now.First - 1));
        batch.SetHardState(group, hard);
        return now with { Hard = hard };
    }

    private GroupModel Mark(StoreBatch batch, GroupId group, GroupModel now)
    {
        var least = Math.Max(now.Mark.Index, now.First - 1);
        if (now.Hard.Commit <= least || now.Hard.Commit > now.Last)
        {
            return now;
        }

        var index = least + 1 + (ulong)random.NextInt64((long)(now.Hard.Commit - least));
        var mark = new SnapshotMark(index, now.TermOf(index), ConfigurationState.OfVoters([1, (ulong)random.Next(2, 5)]));
        batch.SetSnapshot(group, mark);
        return now with { Mark = mark };
    }

    private GroupModel Truncate(StoreBatch batch, GroupId group, GroupModel now)
    {
        if (now.Mark.Index < now.First)
        {
            return now;
        }

        var first = now.First + 1 + (ulong)random.NextInt64((long)(now.Mark.Index - now.First) + 1);
        batch.TruncateBefore(group, first, now.TermOf(first - 1));
        return now with { First = first, TermBefore = now.TermOf(first - 1), Entries = now.Entries.RemoveRange(0, (int)(first - now.First)) };
    }

    private GroupModel Install(StoreBatch batch, GroupId group, GroupModel now)
    {
        var mark = new SnapshotMark(now.Last + (ulong)random.Next(1, 50), now.TermOf(now.Last) + 1, ConfigurationState.OfVoters([1, 2, 3]));
        batch.InstallSnapshot(group, mark);
        return now with { Mark = mark, First = mark.Index + 1, TermBefore = mark.Term, Entries = [], Hard = now.Hard with { Commit = mark.Index } };
    }

    private GroupModel Record(StoreBatch batch, GroupId group, GroupModel now)
    {
        var record = Bytes(3000);
        batch.SetRecord(group, record);
        return now with { Record = Crc32C.Of(record) };
    }

    private GroupModel Checkpoint(NodeStore store, StoreBatch batch, GroupId group, GroupModel now)
    {
        var segment = random.Next(Segments);
        if (now.Checkpoints.TryGetValue(segment, out var old) && random.Next(3) == 0)
        {
            if (random.Next(3) == 0)
            {
                batch.RemoveCheckpoint(group, new SegmentId((ushort)segment));
                return now with { Checkpoints = now.Checkpoints.Remove(segment) };
            }

            var renewed = Bytes(50);
            batch.RenewCheckpoint(group, new SegmentId((ushort)segment), old.Applied + 1, renewed);
            return now with { Checkpoints = now.Checkpoints.SetItem(segment, old with { Applied = old.Applied + 1, State = Crc32C.Of(renewed) }) };
        }

        // Over several commits: until the last one the old checkpoint stands.
        var (writer, chunks) = staged.TryGetValue(group, out var under) ? under : (store.BeginCheckpoint(group, new SegmentId((ushort)segment)), []);
        for (var i = random.Next(1, 4); i > 0; i--)
        {
            var chunk = Bytes(6000);
            writer.Stage(batch, chunk);
            chunks = chunks.Add(Crc32C.Of(chunk));
        }

        staged[group] = (writer, chunks);
        if (random.Next(2) == 0)
        {
            return now;
        }

        staged.Remove(group);
        if (random.Next(6) == 0)
        {
            writer.Abandon(batch);
            return now;
        }

        var state = Bytes(50);
        writer.Finish(batch, now.Hard.Commit, state);
        return now with { Checkpoints = now.Checkpoints.SetItem(writer.Segment.Value, new CheckpointModel(now.Hard.Commit, Crc32C.Of(state), chunks)) };
    }

    private byte[] Bytes(int most)
    {
        var bytes = new byte[random.Next(1, most)];
        random.NextBytes(bytes);
        return bytes;
    }
}
