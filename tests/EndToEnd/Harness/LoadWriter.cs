using System.Collections.Concurrent;
using System.Globalization;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Writes rising numbers to its keys, several writers at once, each with keys of its own, until it is stopped, while two readers go through all of them. Afterwards every key must
/// hold a number that was sent and is not below the last acknowledged one. Each read must answer no less than what was acknowledged, or read by anybody, before it began, and no more
/// than what was sent before it ended: for a key with one writer of rising numbers that is what makes its history linearizable.
/// </summary>
internal sealed class LoadWriter
{
    private const int Readers = 2;
    private const int WriterPauseMs = 25;
    private const int ReaderPauseMs = 15;

    /// <summary>Writes at full speed after a wait has ended, so that the fault that a test injects next meets writes in flight.</summary>
    private const int BurstWrites = 100;

    private readonly IReadOnlyList<int> ports;
    private readonly List<State> states;
    private readonly CancellationTokenSource stop = new();
    private readonly Task work;
    private readonly ConcurrentQueue<string> doubts = [];
    private readonly ConcurrentQueue<string> impossible = [];
    private readonly bool fullSpeed;
    private long acknowledged;
    private long burstUntil;

    private LoadWriter(IReadOnlyList<int> ports, IEnumerable<string> keys, int writers, bool fullSpeed)
    {
        this.ports = ports;
        this.fullSpeed = fullSpeed;
        states = [.. keys.Select(k => new State(k))];
        work = Task.WhenAll([
            .. Enumerable.Range(0, writers).Select(w => Task.Run(() => WriteAsync([.. states.Where((_, i) => i % writers == w)]))),
            .. Enumerable.Range(0, Readers).Select(r => Task.Run(() => ReadAsync(r * states.Count / Readers))),
        ]);
    }

    /// <summary>Writes whose fate their client could not know, and why: it may not repeat such a one by itself.</summary>
    public IReadOnlyCollection<string> Unknown => doubts;

    public long Acknowledged => Interlocked.Read(ref acknowledged);

    /// <summary>True when a write was answered in a way that it must not be; <see cref="StopAndVerifyAsync"/> says how.</summary>
    public bool HasFailed => work.IsFaulted;

    /// <summary>Clients that never pause use all free CPU while a test waits for an election or a restart.</summary>
    private bool IsPaced => !fullSpeed && Acknowledged >= Volatile.Read(ref burstUntil);

    public static LoadWriter Start(TestCluster cluster, IEnumerable<string> keys, int writers = 4, bool fullSpeed = false) =>
        Start([.. cluster.Nodes.Select(n => n.ClientPort)], keys, writers, fullSpeed);

    /// <param name="ports">Client ports of nodes that stay; others are found through them.</param>
    /// <param name="fullSpeed">False: the clients pause between commands, except during and just after <see cref="WaitForMoreAsync"/>.</param>
    public static LoadWriter Start(IReadOnlyList<int> ports, IEnumerable<string> keys, int writers = 4, bool fullSpeed = false) =>
        new(ports, keys, writers, fullSpeed);

    /// <summary>Ends when that many more writes are acknowledged.</summary>
    public async Task WaitForMoreAsync(int count)
    {
        var until = Acknowledged + count;
        Volatile.Write(ref burstUntil, long.MaxValue);
        await Eventually.TrueAsync($"{count} more acknowledged writes", () => Task.FromResult(work.IsFaulted || Acknowledged >= until));
        Volatile.Write(ref burstUntil, Acknowledged + BurstWrites);
    }

    /// <summary>Stops writing and checks every key.</summary>
    public async Task StopAndVerifyAsync()
    {
        await stop.CancelAsync();
        await work;
        using var client = new ShardedClient(ports);
        var lost = new List<string>();
        foreach (var state in states)
        {
            var reply = await client.RepeatAsync("GET", state.Key);
            var value = reply.Text is null ? 0 : long.Parse(reply.Text, CultureInfo.InvariantCulture);
            if (value < state.Acknowledged || value > state.Sent)
            {
                lost.Add($"{state.Key}: holds {value}, acknowledged {state.Acknowledged}, sent {state.Sent}");
            }
        }

        Assert.Empty(lost);
        Assert.Empty(impossible);
    }

    private async Task ReadAsync(int first)
    {
        using var client = new ShardedClient(ports);
        for (var i = first; !stop.IsCancellationRequested; i++)
        {
            var state = states[i % states.Count];
            var least = state.Least;
            var (fate, reply) = await client.TryAsync("GET", state.Key);
            if (fate == Fate.Replied)
            {
                var value = reply!.Text is null ? 0 : long.Parse(reply.Text, CultureInfo.InvariantCulture);
                if (value < least || value > state.Sent)
                {
                    impossible.Enqueue($"{state.Key}: read {value} after {least} was known, {state.Sent} sent");
                }

                state.Saw(value);
            }

            await Task.Delay(fate != Fate.Replied ? 20 : IsPaced ? ReaderPauseMs : 1);
        }
    }

    private async Task WriteAsync(State[] own)
    {
        using var client = new ShardedClient(ports);
        while (!stop.IsCancellationRequested)
        {
            foreach (var state in own)
            {
                state.Sent++;
                var (fate, reply) = await client.TryAsync("SET", state.Key, state.Sent.ToString(CultureInfo.InvariantCulture));
                if (fate == Fate.Replied)
                {
                    Assert.Equal("+OK", reply!.ToString());
                    state.Acknowledged = state.Sent;
                    Interlocked.Increment(ref acknowledged);
                    if (IsPaced && !stop.IsCancellationRequested)
                    {
                        await Task.Delay(WriterPauseMs);
                    }
                }
                else if (!stop.IsCancellationRequested)
                {
                    if (fate == Fate.Unknown)
                    {
                        doubts.Enqueue($"{state.Key} = {state.Sent}: {client.Doubt}");
                    }

                    // Nobody leads for a moment: a tight loop would only heat the machine.
                    await Task.Delay(20);
                }
            }
        }
    }

    private sealed class State(string key)
    {
        public string Key => key;

        private long sent;
        private long acknowledged;
        private long seen;

        public long Sent
        {
            get => Volatile.Read(ref sent);
            set => Volatile.Write(ref sent, value);
        }

        public long Acknowledged
        {
            get => Volatile.Read(ref acknowledged);
            set => Volatile.Write(ref acknowledged, value);
        }

        /// <summary>What everybody who begins to read now must find, or more.</summary>
        public long Least => Math.Max(Acknowledged, Volatile.Read(ref seen));

        public void Saw(long value)
        {
            for (var last = Volatile.Read(ref seen); value > last; last = Volatile.Read(ref seen))
            {
                Interlocked.CompareExchange(ref seen, value, last);
            }
        }
    }
}
