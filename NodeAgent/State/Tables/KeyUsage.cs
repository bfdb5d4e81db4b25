namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>
/// How recently and how often the keys of one table were used, for eviction. These are hints of the leader alone, kept beside the table,
/// so that they reach no digest, checkpoint or effect. Change them under the segment's lock; reading needs none.
/// <para>
/// They form a set-associative cache by key hash, and a full set drops its coldest hint. So a key without a hint counts as the coldest,
/// and a hash collision can only make a key look warmer.
/// </para>
/// </summary>
/// <param name="byFrequency">LFU instead of LRU.</param>
internal sealed class KeyUsage(UsageClock clock, bool byFrequency)
{
    // Redis's defaults: a new key starts at 5, a million uses reach 255, and each idle minute takes 1 off.
    private const int InitialFrequency = 5;
    private const int LogFactor = 10;
    private const int TicksPerDecay = 60 * UsageClock.TicksPerSecond;

    // A hint lies in one of this many places from its home. With at most half of all places taken, nearly every key finds one.
    private const int Ways = 16;

    private readonly uint startedAt = clock.Ticks;
    private Hint[] hints = new Hint[Ways];
    private ulong randomState = clock.Ticks;

    public bool ByFrequency => byFrequency;

    /// <summary>Records a read or write.</summary>
    /// <param name="keys">The number of keys in the table.</param>
    public void Touch(ReadOnlySpan<byte> key, long keys)
    {
        if (keys * 2 > hints.Length || hints.Length > (keys + Ways) * 8)
        {
            Resize(keys);
        }

        var tag = TagOf(key);
        ref var hint = ref PlaceFor(tag);
        hint = new Hint(tag, hint.Tag == tag ? Increment(Decayed(hint)) : InitialFrequency, clock.Ticks);
    }

    /// <summary>Overrides a key's hint, as RESTORE does. A negative number leaves that part as for a new key.</summary>
    public void Restore(ReadOnlySpan<byte> key, long idleSeconds, long frequency)
    {
        var tag = TagOf(key);
        var idleTicks = (uint)Math.Clamp(idleSeconds, 0, int.MaxValue / UsageClock.TicksPerSecond) * UsageClock.TicksPerSecond;
        PlaceFor(tag) = new Hint(tag, frequency < 0 ? InitialFrequency : (int)frequency, clock.Ticks - idleTicks);
    }

    public void Forget(ReadOnlySpan<byte> key)
    {
        var tag = TagOf(key);
        ref var hint = ref PlaceFor(tag);
        hint = hint.Tag == tag ? default : hint;
    }

    public long IdleSeconds(ReadOnlySpan<byte> key) => IdleTicks(Find(key)) / UsageClock.TicksPerSecond;

    /// <summary>The logarithmic counter of OBJECT FREQ, 0..255.</summary>
    public int Frequency(ReadOnlySpan<byte> key) => Decayed(Find(key));

    /// <summary>The higher, the sooner the key should be evicted. Comparable between tables and nodes with the same policy.</summary>
    public long Coldness(ReadOnlySpan<byte> key) => Coldness(Find(key));

    // The high bits of the hash; never 0, which marks a free place.
    private static uint TagOf(ReadOnlySpan<byte> key) => Math.Max(1, (uint)(TableHash.OfKey(key) >> 40));

    private static Span<Hint> SetOf(Hint[] all, uint tag) => all.AsSpan((int)((tag * (long)(all.Length - Ways)) >> 24), Ways);

    private long Coldness(Hint hint) => (byFrequency ? (long)(byte.MaxValue - Decayed(hint)) << 32 : 0) + IdleTicks(hint);

    private long IdleTicks(Hint hint) => clock.Ticks - hint.UsedAt;

    // Counts whole minutes of the clock, so that a key that is used every few seconds decays too.
    private int Decayed(Hint hint) =>
        (int)Math.Max(0, hint.Frequency - (((hint.UsedAt % TicksPerDecay) + IdleTicks(hint)) / TicksPerDecay));

    /// <summary>A Morris counter: the higher it is, the less likely it rises.</summary>
    private int Increment(int frequency)
    {
        var odds = (ulong)(Math.Max(0, frequency - InitialFrequency) * LogFactor) + 1;
        return frequency < byte.MaxValue && Math.BigMul(TableHash.Next(ref randomState), odds, out _) == 0 ? frequency + 1 : frequency;
    }

    private Hint Find(ReadOnlySpan<byte> key)
    {
        var tag = TagOf(key);
        foreach (var hint in SetOf(hints, tag))
        {
            if (hint.Tag == tag)
            {
                return hint;
            }
        }

        return new Hint(tag, 0, startedAt);
    }

    /// <summary>The tag's own place, else a free one, else that of the coldest hint in its set.</summary>
    private ref Hint PlaceFor(uint tag)
    {
        var set = SetOf(hints, tag);
        foreach (ref var hint in set)
        {
            if (hint.Tag == tag)
            {
                return ref hint;
            }
        }

        var coldest = 0;
        for (var i = 1; i < Ways && set[coldest].Tag != 0; i++)
        {
            coldest = set[i].Tag == 0 || Coldness(set[i]) > Coldness(set[coldest]) ? i : coldest;
        }

        return ref set[coldest];
    }

    private void Resize(long keys)
    {
        var old = hints;
        hints = new Hint[(keys * 5 / 2) + Ways];
        foreach (var hint in old)
        {
            if (hint.Tag != 0)
            {
                PlaceFor(hint.Tag) = hint;
            }
        }
    }

    /// <summary>One word, so that it is read whole without the lock: tag (24 bits), frequency (8), time of the last use (32).</summary>
    private readonly struct Hint(uint tag, int frequency, uint usedAt)
    {
        private readonly ulong bits = ((ulong)tag << 40) | ((ulong)(byte)frequency << 32) | usedAt;

        public uint Tag => (uint)(bits >> 40);

        public int Frequency => (byte)(bits >> 32);

        public uint UsedAt => (uint)bits;
    }
}
