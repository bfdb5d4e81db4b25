using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>How many segments M's leader lets be closed at once.</summary>
public sealed class CutOverPaceTests
{
    private const int Moves = 20;
    private static readonly MigrationOptions Options = new() { MaxCutOvers = 4, CutOverAimMs = 10, CutOverRest = 0 };

    private readonly MetaMachine machine = new();
    private readonly MetaLeaderCore leader;
    private readonly List<ulong> ids = [];
    private readonly ShardId source;
    private ulong index;

    public CutOverPaceTests()
    {
        var members = Enumerable.Range(1, 3)
            .Select(i => new Member(new NodeId((ulong)i), $"n{i}", "", new NodeCapacity(500, 0, 0, 0), new NodeAddresses("127.0.0.1", 1, 2, 3, 4))).ToList();
        Apply(new FoundCluster(1, Founding.Create("c", members, 1024, 1, null)), 0);
        Apply(new ChangeLimits(1, MigrationLimits.Default with { BatchSegments = Moves }), 0);
        var map = machine.State.Map;
        source = map.Shards[0].Id;
        var moved = Enumerable.Range(0, map.SegmentCount).Select(s => new SegmentId((ushort)s)).Where(s => map.OwnerOf(s) == source).Take(Moves).ToList();
        foreach (var (segment, number) in moved.Select((s, i) => (s, i + 1)))
        {
            Apply(new BeginMigration(1, "p", number, segment, source, map.Shards[1].Id, "me", ""), 0);
            ids.Add(index);
        }

        foreach (var id in ids)
        {
            Apply(new AdmitMigration(2, id), 0);
            Apply(new NoteImporting(3, id), 0);
            Apply(new NoteVerified(4, id), 0);
        }

        leader = new MetaLeaderCore(machine, Options, 0, 1);
        Report(0);
    }

    [Fact]
    public void Segments_are_closed_by_waves_each_one_larger_while_they_are_short_the_oldest_first()
    {
        Assert.Equal([ids[0]], Allowed(0));
        Assert.Empty(Allowed(1000));

        Serve(ids[0], 5000);
        Assert.Equal(ids[1..3], Allowed(5000));
        Serve(ids[1], 9000);
        Assert.Empty(Allowed(9000));
        Serve(ids[2], 9500);
        Assert.Equal(ids[3..6], Allowed(9500));
        ids[3..6].ForEach(id => Serve(id, 12_000));
        Assert.Equal(ids[6..10], Allowed(12_000));
        ids[6..10].ForEach(id => Serve(id, 15_000));
        Assert.Equal(ids[10..14], Allowed(15_000));
    }

    [Fact]
    public void Waves_are_full_without_clients_and_begin_with_one_segment_when_clients_return()
    {
        leader.IsIdle = true;
        Assert.Equal(ids[..4], Allowed(0));
        ids[..4].ForEach(id => Serve(id, 50_000));
        Assert.Equal(ids[4..8], Allowed(50_000));
        ids[4..8].ForEach(id => Serve(id, 100_000));

        leader.IsIdle = false;
        Assert.Equal([ids[8]], Allowed(100_000));
    }

    [Fact]
    public void Waves_without_clients_shrink_when_they_come_near_the_time_limit()
    {
        leader.IsIdle = true;
        Allowed(0).ForEach(id => Serve(id, 50_000));
        Allowed(50_000).ForEach(id => Serve(id, 300_000));

        Assert.Equal(ids[8..10], Allowed(300_000));
    }

    [Fact]
    public void M_s_leader_says_that_a_segment_is_closed_from_its_permission_until_it_is_committed()
    {
        Assert.False(leader.IsClosing);
        Assert.Equal([ids[0]], Allowed(0));
        Assert.True(leader.IsClosing);
        Serve(ids[0], 5000);
        Assert.False(leader.IsClosing);
    }

    [Fact]
    public void Between_two_waves_there_is_time_to_copy()
    {
        var places = new CutOverPlaces(Options with { CutOverRest = 2 }) { IsCopying = true };
        Assert.True(places.MayClose(ids[0], 1000));
        Apply(new AllowCutOver(5, ids[0]), 1000);
        Apply(new CommitMigration(5, ids[0], 1), 1000);
        places.NoteChanged(machine.State, ids[0], 7000);

        Assert.False(places.MayClose(ids[1], 18_999));
        places.IsCopying = false;
        Assert.True(places.MayClose(ids[1], 18_999));
    }

