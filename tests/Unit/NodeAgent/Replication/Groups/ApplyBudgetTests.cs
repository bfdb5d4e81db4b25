using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

public sealed class ApplyBudgetTests
{
    [Fact]
    public async Task The_loop_ticks_between_slow_entries_that_were_committed_together()
    {
        const int Entries = 20;
        var (options, clock, host) = (new RaftLoopOptions { TickMs = 5, ElectionTicks = 4 }, new JumpingClock(), new Host());
        var (last, leads) = (new LoopWaiter(), new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        using var loop = host.Loop = new RaftLoop(options, host, host, clock, error => leads.TrySetException(error));
        var (group, ticks, ticksAtApply) = (LoopGroup.Of(1, options, 1), 0, new List<int>());
        loop.Add(group);
        loop.Ticked += _ =>
        {
            ticks++;
            if (group.IsServing)
            {
                leads.TrySetResult();
            }
        };
        loop.Start();
        await leads.Task.WaitAsync(TestContext.Current.CancellationToken);

        loop.Post(() =>
        {
            group.Applying = () =>
            {
                clock.Jump(TimeSpan.FromMicroseconds(ApplyBudget.RoundMicros));
                ticksAtApply.Add(ticks);
            };
            for (var i = 1; i <= Entries; i++)
            {
                Assert.True(group.TryPropose(new byte[ApplyBudget.ChunkBytes], i == Entries ? last : null));
            }
        });

        Assert.Equal("applied", await last.End.WaitAsync(TestContext.Current.CancellationToken));
        Assert.Equal(Entries, ticksAtApply.Count);
        Assert.All(ticksAtApply.CountBy(tick => tick), perTick => Assert.InRange(perTick.Value, 1, 3));
    }

    [Theory]
    [InlineData(ApplyBudget.RoundMicros - 1, 1, false)]
    [InlineData(ApplyBudget.RoundMicros, 0, false)]
    [InlineData(ApplyBudget.RoundMicros, 1, true)]
    [InlineData(ApplyBudget.RoundMicros, ApplyBudget.MaxBacklogBytes + 1, false)]
    public void Only_a_bounded_backlog_waits_and_only_once_the_budget_is_spent(long spentMicros, long backlogBytes, bool defers)
    {
        var budget = new ApplyBudget();

        budget.Spend(spentMicros);

        Assert.Equal((defers, defers), (budget.Defers(backlogBytes), budget.HasDeferred));
    }

    private sealed class JumpingClock : TimeProvider
    {
        private long ahead;

        public void Jump(TimeSpan by) => Interlocked.Add(ref ahead, (long)(by.TotalSeconds * TimestampFrequency));

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref ahead);
    }

    private sealed class Host : IRaftOutbox, IBatchWriter
    {
        public RaftLoop? Loop { get; set; }

        public void Send(GroupId group, IReadOnlyList<RaftMessage> messages)
        {
        }

        public void FlushAll()
        {
        }

        public void Write(IReadOnlyList<GroupReplica> groups, IReadOnlyList<StoreStep> steps) => Loop!.Persisted(null);
    }
}
