using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Estimates each slot's memory from sampled key sizes, and decides which slots to sample next.</summary>
internal sealed class SlotSizes
{
    private const int SlotsPerPoll = 64, KeysPerSlot = 8, LeastKeyBytes = 32;

    /// <summary>Until its slots are sampled, a large server's jobs have to weigh every key. So first samples come faster there.</summary>
    private const int FirstSamplesPerPoll = 512, LargeDataset = 256 << 20;

    /// <summary>The further keys that a poll may weigh on one server, to find those that a sample misses.</summary>
    private const int SearchedKeys = 2048;

    // A smaller change of a server's dataset is allocator noise.
    private const double NoiseShare = 0.01;
    private const long NoiseBytes = 256 << 10;

    // The dataset also counts memory that belongs to no key, even on an empty server.
    private const double KeyShare = 0.95;
    private const long BaseBytes = 2 << 20;

    /// <summary>The allocator and the samples' errors explain a dataset of up to this multiple of the estimates.</summary>
    private const double MostFactor = 1.25;

    /// <summary>A big key with this multiple of its sample's median says nothing about the other keys.</summary>
    private const int Outlier = 16;

    /// <summary>A slot with this share of the bytes that a server has received may hide what the estimates lack.</summary>
    private const double SuspectShare = 0.2;

    /// <summary>A request can add this multiple of its length to the memory.</summary>
    private const double StoredPerByte = 2;

    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(30);

    private readonly Sample?[] samples = new Sample?[Slot.Count];

    /// <summary>
    /// The slots to sample in this poll, each with its number of keys: those whose sample is missing, old or of another key count, and, if
    /// the server's data has changed since their sample, those that received bytes. Where bytes arrive, or while the estimates fall short
    /// of the dataset, whole slots are weighed.
    /// </summary>
    public List<(SlotCounters Slot, int Keys)> Due(ServerInfo info, IReadOnlyList<SlotCounters> slots, DateTimeOffset now)
    {
        var (dataset, evicted) = (Dataset(info), info.Number("evicted_keys"));
        var mean = dataset / Math.Max(1.0, slots.Sum(c => c.Keys));
        var hasByteCounters = slots.Any(c => c.BytesIn > 0);
        var isShort = !info.HasOtherDatabases && Floor(info) > MostFactor * slots.Sum(Estimates(info, slots, []));

        // A shrunken dataset counts too: the old size would hide all growth below it. A full cache changes at a constant size.
        bool MayHaveChanged(SlotCounters c, Sample s) =>
            (Math.Abs(dataset - s.Dataset) > Noise(dataset) || evicted != s.Evicted) && (!hasByteCounters || Received(c) > 0);
        bool IsDue(SlotCounters c) => samples[c.Slot] is not { } s || now - s.At > MaxAge || c.Keys > 2 * s.Keys || 2 * c.Keys < s.Keys
            || MayHaveChanged(c, s) || (isShort && !s.IsSearched);
        bool MayHide(SlotCounters c) => samples[c.Slot] is { } s
            && (s.OutlierBytes > 0 || (Received(c) > NoiseBytes && dataset - s.Dataset > Noise(dataset)));

        var due = slots.Where(c => c.Keys > 0 && IsDue(c));
        var receiving = due.OrderByDescending(c => (MayHide(c), isShort ? c.BytesIn : Received(c))).Take(SlotsPerPoll / 4);
        var oldest = due.OrderBy(c => samples[c.Slot]?.At).ThenByDescending(c => c.MemoryBytes ?? (c.Keys * mean) + c.BytesIn);
        var (chosen, budget) = (new List<(SlotCounters, int)>(), SearchedKeys);
        var most = Math.Clamp(dataset > LargeDataset ? due.Count(c => samples[c.Slot] is null) : 0, SlotsPerPoll, FirstSamplesPerPoll);
        foreach (var slot in receiving.Concat(oldest.Take(most)).DistinctBy(c => c.Slot).Take(most))
        {
            var keys = (int)Math.Min(slot.Keys, SearchedKeys);
            if (keys <= budget && (isShort || MayHide(slot) || (slot.MemoryBytes >= CostlyKey.BigBytes && keys < SearchedKeys)))
            {
                chosen.Add((slot, Math.Max(keys, KeysPerSlot)));
                budget -= keys;
            }
            else if (!(samples[slot.Slot]?.OutlierBytes > 0))
            {
                chosen.Add((slot, KeysPerSlot));
            }
        }

        return chosen;
    }

    /// <summary>Stores a slot's sample. Calls for different slots may be concurrent.</summary>
    /// <param name="sizes">The memory of each sampled key.</param>
    /// <param name="share">The share of the slot's keys from which the sample was drawn: those in database 0.</param>
    public void Record(ServerInfo info, SlotCounters slot, DateTimeOffset now, IReadOnlyList<long> sizes, double share = 1)
    {
        var limit = Math.Max(CostlyKey.BigBytes, Outlier * sizes.Order().ElementAtOrDefault((sizes.Count - 1) / 2));
        var perKey = sizes.Where(size => size < limit).Average(size => (double?)size);
        samples[slot.Slot] = new Sample(now, slot.Keys, slot.BytesIn, Dataset(info), info.Number("evicted_keys"), perKey)
        {
            OutlierBytes = sizes.Where(size => size >= limit).Sum(size => size - perKey ?? 0),
            Share = perKey is null ? 0 : share,
            IsWhole = sizes.Count >= slot.Keys,
            IsSearched = sizes.Count >= slot.Keys || sizes.Count > KeysPerSlot,
        };
    }

