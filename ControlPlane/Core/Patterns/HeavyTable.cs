namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>An entry of a <see cref="HeavyTable"/>.</summary>
/// <param name="Count">At most so often was it counted.</param>
/// <param name="Error">By at most so much is <paramref name="Count"/> too high.</param>
internal readonly record struct HeavyEntry(ulong Key, double Count, double Error)
{
    /// <summary>At least so often was it counted.</summary>
    public double Sure => Count - Error;
}

/// <summary>
/// The heaviest keys in a fixed space: Space-Saving (Metwally, Agrawal, El Abbadi: Efficient Computation of Frequent and Top-k Elements in Data Streams, ICDT 2005),
/// one small instance per bucket. A key that is not held takes the place of the lightest in its bucket and inherits its count as possible error, so a key that was
/// counted more often than its bucket's total / ways is always held. Counts decay as a whole, and tables of the same shape add up.
/// </summary>
internal sealed class HeavyTable
{
    /// <summary>What has decayed below this is forgotten.</summary>
    private const double Least = 0.25;

    // One HeavyBucket after the other.
    private readonly ulong[] cells;

    /// <param name="buckets">At least 1.</param>
    /// <param name="ways">Keys per bucket, at least 1.</param>
    public HeavyTable(int buckets, int ways)
    {
        (Buckets, Ways) = (buckets, ways);
        cells = new ulong[buckets * HeavyBucket.CellsOf(ways)];
    }

    /// <summary>Number of buckets.</summary>
    public int Buckets { get; }

    /// <summary>Keys per bucket.</summary>
    public int Ways { get; }

    /// <summary>Everything that was counted, decayed.</summary>
    public double Total { get; private set; }

    /// <summary>Bytes of a table of that shape.</summary>
    public long SizeBytes => cells.Length * (long)sizeof(ulong);

    /// <summary>Told a little before <see cref="Add"/>, which then need not wait for memory. Changes nothing.</summary>
    public void Expect(int bucket) => Of(bucket).Fetch();

    /// <summary>Counts a key once. Its place, from 0 to Buckets × Ways - 1, and whether another key was there before.</summary>
    public int Add(int bucket, ulong key, out bool entered)
    {
        Total++;
        var held = Of(bucket);
        var found = held.Keys.IndexOf(key);
        entered = found < 0;
        if (entered)
        {
            found = held.Lightest;
            held.Keys[found] = key;
            held.Errors[found] = Above(held.Counts[found]);
        }

        held.Counts[found]++;
        return (bucket * Ways) + found;
    }

    /// <summary>The entry at a place; its count is 0 where there is none.</summary>
    public HeavyEntry At(int place)
    {
        var held = Of(place / Ways);
        var i = place % Ways;
        return new HeavyEntry(held.Keys[i], held.Counts[i], Math.Min(held.Errors[i], held.Counts[i]));
    }

    /// <summary>The entry of a key; its count is 0, and its error what it might have had, where it is not held.</summary>
    public HeavyEntry Find(int bucket, ulong key)
    {
        var held = Of(bucket);
        var found = held.Keys.IndexOf(key);
        return found < 0 ? new HeavyEntry(key, 0, held.Counts[held.Lightest]) : At((bucket * Ways) + found);
    }

    /// <summary>All entries, in the order of their places.</summary>
    public IEnumerable<HeavyEntry> Entries() => Enumerable.Range(0, Buckets * Ways).Select(At).Where(e => e.Count > 0);

    /// <summary>Multiplies all counts by <paramref name="factor"/>, 0..1.</summary>
    public void Decay(double factor)
    {
        Total *= factor;
        for (var bucket = 0; bucket < Buckets; bucket++)
        {
            var held = Of(bucket);
            for (var i = 0; i < Ways; i++)
            {
                if (held.Counts[i] == 0)
                {
                    continue;
                }

                held.Counts[i] *= factor;
                held.Errors[i] = Above(held.Errors[i] * factor);
                if (held.Counts[i] < Least)
                {
                    held.Set(i, default);
                }
            }
        }
    }

