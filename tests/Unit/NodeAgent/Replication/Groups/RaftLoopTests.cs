using System.Threading.Channels;
using ShardConsole.NodeAgent.Raft;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.NodeAgent.Replication.Groups;

/// <summary>Many groups, one thread, one writer: what goes together and what waits for what.</summary>
public sealed class RaftLoopTests : IDisposable
{
    private readonly RaftLoopOptions options = new() { TickMs = 5, ElectionTicks = 4, MaxInboxMessages = 4 };
    private readonly Outbox outbox = new();
    private readonly Writer writer = new();
    private readonly TaskCompletionSource<Exception> failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RaftLoop loop;

    public RaftLoopTests()
    {
        loop = new RaftLoop(options, outbox, writer, TimeProvider.System, failure.SetResult);
        writer.Persisted = () => loop.Persisted(null);
    }

    private static CancellationToken Guard => TestContext.Current.CancellationToken;

    public void Dispose() => loop.Dispose();

    [Fact]
    public async Task What_all_groups_owe_goes_in_one_batch_and_what_comes_meanwhile_in_the_next()
    {
        var groups = await LedAsync(3);
        var (a, b, c) = (groups[0], groups[1], groups[2]);
        writer.Answers = false;

        await ProposeAsync(a, b);
        Assert.Equal(["1:1", "2:1"], await writer.NextAsync(Guard));

        // The third is not in the batch that is being written: it waits all the same.
        await ProposeAsync(b, c, a, b);
        await OnLoopAsync(() => { });
        Assert.Equal(0, writer.Waiting);

        loop.Persisted(null);
        Assert.Equal(["1:1", "2:2", "3:1"], (await writer.NextAsync(Guard)).Order());
        loop.Persisted(null);
    }

    [Fact]
    public async Task Nothing_is_applied_or_answered_before_it_is_written()
    {
        var (a, _) = await LedAsync();
        writer.Answers = false;
        var waiter = new LoopWaiter();
        await OnLoopAsync(() => Assert.True(a.TryPropose(new byte[] { 7 }, waiter)));
        await writer.NextAsync(Guard);
        await OnLoopAsync(() => Assert.DoesNotContain(a.Texts, t => t is [7]));
        Assert.False(waiter.End.IsCompleted);

        loop.Persisted(null);
        Assert.Equal("applied", await waiter.End.WaitAsync(Guard));
    }

    [Fact]
    public async Task Who_waits_for_a_written_entry_does_not_wait_for_the_next_write()
    {
        var (a, _) = await LedAsync();
        writer.Answers = false;
        var (first, second) = (new LoopWaiter(), new LoopWaiter());
        await OnLoopAsync(() => Assert.True(a.TryPropose(new byte[] { 7 }, first)));
        await writer.NextAsync(Guard);
        await OnLoopAsync(() => Assert.True(a.TryPropose(new byte[] { 8 }, second)));

        loop.Persisted(null);
        Assert.Equal(["1:1"], await writer.NextAsync(Guard));
        Assert.Equal("applied", await first.End.WaitAsync(Guard));
        Assert.False(second.End.IsCompleted);
        loop.Persisted(null);
        Assert.Equal("applied", await second.End.WaitAsync(Guard));
    }

    [Fact]
    public async Task An_answer_that_promises_entries_leaves_only_when_they_are_written()
    {
        var follower = LoopGroup.Of(3, options, 1, 2, 3);
        loop.Add(follower);
        writer.Answers = false;
        loop.Start();
        loop.Receive(follower.Id, new AppendRequest(2, 1, 1, 1, 1, [new Entry(1, 2, EntryKind.Normal, new byte[] { 1 })], 1));

        Assert.Equal(["3:1"], await writer.NextAsync(Guard));
        await OnLoopAsync(() => Assert.DoesNotContain(outbox.Sent, m => m is AppendResponse));
        loop.Persisted(null);
        await OnLoopAsync(() => { });
        await OnLoopAsync(() => Assert.Contains(outbox.Sent, m => m is AppendResponse { Index: 2, Rejected: false }));
    }