    /// <summary>
    /// The bytes of a slot of this server. What the estimates lack of the dataset goes to the slots where bytes have arrived, as far as
    /// those bytes explain it. The rest belongs to no slot.
    /// </summary>
    /// <param name="logged">The keys that the server's logs have named. A sample can miss them.</param>
    public Func<SlotCounters, long> For(ServerInfo info, IReadOnlyList<SlotCounters> slots, IReadOnlyList<CostlyKey> logged)
    {
        var estimate = Estimates(info, slots, logged);
        var (estimated, dataset) = (slots.Sum(estimate), Dataset(info));
        if (estimated <= 0 || info.HasOtherDatabases || slots.Any(c => c.MemoryBytes is not null))
        {
            return slot => (long)estimate(slot);
        }

        // The factor rises gradually from 1: a jump at a threshold would be forecast as growth.
        var factor = Math.Clamp(Floor(info) / estimated, 1, MostFactor);
        var received = slots.Sum(c => c.BytesIn);
        double Hidden(SlotCounters c) => c.BytesIn > SuspectShare * received && samples[c.Slot]?.IsWhole != true ? c.BytesIn : 0;
        double Arrived(SlotCounters c)
        {
            if (samples[c.Slot] is not { } s)
            {
                return received > 0 ? c.BytesIn : estimate(c);
            }

            var bytes = received > 0 ? Received(c) : Math.Max(0, c.Keys - s.Keys) * NoiseBytes;
            return dataset - s.Dataset > Noise(dataset) ? bytes : 0;
        }

        var (added, missing) = (new Dictionary<int, double>(), Floor(info) - (factor * estimated));
        foreach (var claim in new[] { Hidden, Arrived }.TakeWhile(_ => missing >= 1))
        {
            var perByte = Math.Min(StoredPerByte, missing / Math.Max(1, slots.Where(c => c.Keys > 0).Sum(claim)));
            foreach (var slot in slots.Where(c => c.Keys > 0))
            {
                added[slot.Slot] = added.GetValueOrDefault(slot.Slot) + (perByte * claim(slot));
                missing -= perByte * claim(slot);
            }
        }

        return slot => (long)((factor * estimate(slot)) + added.GetValueOrDefault(slot.Slot));
    }

    /// <summary>The bytes that the samples of these slots account for. A slot without a sample adds nothing.</summary>
    public long SampledBytes(IEnumerable<int> slots) =>
        (long)slots.Sum(slot => samples[slot] is { BytesPerKey: { } perKey } s ? (s.Keys * s.Share * perKey) + s.OutlierBytes : 0);

    private static long Dataset(ServerInfo info) => MemoryAccount.Dataset(info);

    // The tracking table may be twice its estimate, which must not fall to the slots.
    private static double Floor(ServerInfo info) => (KeyShare * Dataset(info)) - BaseBytes - MemoryAccount.Tracking(info);

    private static double Noise(long dataset) => Math.Max(NoiseBytes, NoiseShare * dataset);

    // Keys without a sample share what the others leave of the dataset, unless that makes them far larger than the sampled ones.
    private Func<SlotCounters, double> Estimates(ServerInfo info, IReadOnlyList<SlotCounters> slots, IReadOnlyList<CostlyKey> logged)
    {
        var named = logged.GroupBy(key => key.Name.Slot).ToDictionary(slot => slot.Key, slot => slot.Sum(key => key.Bytes ?? 0));
        double Unsampled(SlotCounters c) => c.Keys * (1 - (samples[c.Slot]?.Share ?? 0));
        double Sampled(SlotCounters c) => samples[c.Slot] is { } s ? (c.Keys * s.Share * (s.BytesPerKey ?? 0)) + s.OutlierBytes : 0;
        double Estimate(SlotCounters c, double perKey) =>
            c.Keys == 0 ? 0 : c.MemoryBytes ?? Math.Max(Sampled(c) + (Unsampled(c) * perKey), named.GetValueOrDefault(c.Slot));

        var unsampled = slots.Sum(Unsampled);
        var explained = slots.Sum(c => Estimate(c, 0));
        var mean = (Dataset(info) - explained) / Math.Max(1, unsampled);
        var sampled = slots.Average(c => samples[c.Slot]?.BytesPerKey);
        mean = Math.Min(Math.Max(mean, LeastKeyBytes), 2 * sampled ?? double.MaxValue);
        if (info.HasOtherDatabases)
        {
            // Their keys are never sampled, and can have any size. They get what the samples' errors cannot explain.
            mean = Math.Max(mean, (Floor(info) - (MostFactor * explained)) / Math.Max(1, unsampled));
        }

        return slot => Estimate(slot, mean);
    }

    // The counter restarts with the server, and when the slot moves.
    private long Received(SlotCounters slot) =>
        samples[slot.Slot] is { } sample && slot.BytesIn >= sample.BytesIn ? slot.BytesIn - sample.BytesIn : slot.BytesIn;

    /// <param name="BytesPerKey">Null if the slot had no keys any more.</param>
    private sealed record Sample(DateTimeOffset At, long Keys, long BytesIn, long Dataset, long Evicted, double? BytesPerKey)
    {
        /// <summary>What its few big keys add.</summary>
        public double OutlierBytes { get; init; }

        /// <summary>The share of the slot's keys that <see cref="BytesPerKey"/> stands for.</summary>
        public double Share { get; init; }

        public bool IsWhole { get; init; }

        /// <summary>As many of its keys were weighed as ever will be.</summary>
        public bool IsSearched { get; init; }
    }
}