    /// <summary>
    /// Adds what another table of the same shape counted (Agarwal and others: Mergeable Summaries, PODS 2012). <paramref name="moved"/> is told the place of an entry before (negative:
    /// -1 - place in the other table) and after; null: nobody asks.
    /// </summary>
    public void Merge(HeavyTable other, Action<int, int>? moved = null)
    {
        if (other.Buckets != Buckets || other.Ways != Ways)
        {
            throw new ArgumentException($"A table of {other.Buckets} × {other.Ways} cannot be added to one of {Buckets} × {Ways}.", nameof(other));
        }

        var union = new List<(HeavyEntry Entry, int From)>(2 * Ways);
        for (var bucket = 0; bucket < Buckets; bucket++)
        {
            union.Clear();
            var here = Of(bucket);
            var there = other.Of(bucket);
            var from = bucket * Ways;
            double missingHere = here.Counts[here.Lightest], missingThere = there.Counts[there.Lightest];
            for (var i = 0; i < Ways; i++)
            {
                if (here.Counts[i] > 0)
                {
                    var same = other.Find(bucket, here.Keys[i]);
                    var more = same.Count > 0 ? (same.Count, same.Error) : (missingThere, missingThere);
                    union.Add((new HeavyEntry(here.Keys[i], here.Counts[i] + more.Item1, here.Errors[i] + more.Item2), from + i));
                }
            }

            for (var i = 0; i < Ways; i++)
            {
                if (there.Counts[i] > 0 && Find(bucket, there.Keys[i]).Count == 0)
                {
                    union.Add((new HeavyEntry(there.Keys[i], there.Counts[i] + missingHere, there.Errors[i] + missingHere), -1 - from - i));
                }
            }

            union.Sort(static (a, b) => a.Entry.Count != b.Entry.Count ? b.Entry.Count.CompareTo(a.Entry.Count) : a.Entry.Key.CompareTo(b.Entry.Key));
            for (var i = 0; i < Ways; i++)
            {
                here.Set(i, i < union.Count ? union[i].Entry : default);
                if (i < union.Count)
                {
                    moved?.Invoke(union[i].From, from + i);
                }
            }
        }

        Total += other.Total;
    }

    /// <summary>Writes what is held, so that <see cref="Read"/> goes on bit for bit. The form is persisted.</summary>
    public void Write(BinaryWriter writer)
    {
        writer.Write(Buckets);
        writer.Write(Ways);
        writer.Write(Total);
        writer.Write(Entries().Count());
        for (var place = 0; place < Buckets * Ways; place++)
        {
            var held = Of(place / Ways);
            var i = place % Ways;
            if (held.Counts[i] > 0)
            {
                writer.Write(place);
                writer.Write(held.Keys[i]);
                writer.Write(held.Counts[i]);
                writer.Write(held.Errors[i]);
            }
        }
    }

    /// <summary>Reads what <see cref="Write"/> wrote into this table. Throws <see cref="InvalidDataException"/> where it is of another shape.</summary>
    public void Read(BinaryReader reader)
    {
        var (buckets, ways) = (reader.ReadInt32(), reader.ReadInt32());
        if (buckets != Buckets || ways != Ways)
        {
            throw new InvalidDataException($"A saved table of {buckets} × {ways} does not fit one of {Buckets} × {Ways}.");
        }

        Total = reader.ReadDouble();
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            var place = reader.ReadInt32();
            if (place < 0 || place >= Buckets * Ways)
            {
                throw new InvalidDataException($"A saved entry has index {place}, outside 0..{(Buckets * Ways) - 1}.");
            }

            Of(place / Ways).Set(place % Ways, new HeavyEntry(reader.ReadUInt64(), reader.ReadDouble(), reader.ReadSingle()));
        }
    }

    private HeavyBucket Of(int bucket) => new(cells, bucket, Ways);

    // Never rounded down: the error must bound.
    internal static float Above(double value)
    {
        var rounded = (float)value;
        return rounded < value ? MathF.BitIncrement(rounded) : rounded;
    }
}
