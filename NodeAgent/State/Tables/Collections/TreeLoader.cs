using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.State.Tables.Collections;

/// <summary>
/// Builds a <see cref="Tree"/> bottom-up, many times faster than by insertion. Like <see cref="TreeBalance"/>, it decides the bytes of
/// pages, so changing it needs a new command level.
/// </summary>
internal static class TreeLoader
{
    /// <summary>Fills an empty tree.</summary>
    /// <param name="elements">In the tree's order: each key and value, after its length (varint).</param>
    public static void Fill(Tree tree, ReadOnlySpan<byte> elements)
    {
        var page = new ArrayBufferWriter<byte>();
        for (var level = 0; !elements.IsEmpty; level++)
        {
            var children = new ArrayBufferWriter<byte>();
            var previousKey = ReadOnlySpan<byte>.Empty;
            for (var rest = elements; !rest.IsEmpty;)
            {
                var firstKey = new WireReader(rest).Bytes(int.MaxValue);
                rest = rest[WritePage(rest, level, page, out var lastKey)..];
                if (rest.IsEmpty && children.WrittenCount == 0)
                {
                    tree.Load(page.WrittenSpan);
                    tree.IsChanged = true;
                    return;
                }

                var id = tree.Pages.NewId();
                var view = new Page(page.WrittenSpan);
                tree.Pages.Write(id, PageImage.CopyOf(view.Bytes));
                children.Bytes(level > 0 ? firstKey : firstKey[..Math.Min(firstKey.Length, firstKey.CommonPrefixLength(previousKey) + 1)]);
                children.Varint(Page.ChildBytes);
                Page.WriteChild(children.GetSpan(Page.ChildBytes), id, view.ElementsBefore(view.Count));
                children.Advance(Page.ChildBytes);
                previousKey = lastKey;
            }

            elements = children.WrittenSpan;
        }
    }

    /// <summary>Replaces <paramref name="page"/> with as many elements as fit. Returns the bytes that they took in the input.</summary>
    private static int WritePage(ReadOnlySpan<byte> elements, int level, ArrayBufferWriter<byte> page, out ReadOnlySpan<byte> lastKey)
    {
        var (count, inputBytes) = (0, 0);
        for (var ahead = new WireReader(elements); ahead.Left > 0; (count, inputBytes) = (count + 1, ahead.Position))
        {
            _ = ahead.Bytes(int.MaxValue);
            _ = ahead.Bytes(int.MaxValue);

            // An entry loses its value's length, a byte or more, and gains two bytes of offset.
            if (Page.HeaderBytes + ahead.Position + count + 1 > TreeBalance.PageBytes && count >= (level == 0 ? 1 : 2))
            {
                break;
            }
        }

        var width = inputBytes > ushort.MaxValue ? 4 : 2;
        var first = Page.HeaderBytes + (count * width);
        page.ResetWrittenCount();
        var bytes = page.GetSpan(first + inputBytes);
        bytes[0] = (byte)(level | (width == 4 ? Page.WideFlag : 0));
        BinaryPrimitives.WriteUInt16LittleEndian(bytes[1..], (ushort)count);
        var input = new WireReader(elements);
        var at = first;
        lastKey = default;
        for (var i = 0; i < count; i++)
        {
            lastKey = input.Bytes(int.MaxValue);
            var value = input.Bytes(int.MaxValue);
            at += WireWriter.Varint(bytes[at..], (ulong)lastKey.Length);
            lastKey.CopyTo(bytes[at..]);
            value.CopyTo(bytes[(at + lastKey.Length)..]);
            at += lastKey.Length + value.Length;
            if (width == 4)
            {
                BinaryPrimitives.WriteInt32LittleEndian(bytes[(Page.HeaderBytes + (4 * i))..], at - first);
            }
            else
            {
                BinaryPrimitives.WriteUInt16LittleEndian(bytes[(Page.HeaderBytes + (2 * i))..], (ushort)(at - first));
            }
        }

        page.Advance(at);
        return inputBytes;
    }
}
