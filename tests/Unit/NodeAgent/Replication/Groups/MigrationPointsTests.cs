using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.NodeAgent.Store.Failpoints;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.NodeAgent.State.Machines;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>Each failpoint of a migration that is listed is reached by its life, and each that is reached is listed.</summary>
public sealed class MigrationPointsTests
{
    [Fact]
    public void The_life_of_migrations_in_the_meta_group_reaches_every_point_of_a_phase()
    {
        var machine = new MetaMachine();
        var (index, reached) = (0UL, new SortedSet<string>(StringComparer.Ordinal));
        ulong Apply(MetaCommand command)
        {
            var before = machine.State;
            var answer = machine.Apply(new Entry(1, ++index, EntryKind.Normal, command.Encode())).Answer;
            Assert.True(answer.Accepted, $"{command}: {answer}");
            reached.UnionWith(MigrationPoints.Of(before, machine.State, answer.MigrationId));
            return index;
        }

        var members = Enumerable.Range(1, 3)
            .Select(i => new Member(new NodeId((ulong)i), $"n{i}", "", new NodeCapacity(500, 0, 0, 0), new NodeAddresses("127.0.0.1", 1, 2, 3, 4))).ToList();
        Apply(new FoundCluster(1, Founding.Create("c", members, 64, 1, null)));
        var segment = MachineScript.Segment;
        var from = machine.State.Map.OwnerOf(segment);
        var to = machine.State.Map.Shards.First(s => s.Id != from).Id;

        void End(ulong id)
        {
            Apply(new NoteEnded(9, id, from, 0));
            Apply(new NoteEnded(9, id, to, 0));
        }

        void Serve(ulong id)
        {
            foreach (var command in new MetaCommand[] { new NoteImporting(3, id), new NoteVerified(4, id), new AllowCutOver(5, id), new CommitMigration(6, id, 17), new NoteActivated(7, id) })
            {
                Apply(command);
            }
        }

        var cancelled = Apply(new BeginMigration(1, "p", 1, segment, from, to, "me", ""));
        Apply(new AbortMigration(2, cancelled, "me", ""));
        End(cancelled);
        var kept = Apply(new BeginMigration(1, "p", 2, segment, from, to, "me", ""));
        Apply(new AdmitMigration(2, kept));
        Serve(kept);
        var back = Apply(new RollBack(8, kept, "me", ""));
        Serve(back);
        Apply(new FinishMigration(8, back));
        End(back);

        Assert.Equal(Listed("migration."), reached.Where(p => p != "map.commit.after"));
        Assert.Equal(Listed("migration."), Enum.GetValues<MigrationPhase>().Select(p => "migration." + p.ToString().ToLowerInvariant()).Order(StringComparer.Ordinal));
        Assert.Contains("map.commit.after", reached);
    }

    [Fact]
    public void The_entries_of_a_migration_in_a_shards_log_reach_every_point_of_a_segment()
    {
        var reached = new SortedSet<string>(StringComparer.Ordinal);
        var (source, target) = (new MachineScript(owned: true), new MachineScript(owned: false));
        void Apply(MachineScript script, byte[] entry)
        {
            var result = script.Machine.Apply(new Entry(1, script.Machine.AppliedIndex + 1, EntryKind.Normal, entry), 2, null);
            if (MigrationPoints.Of(result) is { } point)
            {
                reached.Add(point);
            }
        }

        var segment = MachineScript.Segment;
        Apply(source, MachineScript.Command(segment, "a", "1"));
        Apply(target, ShardEntryCodec.Importing(segment, 3, 0));
        Apply(source, ShardEntryCodec.Freeze(segment, 3));
        Apply(source, ShardEntryCodec.Unfreeze(segment, 3));
        Apply(source, ShardEntryCodec.Freeze(segment, 4));
        Apply(target, ShardEntryCodec.StreamApply(segment, 3, MachineScript.Chunk(3, ("a", "1"))));
        Apply(target, ShardEntryCodec.StreamApply(segment, 3, MachineScript.Marker(3, true, ("a", "1"))));
        Apply(target, ShardEntryCodec.Activate(segment, 3, 2, 0));
        Apply(source, ShardEntryCodec.Retained(segment, 4));
        Apply(source, ShardEntryCodec.Drop(segment, SegmentState.Retained, 4));
        Apply(source, ShardEntryCodec.End(segment, 4));

        Assert.Equal(Listed("segment."), reached);
    }

    private static IEnumerable<string> Listed(string family) =>
        FailpointList.All.Select(p => p.Point).Where(p => p.StartsWith(family, StringComparison.Ordinal)).Order(StringComparer.Ordinal);
}
