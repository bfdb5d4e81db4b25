using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.Numerics;
using System.Runtime.CompilerServices;
using K4os.Compression.LZ4;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>
/// Several arrays of one length as one blob: format, number of arrays, length, then the high and low bytes of their 16-bit codes, which
/// compress better apart. Persisted, append-only.
/// </summary>
internal static class PlaneCodec
{
    /// <summary>LZ4 of all high bytes, then all low bytes.</summary>
    private const byte Fast = 1;

    /// <summary>Zlib of each array's high bytes, then its low bytes.</summary>
    private const byte Small = 2;

    /// <summary>As <see cref="Small"/>, with each later array's codes as differences from those of the first.</summary>
    private const byte Differences = 3;

    private const int HeaderBytes = 6;
    private const int MaxLength = 1 << 20;

    // Noisy numbers have no matches to search for: Huffman codes and runs are all that helps.
    private static readonly ZLibCompressionOptions Runs =
        new() { CompressionLevel = 6, CompressionStrategy = ZLibCompressionStrategy.RunLengthEncoding };

    /// <summary>Codes the arrays quickly, for a row that is soon overwritten.</summary>
    public static byte[] Encode(params ReadOnlySpan<float[]> planes)
    {
        var length = planes.Length == 0 ? 0 : planes[0].Length;
        var all = planes.Length * length;
        var raw = ArrayPool<byte>.Shared.Rent(2 * all);
        for (var p = 0; p < planes.Length; p++)
        {
            Split(Quantised.Encode(planes[p]), raw.AsSpan(p * length, length), raw.AsSpan(all + (p * length), length));
        }

        var packed = LZ4Pickler.Pickle(raw.AsSpan(0, 2 * all));
        ArrayPool<byte>.Shared.Return(raw);
        return [.. Header(Fast, planes.Length, length), .. packed];
    }

    /// <summary>Compresses arrays of <see cref="Quantised"/> codes for a row that is kept.</summary>
    public static byte[] Compress(params ReadOnlySpan<ushort[]> planes) => Compress(Small, planes);

    /// <summary>The same for arrays that are roughly proportional to the first, such as a mean and its quantiles.</summary>
    public static byte[] CompressAround(ushort[] first, params ushort[][] others) => Compress(
        Differences, [first, .. others.Select(codes => codes.Select((code, i) => (ushort)(code - first[i])).ToArray())]);

    /// <summary>The arrays of a blob, or null when it is damaged or of a newer format.</summary>
    /// <param name="reused">An earlier result, which is overwritten if it has the same shape.</param>
    public static float[][]? Decode(byte[] blob, float[][]? reused = null)
    {
        if (blob is not [Fast or Small or Differences, var planes, _, _, _, _, ..]
            || BinaryPrimitives.ReadInt32LittleEndian(blob.AsSpan(2)) is not (>= 0 and <= MaxLength and var length))
        {
            return null;
        }

        var raw = ArrayPool<byte>.Shared.Rent((2 * planes * length) + 1);
        try
        {
            if (!TryExpand(blob, raw, 2 * planes * length))
            {
                return null;
            }

            var result = reused?.Length == planes && Array.TrueForAll(reused, values => values.Length == length)
                ? reused : [.. Enumerable.Range(0, planes).Select(_ => new float[length])];
            for (var p = 0; p < planes; p++)
            {
                var (high, low) = blob[0] == Fast ? (p, planes + p) : (2 * p, (2 * p) + 1);
                if (blob[0] == Differences && p > 0)
                {
                    AddFirst(raw.AsSpan(0, 2 * length), raw.AsSpan(high * length, 2 * length));
                }

                Quantised.Decode(raw.AsSpan(high * length, length), raw.AsSpan(low * length, length), result[p]);
            }

            return result;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(raw);
        }
    }

    private static byte[] Compress(byte format, ReadOnlySpan<ushort[]> planes)
    {
        var length = planes[0].Length;
        var raw = ArrayPool<byte>.Shared.Rent(2 * length);
        using var blob = new MemoryStream();
        blob.Write(Header(format, planes.Length, length));
        using (var zlib = new ZLibStream(blob, Runs, leaveOpen: true))
        {
            foreach (var codes in planes)
            {
                Split(codes, raw.AsSpan(0, length), raw.AsSpan(length, length));
                for (var half = 0; half < 2; half++)
                {
                    // Each flush ends a block, and so gives these bytes a Huffman table of their own.
                    zlib.Write(raw, half * length, length);
                    zlib.Flush();
                }
            }
        }

        ArrayPool<byte>.Shared.Return(raw);
        return blob.ToArray();
    }

    private static byte[] Header(byte format, int planes, int length)
    {
        byte[] header = [format, (byte)planes, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32LittleEndian(header.AsSpan(2), length);
        return header;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Split(ushort[] codes, Span<byte> high, Span<byte> low)
    {
        var i = 0;
        for (; i + Vector<byte>.Count <= high.Length; i += Vector<byte>.Count)
        {
            var (first, second) = (new Vector<ushort>(codes, i), new Vector<ushort>(codes, i + Vector<ushort>.Count));
            Vector.Narrow(first >> 8, second >> 8).CopyTo(high[i..]);
            Vector.Narrow(first, second).CopyTo(low[i..]);
        }

        for (; i < high.Length; i++)
        {
            (high[i], low[i]) = ((byte)(codes[i] >> 8), (byte)codes[i]);
        }
    }

    private static void AddFirst(ReadOnlySpan<byte> first, Span<byte> plane)
    {
        for (int high = 0, low = first.Length / 2; low < first.Length; high++, low++)
        {
            var code = ((first[high] + plane[high]) << 8) + first[low] + plane[low];
            (plane[high], plane[low]) = ((byte)(code >> 8), (byte)code);
        }
    }

    private static bool TryExpand(byte[] blob, byte[] raw, int expected)
    {
        try
        {
            if (blob[0] != Fast)
            {
                // Asking for one byte more makes zlib reach its checksum.
                using var zlib = new ZLibStream(new MemoryStream(blob, HeaderBytes, blob.Length - HeaderBytes), CompressionMode.Decompress);
                return zlib.ReadAtLeast(raw.AsSpan(0, expected + 1), expected + 1, throwOnEndOfStream: false) == expected;
            }

            var packed = blob.AsSpan(HeaderBytes);
            if (packed.IsEmpty || LZ4Pickler.UnpickledSize(packed) != expected)
            {
                return packed.IsEmpty && expected == 0;
            }

            LZ4Pickler.Unpickle(packed, raw.AsSpan(0, expected));
            return true;
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return false;
        }
    }
}
