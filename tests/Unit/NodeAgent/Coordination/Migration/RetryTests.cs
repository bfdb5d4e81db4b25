using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>A move whose cut-over takes too long is tried again by M itself; nothing else is.</summary>
public sealed class RetryTests
{
    private const long LimitMicros = 500_000;
    private const string Slow = "The cut-over took longer than 500 ms";
    private static readonly MigrationOptions Options = new() { RetryDelayMs = 2000, RepeatMs = 100 };

    private readonly MetaMachine machine = new();
    private readonly ShardId from;
    private readonly ShardId to;
    private MetaLeaderCore leader = null!;
    private long now;
    private ulong index;

    public RetryTests()
    {
        var members = Enumerable.Range(1, 3)
            .Select(i => new Member(new NodeId((ulong)i), $"n{i}", "", new NodeCapacity(500, 0, 0, 0), new NodeAddresses("127.0.0.1", 1, 2, 3, 4))).ToList();
        Apply(new FoundCluster(1, Founding.Create("c", members, 64, 1, null)));
        Apply(new RaiseLevel(1, MetaCommand.NewestLevel));
        Apply(new ChangeLimits(1, MigrationLimits.Default with { CutOverAttempts = 3 }));
        from = machine.State.Map.OwnerOf(default);
        to = machine.State.Map.Shards.First(s => s.Id != from).Id;
        leader = new MetaLeaderCore(machine, Options, 0, 0);
    }

    [Fact]
    public void The_next_attempt_begins_with_the_entry_that_ends_the_last_waits_longer_each_time_and_the_last_one_is_not_repeated()
    {
        var first = CutOver(Begin());
        now += LimitMicros - 1;
        Assert.Empty(Look());
        now++;
        var retry = Assert.IsType<RetryMigration>(Assert.Single(Look()));
        Assert.Equal(new RetryMigration(now / 1000, first, (now / 1000) + 2000, Slow), retry);
        Apply(retry);

        var (ended, second) = (machine.State.Migrations[first], machine.State.Migrations[index]);
        Assert.Equal((MigrationPhase.Aborting, index, $"{Slow}; retried as migration {index}"), (ended.Phase, ended.RetriedBy, ended.Log[^1].Reason));
        Assert.Equal((MigrationPhase.Preparing, "p", 1, 2, "me", "hot"), (second.Phase, second.PlanHash, second.MoveNumber, second.Attempt, second.Log[0].By, second.Log[0].Reason));
        Assert.Equal(retry.NotBeforeMs, second.ToStatus(null, 0, null).NotBeforeUnixMs);
        Assert.Equal(second.Id, Begin());

        now += 1_999_999;
        Assert.Empty(Look());
        now++;
        Assert.Equal([new AdmitMigration(now / 1000, second.Id)], Look());

        CutOver(second.Id);
        now += LimitMicros;
        retry = Assert.IsType<RetryMigration>(Assert.Single(Look()));
        Assert.Equal((now / 1000) + 4000, retry.NotBeforeMs);
        Apply(retry);
        var third = CutOver(index);
        now += LimitMicros;
        Assert.Equal([new AbortMigration(now / 1000, third, "cluster", $"{Slow} (attempt 3 of 3)")], Look());
    }

    [Fact]
    public void What_was_cancelled_or_committed_first_is_not_tried_again()
    {
        var cancelled = CutOver(Begin());
        Apply(new AbortMigration(1, cancelled, "ann", "not today"));
        Assert.Equal("too-late", Apply(new RetryMigration(2, cancelled, 3, Slow)).Error);
        now += 10 * LimitMicros;
        Assert.Empty(Look());
        Assert.Single(machine.State.Migrations);

        var committed = CutOver(Begin(2));
        Apply(new CommitMigration(3, committed, 17));
        Assert.Equal("too-late", Apply(new RetryMigration(4, committed, 5, Slow)).Error);
        Assert.Equal((to, 2), (machine.State.Map.OwnerOf(default), machine.State.Migrations.Count));
    }

    [Fact]
    public void Who_cancels_an_attempt_that_has_just_ended_hears_of_the_next_and_can_cancel_that()
    {
        var first = CutOver(Begin());
        Apply(new RetryMigration(1, first, 5000, Slow));
        var second = index;

        Assert.EndsWith($"retried as migration {second}.", Apply(new AbortMigration(2, first, "ann", "")).Detail, StringComparison.Ordinal);
        Assert.True(Apply(new AbortMigration(3, second, "ann", "")).Accepted);
        now = 6_000_000;
        Assert.Empty(Look());
    }

    [Fact]
    public void A_rollback_and_what_some_member_could_not_read_end_without_a_further_attempt()
    {
        var moved = CutOver(Begin());
        Apply(new CommitMigration(1, moved, 17));
        Apply(new NoteActivated(2, moved));
        Apply(new RollBack(3, moved, "ann", ""));
        var back = CutOver(index);
        now += LimitMicros;
        Assert.Equal([new AbortMigration(now / 1000, back, "cluster", Slow)], Look());
        Assert.Equal("too-late", Apply(new RetryMigration(4, back, 5, Slow)).Error);

        machine.Restore(machine.State with { Level = RetryMigration.FirstLevel - 1, Migrations = machine.State.Migrations.Clear() });
        Apply(new BeginMigration(5, "p", 3, default, to, from, "me", ""));
        var old = CutOver(index);
        now += LimitMicros;
        Assert.Equal([new AbortMigration(now / 1000, old, "cluster", Slow)], Look());
    }

    private ulong Begin(int number = 1) => Apply(new BeginMigration(1, "p", number, default, from, to, "me", "hot")).MigrationId;

    /// <summary>The segment is closed now, by whatever leader.</summary>
    private ulong CutOver(ulong id)
    {
        foreach (var command in new MetaCommand[] { new AdmitMigration(2, id), new NoteImporting(3, id), new NoteVerified(4, id), new AllowCutOver(5, id) })
        {
            Apply(command);
        }

        Assert.Equal(MigrationPhase.CuttingOver, machine.State.Migrations[id].Phase);
        leader = new MetaLeaderCore(machine, Options, now, now / 1000);
        _ = leader.TakeWork();
        return id;
    }

    private IReadOnlyList<MetaCommand> Look()
    {
        leader.Tick(now, now / 1000);
        return leader.TakeWork().Proposals;
    }

    private MetaAnswer Apply(MetaCommand command)
    {
        var result = machine.Apply(new Entry(1, ++index, EntryKind.Normal, command.Encode()));
        leader?.OnApplied(result, now);
        return result.Answer;
    }
}