    [Fact]
    public void A_straggler_keeps_its_place_and_holds_the_next_wave_for_a_while_only()
    {
        _ = Allowed(0);
        Serve(ids[0], 5000);
        Assert.Equal(ids[1..3], Allowed(5000));
        Serve(ids[1], 9000);
        leader.Tick(304_999, 304);
        Assert.Empty(Allowed(304_999));

        leader.Tick(305_000, 305);
        Assert.Equal([ids[3]], Allowed(305_000));
    }

    [Fact]
    public void A_long_wave_halves_their_number_and_one_that_was_not_full_changes_nothing()
    {
        var pace = new CutOverPace(16, 10_000);
        for (var i = 0; i < 20; i++)
        {
            pace.OnServed(pace.AtOnce, 4000);
        }

        Assert.Equal(16, pace.AtOnce);
        pace.OnServed(16, 10_001);
        Assert.Equal(8, pace.AtOnce);
        pace.OnServed(7, 4000);
        Assert.Equal(8, pace.AtOnce);
        for (var i = 0; i < 5; i++)
        {
            pace.OnServed(1, 100_000);
            pace.OnServed(0, 4000);
        }

        Assert.Equal(1, pace.AtOnce);
    }

    [Fact]
    public void On_a_slow_disk_the_shortest_wave_is_the_measure()
    {
        var pace = new CutOverPace(16, 10_000);
        pace.OnServed(1, 30_000);
        pace.OnServed(2, 50_000);
        Assert.Equal(3, pace.AtOnce);

        pace.OnServed(3, 90_000);
        Assert.Equal(1, pace.AtOnce);
    }

    [Fact]
    public void Clients_that_wait_longer_than_they_should_make_them_fewer()
    {
        for (var at = 0L; at < 3000;)
        {
            var wave = Allowed(at);
            at += 1000;
            wave.ForEach(id => Serve(id, at));
        }

        _ = Allowed(9000);
        var closed = machine.State.Migrations.Values.Where(m => m.Phase == MigrationPhase.CuttingOver).Select(m => m.Id).ToList();
        Assert.Equal(Options.MaxCutOvers, closed.Count);
        foreach (var id in closed)
        {
            Serve(id, 9500);
        }

        leader.OnMessage(new ShardMessage(GroupId.Of(source), GroupId.Meta, new ClientsWait(5001)), 9500);
        leader.Tick(1_000_000, 1000);
        Assert.Equal(2, Allowed(1_000_000).Count);
    }

    [Fact]
    public void What_was_allowed_and_cannot_begin_gives_its_place_back()
    {
        Assert.Equal([ids[0]], Close(0));
        Apply(new PauseMigration(5, ids[0], true, "me", ""), 1000);
        Assert.Empty(Close(1000));

        leader.Tick(300_000, 300);
        Assert.Equal([ids[1]], Close(300_000));
    }

    /// <summary>What is allowed now; it is applied.</summary>
    private List<ulong> Allowed(long nowMicros)
    {
        var allowed = Close(nowMicros);
        foreach (var id in allowed)
        {
            Apply(new AllowCutOver(5, id), nowMicros);
        }

        return allowed;
    }

    /// <summary>What is allowed now, each after its read-index.</summary>
    private List<ulong> Close(long nowMicros)
    {
        foreach (var read in leader.TakeWork().Reads)
        {
            leader.OnRead(read, nowMicros);
        }

        return [.. leader.TakeWork().Proposals.OfType<AllowCutOver>().Select(c => c.Migration)];
    }

    private void Serve(ulong id, long nowMicros) => Apply(new CommitMigration(6, id, 17), nowMicros);

    private void Report(long nowMicros)
    {
        foreach (var id in ids)
        {
            leader.OnMessage(new ShardMessage(GroupId.Of(source), GroupId.Meta, new StreamProgress(id, 1, 1, 1, 1, 1, 0, 0, true, 0)), nowMicros);
        }
    }

    private void Apply(MetaCommand command, long nowMicros)
    {
        var result = machine.Apply(new Entry(1, ++index, EntryKind.Normal, command.Encode()));
        leader?.OnApplied(result, nowMicros);
    }
}