    [Fact]
    public async Task An_answer_to_another_leader_does_not_wait_for_the_clients_of_this_node()
    {
        (options.GatherIdleMicros, options.MaxGatherMicros) = (10_000_000, 10_000_000);
        using var patient = new RaftLoop(options, outbox, writer, TimeProvider.System, failure.SetResult);
        var (led, follower) = (LoopGroup.Of(1, options, 1), LoopGroup.Of(3, options, 1, 2, 3));
        patient.Add(led);
        patient.Add(follower);
        writer.Persisted = () => patient.Persisted(null);
        var leads = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        patient.Ticked += _ =>
        {
            if (led is { IsServing: true, Outstanding: null })
            {
                leads.TrySetResult();
            }
        };
        patient.Start();
        await leads.Task.WaitAsync(Guard);
        writer.Forget();
        writer.Answers = false;

        // One client is being answered while another has asked again: the loop waits for the first.
        patient.Post(() =>
        {
            patient.Receive(follower.Id, new AppendRequest(2, 1, 1, 1, 1, [new Entry(1, 2, EntryKind.Normal, new byte[] { 1 })], 1));
            patient.Propose(new LoopProposal(led));
        });
        Assert.Equal(["1:1", "3:1"], await writer.NextAsync(Guard));
        outbox.Flushed = () =>
        {
            if (outbox.Sent.Exists(m => m is AppendResponse { Index: 2 }))
            {
                outbox.Flushed = null;
                patient.Propose(new LoopProposal(led));
            }
        };
        patient.Propose(new LoopProposal(led));
        patient.Persisted(null);

        // It has come with the second, so it was asked for after the answer had left and before the wait was over.
        Assert.Equal(["1:2"], await writer.NextAsync(Guard));
        patient.Persisted(null);
    }

    [Fact]
    public async Task What_a_leader_makes_of_a_message_is_written_with_what_clients_wrote_meanwhile()
    {
        var (a, _) = await LedAsync();
        writer.Answers = false;
        await OnLoopAsync(() =>
        {
            a.Stepped = () =>
            {
                a.Stepped = null;
                Assert.True(a.TryPropose(new byte[] { 8 }, null));
            };
            Assert.True(a.TryPropose(new byte[] { 7 }, null));
            loop.StepFirst(a);
        });

        Assert.Equal(["1:2"], await writer.NextAsync(Guard));
        loop.Persisted(null);
    }

    [Fact]
    public async Task When_the_store_fails_for_good_the_loop_ends_and_nobody_hears_that_anything_was_done()
    {
        var (a, _) = await LedAsync();
        writer.Answers = false;
        var waiter = new LoopWaiter();
        await OnLoopAsync(() => Assert.True(a.TryPropose(new byte[] { 7 }, waiter)));
        await writer.NextAsync(Guard);

        loop.Persisted(new IOException("the disk is gone"));
        Assert.Contains("no longer acknowledges", (await failure.Task.WaitAsync(Guard)).Message, StringComparison.Ordinal);
        Assert.Equal("lost", await waiter.End.WaitAsync(Guard));
    }

    [Fact]
    public async Task Who_comes_while_the_loop_ends_or_later_hears_that_nothing_was_done()
    {
        var (a, _) = await LedAsync();
        writer.Answers = false;
        var (meanwhile, later) = (new LoopProposal(a), new LoopProposal(a));
        await OnLoopAsync(() => Assert.True(a.TryPropose(new byte[] { 7 }, null)));
        await writer.NextAsync(Guard);

        // Behind the news that ends the loop, and before anybody else has heard of it.
        loop.Post(() =>
        {
            loop.Persisted(new IOException("the disk is gone"));
            loop.Propose(meanwhile);
        });
        await failure.Task.WaitAsync(Guard);
        loop.Dispose();
        loop.Propose(later);

        Assert.True(meanwhile.IsRefused);
        Assert.True(later.IsRefused);
    }

