using System.Text;
using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.State.Machines;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>What is said of a copy under way: how fast it is, how long it will take, and how good such predictions were.</summary>
public sealed class ProgressTests
{
    private const int SecondMicros = 1_000_000;

    [Fact]
    public void A_long_halt_leaves_no_time_to_be_foreseen_and_behind_it_there_is_one_again()
    {
        var pair = Copying(keys: 20_000, valueBytes: 100, bytesPerSecond: 200_000);
        Steps(pair, 300);
        Assert.InRange(pair.Progress!.EtaSeconds!.Value, 1, 20);

        pair.Halt(true);
        for (var second = 0; second < 3600; second++)
        {
            pair.Step(micros: SecondMicros);
        }

        Assert.Equal((0.0, null), (pair.Progress!.BytesPerSecond, pair.Progress.EtaSeconds));

        pair.Halt(false);
        Steps(pair, 200);
        Assert.InRange(pair.Progress!.EtaSeconds!.Value, 0.1, 20);
    }

    [Fact]
    public void The_time_left_of_many_small_keys_counts_what_they_take_on_their_way()
    {
        var pair = Copying(keys: 100_000, valueBytes: 4, bytesPerSecond: 250_000);
        Steps(pair, 300);
        var foreseen = pair.Progress!.EtaSeconds!.Value;

        // A tenth of a second each.
        var steps = 0;
        for (; !pair.IsVerified; steps++)
        {
            pair.Step(micros: 100_000);
        }

        Assert.InRange(foreseen / (steps / 10.0), 0.75, 1.25);
    }

    [Fact]
    public void What_is_copied_within_a_moment_is_not_taken_for_a_rate()
    {
        var pair = Copying(keys: 1000, valueBytes: 100, bytesPerSecond: long.MaxValue / 4);
        for (var step = 0; step < 20 && pair.Progress is not { Verified: true }; step++)
        {
            pair.Step();
        }

        // A tenth of a MB came in some hundredths of a second; within the last second it was no more than that.
        Assert.True(pair.Progress is { Verified: true });
        Assert.InRange(pair.Progress!.BytesPerSecond, 1, 150_000);
    }

    [Theory]
    [InlineData(0.0, false, 0)] // It was complete when it was first heard of.
    [InlineData(9.0, true, 0)] // A person let it wait.
    [InlineData(9.0, false, 9004)]
    public void Only_what_was_foreseen_is_held_against_what_came(double etaSeconds, bool paused, long predictedMs)
    {
        var machine = new MetaMachine();
        var index = 0UL;
        void Apply(MetaCommand command) => machine.Apply(new Entry(1, ++index, EntryKind.Normal, command.Encode()));
        var members = Enumerable.Range(1, 3)
            .Select(i => new Member(new NodeId((ulong)i), $"n{i}", "", new NodeCapacity(500, 0, 0, 0), new NodeAddresses("127.0.0.1", 1, 2, 3, 4))).ToList();
        Apply(new FoundCluster(1, Founding.Create("c", members, 64, 1, null)));
        var from = machine.State.Map.OwnerOf(MachineScript.Segment);
        Apply(new BeginMigration(1, "p", 1, MachineScript.Segment, from, machine.State.Map.Shards.First(s => s.Id != from).Id, "me", ""));
        var id = index;
        Apply(new AdmitMigration(1, id));
        Apply(new NoteImporting(1, id));
        var leader = new MetaLeaderCore(machine, new MigrationOptions(), 0, 1);
        Apply(new PauseMigration(2, id, paused, "me", ""));
        leader.Tick(4000, 5);

        leader.OnMessage(Said(from, id, etaSeconds, verified: false), 4000);
        Apply(new PauseMigration(6, id, false, "me", ""));
        Apply(new NoteVerified(7000, id));
        leader.OnMessage(Said(from, id, 0, verified: true), 7_000_000);
        leader.OnRead(Assert.Single(leader.TakeWork().Reads), 7_000_000);

        var allowed = Assert.IsType<AllowCutOver>(Assert.Single(leader.TakeWork().Proposals));
        Assert.Equal(predictedMs, allowed.Copied!.PredictedMs);
    }

    private static ShardMessage Said(ShardId from, ulong id, double etaSeconds, bool verified) => new(
        GroupId.Of(from), GroupId.Meta, new StreamProgress(id, 50, 5000, 100, 10_000, 1000, 0, 0, verified, 0) { EtaSeconds = etaSeconds });

    private static StreamPair Copying(int keys, int valueBytes, long bytesPerSecond)
    {
        var pair = new StreamPair(new MigrationOptions(), bytesPerSecond);
        var value = new byte[valueBytes];
        for (var i = 0; i < keys; i++)
        {
            pair.Source.Replica.Table!.Set(Encoding.UTF8.GetBytes($"{i}"), ValueKind.String, value, 0);
        }

        return pair;
    }

    private static void Steps(StreamPair pair, int count)
    {
        for (; count > 0; count--)
        {
            pair.Step();
        }
    }
}
