using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.Intrinsics;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>A <see cref="Page"/> in pooled memory, which its one owner releases. The default value is an empty leaf.</summary>
internal readonly struct PageImage
{
    private readonly byte[]? bytes;

    private PageImage(int length) => (bytes, Length) = (ArrayPool<byte>.Shared.Rent(length), length);

    public int Length { get; }

    public Page View => new(Span);

    private Span<byte> Span => bytes.AsSpan(0, Length);

    public static PageImage CopyOf(ReadOnlySpan<byte> page)
    {
        var image = page.IsEmpty ? default : new PageImage(page.Length);
        page.CopyTo(image.Span);
        return image;
    }

    /// <summary>An inner page without children yet.</summary>
    public static PageImage Inner(int level) => CopyOf([(byte)level, 0, 0]);

    /// <summary>The entries of <paramref name="left"/> before <paramref name="to"/>, a new one, and those of the right page.</summary>
    public static PageImage Join(in Page left, int to, in Element middle, in Page right, int from)
    {
        var builder = new Builder(left.Level, to + 1 + right.Count - from, left.Start(to) + SizeOf(middle) + Tail(right, from));
        builder.Add(left, 0, to);
        builder.Add(middle);
        builder.Add(right, from, right.Count);
        return builder.Image;
    }

    /// <summary>A page without its entries from <paramref name="from"/> up to, but excluding, <paramref name="to"/>.</summary>
    public static PageImage Without(in Page page, int from, int to)
    {
        var builder = new Builder(page.Level, from + page.Count - to, page.Start(from) + Tail(page, to));
        builder.Add(page, 0, from);
        builder.Add(page, to, page.Count);
        return builder.Image;
    }

    /// <summary>Changes an inner page's entry in place.</summary>
    public void SetChild(int index, ulong id, long count)
    {
        var page = View;
        Page.WriteChild(Span[(Length - page.Entries.Length + page.Start(index + 1) - Page.ChildBytes)..], id, count);
    }

    public void Release()
    {
        if (bytes is not null)
        {
            ArrayPool<byte>.Shared.Return(bytes);
        }
    }

    private static int Tail(in Page page, int from) => page.Entries.Length - page.Start(from);

    private static int SizeOf(in Element entry) =>
        (BitOperations.Log2((uint)entry.Key.Length) / 7) + 1 + entry.Key.Length + entry.Value.Length;

    private ref struct Builder
    {
        private readonly Span<byte> entries;
        private readonly int width;
        private Span<byte> ends;
        private int used;

        public Builder(int level, int count, int entryBytes)
        {
            width = entryBytes > ushort.MaxValue ? 4 : 2;
            Image = new PageImage(Page.HeaderBytes + (count * width) + entryBytes);
            var page = Image.Span;
            page[0] = (byte)(level | (width == 4 ? Page.WideFlag : 0));
            BinaryPrimitives.WriteUInt16LittleEndian(page[1..], (ushort)count);
            ends = page.Slice(Page.HeaderBytes, count * width);
            entries = page[^entryBytes..];
        }

        public PageImage Image { get; }

        public void Add(scoped in Page page, int from, int to)
        {
            var (start, end) = (page.Start(from), page.Start(to));
            page.Entries[start..end].CopyTo(entries[used..]);
            for (var i = from + AddEndsVectorized(page, from, to, used - start); i < to; i++)
            {
                AddEnd(used + page.Start(i + 1) - start);
            }

            used += end - start;
        }

        public void Add(scoped in Element entry)
        {
            used += WireWriter.Varint(entries[used..], (ulong)entry.Key.Length);
            entry.Key.CopyTo(entries[used..]);
            entry.Value.CopyTo(entries[(used + entry.Key.Length)..]);
            used += entry.Key.Length + entry.Value.Length;
            AddEnd(used);
        }

        /// <summary>Copies whole vectors of narrow offsets, and returns how many offsets that was.</summary>
        private int AddEndsVectorized(scoped in Page page, int from, int to, int shift)
        {
            var done = 0;
            if (width == 2 && BitConverter.IsLittleEndian && !page.NarrowEnds.IsEmpty)
            {
                for (; from + done + Vector128<ushort>.Count <= to; done += Vector128<ushort>.Count)
                {
                    var offsets = Vector128.Create(page.NarrowEnds[(2 * (from + done))..]).AsUInt16();
                    (offsets + Vector128.Create((ushort)shift)).AsByte().CopyTo(ends);
                    ends = ends[Vector128<byte>.Count..];
                }
            }

            return done;
        }

        private void AddEnd(int end)
        {
            if (width == 2)
            {
                BinaryPrimitives.WriteUInt16LittleEndian(ends, (ushort)end);
            }
            else
            {
                BinaryPrimitives.WriteInt32LittleEndian(ends, end);
            }

            ends = ends[width..];
        }
    }
}
