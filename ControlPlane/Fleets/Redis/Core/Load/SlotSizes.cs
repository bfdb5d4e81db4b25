using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Estimates each slot's memory from sampled key sizes, and decides which slots to sample next.</summary>
internal sealed class SlotSizes
{
    private const int SlotsPerPoll = 64;

    // A smaller change of a server's dataset is allocator noise.
    private const double NoiseShare = 0.01;
    private const long NoiseBytes = 256 << 10;

    // The dataset also counts memory that belongs to no key, even on an empty server.
    private const double KeyShare = 0.95;
    private const long BaseBytes = 2 << 20;

    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(6);

    private readonly Sample?[] samples = new Sample?[Slot.Count];

    /// <summary>
    /// The slots to sample in this poll: those whose sample is missing, old or of another key count, and, if the server's dataset has
    /// changed since their sample, those that received bytes. Unsampled slots come first, the probably largest among them, and
    /// then those that received the most.
    /// </summary>
    public List<SlotCounters> Due(ServerInfo info, IReadOnlyList<SlotCounters> slots, DateTimeOffset now)
    {
        var dataset = Dataset(info);
        var mean = dataset / Math.Max(1.0, slots.Sum(c => c.Keys));
        var hasByteCounters = slots.Any(c => c.BytesIn > 0);

        // A shrunken dataset counts too: the old size would hide all growth below it.
        bool MayHaveGrown(SlotCounters c, Sample s) =>
            Math.Abs(dataset - s.Dataset) > Math.Max(NoiseBytes, NoiseShare * dataset) && (!hasByteCounters || Received(c, s) > 0);
        bool IsDue(SlotCounters c) =>
            samples[c.Slot] is not { } s || now - s.At > MaxAge || c.Keys > 2 * s.Keys || 2 * c.Keys < s.Keys || MayHaveGrown(c, s);

        return
        [
            .. slots.Where(c => c is { Keys: > 0, MemoryBytes: null } && IsDue(c))
                .OrderByDescending(c => samples[c.Slot] is { } s ? Received(c, s) : long.MaxValue).ThenBy(c => samples[c.Slot]?.At)
                .ThenByDescending(c => (c.Keys * mean) + c.BytesIn).Take(SlotsPerPoll),
        ];
    }

    /// <summary>Stores a slot's sample. Calls for different slots may be concurrent.</summary>
    /// <param name="bytesPerKey">Null if the slot had no keys any more.</param>
    public void Record(ServerInfo info, SlotCounters slot, DateTimeOffset now, double? bytesPerKey) =>
        samples[slot.Slot] = new Sample(now, slot.Keys, slot.BytesIn, Dataset(info), bytesPerKey);

    /// <summary>
    /// The bytes of a slot of this server. Without a sample, its keys count as the server's average key. A sample can miss the large
    /// keys, so the estimates are scaled up where their sum falls short of the dataset.
    /// </summary>
    public Func<SlotCounters, long> For(ServerInfo info, IReadOnlyList<SlotCounters> slots)
    {
        var mean = Dataset(info) / Math.Max(1.0, slots.Sum(c => c.Keys));
        double Estimate(SlotCounters slot) => slot.Keys * (samples[slot.Slot]?.BytesPerKey ?? mean);

        // The factor rises gradually from 1: a jump at a threshold would be forecast as growth.
        var estimated = slots.Where(c => c.MemoryBytes is null).Sum(Estimate);
        var floor = (KeyShare * Dataset(info)) - BaseBytes - slots.Sum(c => c.MemoryBytes ?? 0);
        var factor = estimated > 0 && !info.HasOtherDatabases ? Math.Max(1, floor / estimated) : 1;
        return slot => slot.MemoryBytes ?? (long)(factor * Estimate(slot));
    }

    private static long Dataset(ServerInfo info) => info.Number("used_memory_dataset");

    // The counter restarts with the server, and when the slot moves.
    private static long Received(SlotCounters slot, Sample sample) =>
        slot.BytesIn >= sample.BytesIn ? slot.BytesIn - sample.BytesIn : slot.BytesIn;

    private sealed record Sample(DateTimeOffset At, long Keys, long BytesIn, long Dataset, double? BytesPerKey);
}
