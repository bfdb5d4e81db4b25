using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>Writes values in the plain RDB encodings, uncompressed. Redis picks its own encoding when it loads them.</summary>
internal static class RdbWriter
{
    public static void RdbLength(this IBufferWriter<byte> to, ulong length)
    {
        var (marker, width) = length switch
        {
            < 1 << 6 => ((byte)length, 0),
            < 1 << 14 => ((byte)(0x40 | (length >> 8)), 1),
            <= uint.MaxValue => ((byte)0x80, 4),
            _ => ((byte)0x81, 8),
        };
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, length);
        to.U8(marker);
        to.Write(bytes[^width..]);
    }

    public static void RdbString(this IBufferWriter<byte> to, ReadOnlySpan<byte> text)
    {
        to.RdbLength((ulong)text.Length);
        text.CopyTo(to.GetSpan(text.Length));
        to.Advance(text.Length);
    }

    /// <summary>Writes the type and the elements.</summary>
    public static void RdbCollection(this IBufferWriter<byte> to, Collection collection)
    {
        var type = collection.Kind switch
        {
            ValueKind.Hash => RdbType.Hash,
            ValueKind.Set => RdbType.Set,
            ValueKind.List => RdbType.List,
            ValueKind.SortedSet => RdbType.SortedSet,
            _ => RdbType.Stream2,
        };
        to.U8((byte)type);
        if (type == RdbType.Stream2)
        {
            RdbStream.Write(collection, to);
            return;
        }

        to.RdbLength((ulong)collection.Count);
        foreach (var element in collection.Elements(0))
        {
            to.RdbString(type == RdbType.List ? element.Value : type == RdbType.SortedSet ? element.Key[ScoreKey.Bytes..] : element.Key);
            if (type == RdbType.Hash)
            {
                to.RdbString(element.Value);
            }
            else if (type == RdbType.SortedSet)
            {
                to.U64(BitConverter.DoubleToUInt64Bits(ScoreKey.Read(element.Key)));
            }
        }
    }
}
