using System.Buffers;
using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;

namespace ShardConsole.NodeAgent.Redis.Commands.Dump;

/// <summary>Builds a listpack. Each element is its encoding, its data, and their length for reading backwards.</summary>
internal sealed class ListpackWriter
{
    private const int HeaderBytes = sizeof(uint) + sizeof(ushort);

    private readonly ArrayBufferWriter<byte> elements = new();
    private int count;

    public static int BackLinkBytes(int length) => length switch
    {
        <= 127 => 1,
        < 16_383 => 2,
        < 2_097_151 => 3,
        < 268_435_455 => 4,
        _ => 5,
    };

    public void Add(long number)
    {
        var start = elements.WrittenCount;
        if (number is >= 0 and < 0x80)
        {
            elements.U8((byte)number);
        }
        else if (number is >= short.MinValue and <= short.MaxValue)
        {
            elements.U8(0xF1);
            elements.U16((ushort)number);
        }
        else
        {
            elements.U8(0xF4);
            elements.I64(number);
        }

        EndElement(start);
    }

    public void Add(ReadOnlySpan<byte> text)
    {
        var start = elements.WrittenCount;
        if (text.Length < 0x40)
        {
            elements.U8((byte)(0x80 | text.Length));
        }
        else
        {
            elements.U8(0xF0);
            BinaryPrimitives.WriteInt32LittleEndian(elements.GetSpan(sizeof(int)), text.Length);
            elements.Advance(sizeof(int));
        }

        elements.Write(text);
        EndElement(start);
    }

    /// <summary>Writes the listpack as an RDB string and starts a new one.</summary>
    public void Flush(IBufferWriter<byte> payload)
    {
        var length = HeaderBytes + elements.WrittenCount + 1;
        payload.RdbLength((ulong)length);
        BinaryPrimitives.WriteInt32LittleEndian(payload.GetSpan(sizeof(int)), length);
        payload.Advance(sizeof(int));
        payload.U16((ushort)Math.Min(count, ushort.MaxValue));
        payload.Write(elements.WrittenSpan);
        payload.U8(0xFF);
        elements.ResetWrittenCount();
        count = 0;
    }

    private void EndElement(int start)
    {
        var length = elements.WrittenCount - start;
        var last = BackLinkBytes(length) - 1;
        for (var i = last; i >= 0; i--)
        {
            elements.U8((byte)(((length >> (7 * i)) & 0x7F) | (i < last ? 0x80 : 0)));
        }

        count++;
    }
}