    [Fact]
    public async Task What_is_written_beside_the_logs_goes_also_with_a_term_that_brings_no_entries()
    {
        var group = LoopGroup.Of(1, options, 1, 2, 3);
        var written = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Add(group);
        loop.Start();
        await OnLoopAsync(() =>
        {
            loop.Write(new StoreStep(1, _ => { }, written.SetResult));
            group.Receive(new HeartbeatRequest(2, 1, 5, 0, 0, 1), loop.Now);
        });

        Assert.Equal(written.Task, await Task.WhenAny(written.Task, failure.Task).WaitAsync(Guard));
    }

    [Fact]
    public void Messages_over_the_limit_of_the_inbox_are_dropped_and_counted()
    {
        var group = LoopGroup.Of(1, options, 1);
        loop.Add(group);
        for (var i = 0; i < 7; i++)
        {
            loop.Receive(group.Id, new HeartbeatRequest(2, 1, 1, 0, 0, 1));
        }

        Assert.Equal(3, loop.DroppedMessages);
    }

    /// <summary>Two groups of which this node is the only replica, once it leads both and everything is written.</summary>
    private async Task<(LoopGroup A, LoopGroup B)> LedAsync()
    {
        var groups = await LedAsync(2);
        return (groups[0], groups[1]);
    }

    private async Task<IReadOnlyList<LoopGroup>> LedAsync(int count)
    {
        var groups = Enumerable.Range(1, count).Select(i => LoopGroup.Of((ushort)i, options, 1)).ToList();
        groups.ForEach(loop.Add);
        var led = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        loop.Ticked += _ =>
        {
            if (groups.TrueForAll(g => g is { IsServing: true, Outstanding: null }))
            {
                led.TrySetResult();
            }
        };
        loop.Start();
        await led.Task.WaitAsync(Guard);
        writer.Forget();
        return groups;
    }

    private Task ProposeAsync(params LoopGroup[] to) => OnLoopAsync(() => Assert.All(to, g => Assert.True(g.TryPropose(new byte[] { 1 }, null))));

    private Task OnLoopAsync(Action action) => loop.RunAsync(action, Guard);

    private sealed class Outbox : IRaftOutbox
    {
        public List<RaftMessage> Sent { get; } = [];

        public void Send(GroupId group, IReadOnlyList<RaftMessage> messages) => Sent.AddRange(messages);

        public Action? Flushed { get; set; }

        public void FlushAll() => Flushed?.Invoke();
    }

    private sealed class LoopProposal(LoopGroup group) : ILoopProposal
    {
        public bool IsRefused { get; private set; }

        public void Begin(long now) => Assert.True(group.TryPropose(new byte[] { 1 }, new LoopWaiter()));

        public void Refuse() => IsRefused = true;
    }

    /// <summary>Writes nothing down but what it was asked to: groups, each with the number of its entries.</summary>
    private sealed class Writer : IBatchWriter
    {
        private readonly Channel<string[]> batches = Channel.CreateUnbounded<string[]>();

        private volatile bool answers = true;

        public bool Answers
        {
            get => answers;
            set => answers = value;
        }

        public Action? Persisted { get; set; }

        public int Waiting => batches.Reader.Count;

        public void Write(IReadOnlyList<GroupReplica> groups, IReadOnlyList<StoreStep> steps)
        {
            batches.Writer.TryWrite([.. groups.Select(g => $"{g.Id.Value}:{g.Outstanding!.Entries.Count}").Order(StringComparer.Ordinal)]);
            if (Answers)
            {
                Persisted!();
            }
        }

        public async Task<string[]> NextAsync(CancellationToken guard) => await batches.Reader.ReadAsync(guard);

        public void Forget()
        {
            while (batches.Reader.TryRead(out _))
            {
            }
        }
    }
}
