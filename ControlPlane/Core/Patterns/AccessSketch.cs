using System.Numerics;

namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>
/// What is remembered of who accesses what after what: pairs of segments that one connection used within a window, chains of two to four segments in a row, and each
/// segment's hot keys. Bounded whatever comes (<see cref="SizeBytes"/>), decaying, and sketches of the same shape add up. Deterministic. Not safe for concurrent use.
/// </summary>
internal sealed class AccessSketch
{
    /// <summary>Persisted; "SCAP" and a format version.</summary>
    private const long Magic = 0x0002_5041_4353;

    /// <summary>Persisted; the format without the shares of the samples, which is still read.</summary>
    private const long MagicWithoutShares = 0x0001_5041_4353;

    private const int Ways = 8;

    private readonly PatternOptions options;
    private readonly StreamTable streams;
    private readonly HeavyTable pairs;
    private readonly HeavyTable chains;
    private readonly int shift;
    private readonly double[] sampled, shareSums;

    /// <param name="segments">Number of segments, 1..16384.</param>
    public AccessSketch(int segments, PatternOptions options)
    {
        this.options = options;
        Segments = segments;
        streams = new StreamTable(options.Streams);
        var buckets = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Max(2, segments * options.LinksPerSegment / Ways));
        shift = 64 - BitOperations.Log2((uint)buckets);
        pairs = new HeavyTable(buckets, Ways);
        chains = new HeavyTable(buckets, Ways);
        HotKeys = new HotKeyTable(segments, options.HotKeysPerSegment, options.KeyCharacters);
        (Uses, Links, Out, In) = (new double[segments], new double[segments], new double[segments], new double[segments]);
        (sampled, shareSums) = (new double[segments], new double[segments]);
    }

    /// <summary>Number of segments.</summary>
    public int Segments { get; }

    /// <summary>Accesses that were taken, decayed.</summary>
    public double Total { get; private set; }

    /// <summary>The segments' hot keys.</summary>
    public HotKeyTable HotKeys { get; }

    /// <summary>Per segment: accesses, decayed.</summary>
    public double[] Uses { get; }

    /// <summary>Per segment: accesses together with another segment.</summary>
    public double[] Links { get; }

    /// <summary>Per segment: how often another one came after it.</summary>
    public double[] Out { get; }

    /// <summary>Per segment: how often it came after another one.</summary>
    public double[] In { get; }

    /// <summary>Bytes that the sketch takes at most.</summary>
    public long SizeBytes => streams.SizeBytes + pairs.SizeBytes + chains.SizeBytes + HotKeys.SizeBytes + (48L * Segments);

    /// <summary>Pairs that were counted, decayed.</summary>
    public double PairTotal => pairs.Total;

    /// <summary>Takes an access.</summary>
    /// <param name="stream">Who: a connection.</param>
    /// <param name="unixMs">When; of one stream in order.</param>
    /// <param name="segment">0..<see cref="Segments"/> - 1.</param>
    /// <param name="keyHash">XXH64 of the key.</param>
    /// <param name="key">Its text; null: not to be remembered.</param>
    public void Add(ulong stream, long unixMs, int segment, ulong keyHash, string? key)
    {
        // The tables lie far apart in memory: all that will be needed is named first, then used.
        HotKeys.Expect(segment);
        Total++;
        Uses[segment]++;
        ref var entry = ref streams.Of(stream, unixMs, options.WindowMs);
        if (entry.Length > 0 && (int)(entry.Recent & 0xFFFF) == segment)
        {
            HotKeys.Add(segment, keyHash, key);
            return;
        }

        Span<ulong> codes = stackalloc ulong[2 * ChainCode.Longest];
        var (together, inRow) = Follow(entry.Recent, entry.Length, segment, codes);
        HotKeys.Add(segment, keyHash, key);
        foreach (var pair in codes[..together])
        {
            pairs.Add(BucketOf(pair), pair, out _);
        }

        foreach (var chain in codes.Slice(together, inRow))
        {
            chains.Add(BucketOf(chain), chain, out _);
        }

        entry.Recent = (entry.Recent << 16) | (uint)segment;
        entry.Length = Math.Min(ChainCode.Longest, entry.Length + 1);
    }

    /// <summary>What comes next does not follow on what came before: accesses in between were not seen.</summary>
    public void Break() => streams.Break();

    /// <summary>Begins the samples of one node's report, which follow on nothing that came before.</summary>
    /// <param name="segments">The segment of each sample.</param>
    public void BeginReport(IReadOnlyCollection<int> segments)
    {
        Break();
        NoteShares(segments);
    }

    /// <summary>Notes how popular segments were in one period, since those that are busy at the same time meet by chance.</summary>
    /// <param name="segments">The segment of each access.</param>
    public void NoteShares(IReadOnlyCollection<int> segments)
    {
        foreach (var (segment, count) in segments.Count > 1 ? segments.CountBy(segment => segment) : [])
        {
            sampled[segment] += count;
            shareSums[segment] += count * (count - 1.0) / (segments.Count - 1);
        }
    }

    /// <summary>The share of its node's samples that a segment had when it was sampled; NaN if it never was.</summary>
    public double SampledShare(int segment) => shareSums[segment] / sampled[segment];

    /// <summary>One pair, the lower segment first; see <see cref="HeavyTable.Find"/>.</summary>
    public HeavyEntry Pair(int one, int other) => pairs.Find(BucketOf(ChainCode.Of(one, other)), ChainCode.Of(one, other));

    /// <summary>All pairs that are held, lower segment first.</summary>
    public IEnumerable<(int One, int Other, HeavyEntry Entry)> Pairs() => pairs.Entries().Select(e =>
    {
        var segments = ChainCode.Segments(e.Key);
        return (segments[0], segments[1], e);
    });

    /// <summary>All chains of two to four segments that are held.</summary>
    public IEnumerable<(int[] Segments, HeavyEntry Entry)> Chains() => chains.Entries().Select(e => (ChainCode.Segments(e.Key), e));

    /// <summary>One chain; see <see cref="HeavyTable.Find"/>.</summary>
    public HeavyEntry Chain(params ReadOnlySpan<int> segments)
    {
        var code = ChainCode.Of(segments);
        return chains.Find(BucketOf(code), code);
    }

    /// <summary>Multiplies all counts, 0..1.</summary>
    public void Decay(double factor)
    {
        Total *= factor;
        pairs.Decay(factor);
        chains.Decay(factor);
        HotKeys.Decay(factor);
        foreach (var counts in Counts())
        {
            for (var s = 0; s < Segments; s++)
            {
                counts[s] *= factor;
            }
        }
    }

    /// <summary>Adds what another sketch of the same shape remembers.</summary>
    /// <param name="withShares">False for a log that joins live samples: its shares are of the cluster, and theirs of a node.</param>
    public void Merge(AccessSketch other, bool withShares = true)
    {
        pairs.Merge(other.pairs);
        chains.Merge(other.chains);
        HotKeys.Merge(other.HotKeys);
        Total += other.Total;
        foreach (var (mine, theirs) in Counts().Zip(other.Counts()).SkipLast(withShares ? 0 : 2))
        {
            for (var s = 0; s < Segments; s++)
            {
                mine[s] += theirs[s];
            }
        }
    }

    /// <summary>Writes everything but the connections. The form is persisted.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(Magic);
        writer.Write(Segments);
        writer.Write(Total);
        foreach (var counts in Counts())
        {
            Array.ForEach(counts, writer.Write);
        }

        pairs.Write(writer);
        chains.Write(writer);
        HotKeys.Write(writer);
    }

    /// <summary>Reads what <see cref="Write"/> wrote. Throws <see cref="InvalidDataException"/> or <see cref="EndOfStreamException"/> where it is of another form or shape.</summary>
    public static AccessSketch Read(BinaryReader reader, int segments, PatternOptions options)
    {
        var magic = reader.ReadInt64();
        if (magic is not (Magic or MagicWithoutShares) || reader.ReadInt32() != segments)
        {
            throw new InvalidDataException("The saved patterns have a different format or segment count.");
        }

        var sketch = new AccessSketch(segments, options) { Total = reader.ReadDouble() };
        foreach (var counts in magic == Magic ? sketch.Counts() : sketch.Counts()[..^2])
        {
            for (var s = 0; s < segments; s++)
            {
                counts[s] = reader.ReadDouble();
            }
        }

        sketch.pairs.Read(reader);
        sketch.chains.Read(reader);
        sketch.HotKeys.Read(reader);
        return sketch;
    }

    private double[][] Counts() => [Uses, Links, Out, In, sampled, shareSums];

    // Another segment after up to four recent ones: the codes of a pair with each of them, then those of the chains that end here; how many of either.
    private (int Pairs, int Chains) Follow(ulong recent, int length, int segment, Span<ulong> codes)
    {
        Span<int> before = stackalloc int[ChainCode.Longest];
        var count = 0;
        for (var back = 0; back < length; back++)
        {
            var previous = before[back] = (int)((recent >> (16 * back)) & 0xFFFF);
            if (previous != segment && before[..back].IndexOf(previous) < 0)
            {
                Links[previous]++;
                Links[segment]++;
                var pair = codes[count++] = previous < segment ? ChainCode.Of(previous, segment) : ChainCode.Of(segment, previous);
                pairs.Expect(BucketOf(pair));
            }
        }

        if (length > 0)
        {
            Out[before[0]]++;
            In[segment]++;
        }

        var together = count;
        for (var size = 2; size <= Math.Min(ChainCode.Longest, length + 1); size++)
        {
            var chain = ChainCode.Empty;
            for (var back = size - 2; back >= 0; back--)
            {
                chain = ChainCode.Append(chain, before[back]);
            }

            chain = codes[count++] = ChainCode.Append(chain, segment);
            chains.Expect(BucketOf(chain));
        }

        return (together, count - together);
    }

    private int BucketOf(ulong code) => (int)((code * 0x9E37_79B9_7F4A_7C15) >> shift);
}
