using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ShardConsole.NodeAgent.Load;

/// <summary>Work that belongs to no key, in one bucket.</summary>
/// <param name="Count">Requests or log entries. Each also gets a share of the CPU that no timer sees, such as the kernel's.</param>
internal readonly record struct KeylessTally(string Name, double Micros, long Count);

/// <summary>The slow calls of one command on one key, in one bucket. The key is empty if it is unknown.</summary>
internal sealed record SlowTally(string Command, byte[] Key, int Calls, double Micros, double LongestMicros);

/// <summary>Counts the CPU of work without a key, and of slow commands. Ticks are the stopwatch's. Safe for concurrent use.</summary>
internal sealed class WorkLog(TimeProvider time)
{
    private const int MostSlow = 64, MostKeyBytes = 1024;

    /// <summary>A command that takes this much CPU is slow.</summary>
    public static readonly long SlowTicks = Stopwatch.Frequency / 1000;

    [ThreadStatic]
    private static long countedTicks;

    private readonly Lock gate = new();
    private long writePathTicks;
    private Dictionary<string, KeylessTally> keyless = [];
    private List<SlowTally> slow = [];

    public long Now => time.GetTimestamp();

    /// <param name="name">A command of the table, or a name of <see cref="Shared.Contracts.NodeWork"/>.</param>
    public void Add(string name, long ticks, long count)
    {
        lock (gate)
        {
            ref var sum = ref CollectionsMarshal.GetValueRefOrAddDefault(keyless, name, out _);
            sum = new KeylessTally(name, sum.Micros + MicrosOf(ticks), sum.Count + count);
        }
    }

    /// <summary>Times the calling thread until the result is disposed.</summary>
    public Stretch Time(string name) => new(this, name, Now);

    public void AddSlow(string command, ReadOnlySpan<byte> key, long ticks)
    {
        var micros = MicrosOf(ticks);
        lock (gate)
        {
            int IndexOf(byte[] name) => slow.FindIndex(known => known.Command == command && known.Key.AsSpan().SequenceEqual(name));

            // Further keys count for their command only.
            var kept = key.Length <= MostKeyBytes ? key.ToArray() : [];
            kept = slow.Count < MostSlow || IndexOf(kept) >= 0 ? kept : [];
            if (IndexOf(kept) is >= 0 and var i)
            {
                slow[i] = new SlowTally(command, kept, slow[i].Calls + 1, slow[i].Micros + micros, Math.Max(slow[i].LongestMicros, micros));
                return;
            }

            slow.Add(new SlowTally(command, kept, 1, micros, micros));
        }
    }

    /// <summary>Counts the calling thread's CPU since its last call. For the threads that only writes keep busy.</summary>
    public void CountWritePath()
    {
        var total = ProcessorTime.ThreadTicks();
        Interlocked.Add(ref writePathTicks, total - countedTicks);
        countedTicks = total;
    }

    public double TakeWritePathMicros() => MicrosOf(Interlocked.Exchange(ref writePathTicks, 0));

    /// <summary>Returns what was counted since the last call.</summary>
    public (List<KeylessTally> Keyless, List<SlowTally> Slow) Take()
    {
        lock (gate)
        {
            var taken = (keyless.Values.ToList(), slow);
            (keyless, slow) = ([], []);
            return taken;
        }
    }

    private static double MicrosOf(long ticks) => 1e6 * ticks / Stopwatch.Frequency;

    /// <summary>The default value times nothing.</summary>
    internal readonly ref struct Stretch(WorkLog? log, string name, long began)
    {
        public void Dispose() => log?.Add(name, ProcessorTime.Of(log.Now - began), 0);
    }
}
