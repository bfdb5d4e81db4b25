using ShardConsole.NodeAgent.Load;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>
/// Counts calls and their durations per command. Each thread writes to counters of its own, so counting takes no lock and no atomic
/// instruction. Safe for concurrent use.
/// </summary>
internal sealed class CommandStats(double microsPerTick)
{
    // A row of counters: these four, then the bins of the histogram.
    private const int Ticks = 0, Rejected = 1, Failed = 2, ReplyBytes = 3, FirstBin = 4;

    private static int lastNumber;

    [ThreadStatic]
    private static Stripe? local;

    private readonly Lock gate = new();
    private volatile List<Stripe> stripes = [];

    /// <summary>The sum of the reply sizes passed to <see cref="Count"/>.</summary>
    public long CountedReplyBytes => Rows().Sum(row => Volatile.Read(ref row.Counters[ReplyBytes]));

    /// <summary>Gives a row of the command table its index into the counters.</summary>
    public static int NextNumber() => Interlocked.Increment(ref lastNumber);

    public void Count(CommandSpec spec, long ticks, long micros, bool failed, int replyBytes)
    {
        var counters = CountersOf(spec);
        counters[FirstBin + LatencyHistogram.BinOf(micros)]++;
        counters[ReplyBytes] += replyBytes;
        counters[Failed] += failed ? 1 : 0;
        counters[Ticks] += ticks;
    }

    public void CountRejected(CommandSpec spec) => CountersOf(spec)[Rejected]++;

    /// <summary>The commands that were called, by name.</summary>
    public SortedDictionary<string, CommandTotals> Read()
    {
        var all = new SortedDictionary<string, CommandTotals>(StringComparer.Ordinal);
        foreach (var (name, counters) in Rows())
        {
            var totals = all[name] = all.GetValueOrDefault(name) ?? new CommandTotals();
            totals.Micros += Volatile.Read(ref counters[Ticks]) * microsPerTick;
            totals.Rejected += Volatile.Read(ref counters[Rejected]);
            totals.Failed += Volatile.Read(ref counters[Failed]);
            for (var bin = 0; bin < LatencyHistogram.Bins; bin++)
            {
                totals.Bins[bin] += Volatile.Read(ref counters[FirstBin + bin]);
            }
        }

        return all;
    }

    /// <summary>Abandons all stripes: clearing them would race with their threads.</summary>
    public void Reset()
    {
        lock (gate)
        {
            stripes = [];
        }
    }

    private long[] CountersOf(CommandSpec spec) =>
        local is { } stripe && stripe.Owner == stripes && stripe.Rows is var rows && (uint)spec.Number < (uint)rows.Length
            && rows[spec.Number].Counters is { } counters
            ? counters
            : Claim(spec);

    /// <summary>A thread takes over the stripe of one that has ended, so there are never more stripes than threads at one time.</summary>
    private long[] Claim(CommandSpec spec)
    {
        lock (gate)
        {
            var thread = Thread.CurrentThread;
            var stripe = stripes.Find(s => s.Thread == thread) ?? stripes.Find(s => !s.Thread.IsAlive);
            if (stripe is null)
            {
                stripes.Add(stripe = new Stripe(stripes));
            }

            (stripe.Thread, local) = (thread, stripe);
            if (spec.Number >= stripe.Rows.Length)
            {
                Array.Resize(ref stripe.Rows, Volatile.Read(ref lastNumber) + 1);
            }

            ref var row = ref stripe.Rows[spec.Number];
            row = new Row(spec.Name, row.Counters ?? new long[FirstBin + LatencyHistogram.Bins]);
            return row.Counters!;
        }
    }

    private List<(string Name, long[] Counters)> Rows()
    {
        lock (gate)
        {
            return [.. stripes.SelectMany(s => s.Rows).Where(row => row.Counters is not null).Select(row => (row.Name, row.Counters!))];
        }
    }

    private readonly record struct Row(string Name, long[]? Counters);

    private sealed class Stripe(List<Stripe> owner)
    {
        public Row[] Rows = [];

        public List<Stripe> Owner { get; } = owner;

        public Thread Thread { get; set; } = Thread.CurrentThread;
    }
}
