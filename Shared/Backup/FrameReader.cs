using System.Buffers.Binary;
using System.Text;

namespace ShardConsole.Shared.Backup;

/// <summary>
/// Reads <see cref="BackupFormat"/> and verifies each checksum. Every fault of the input is a <see cref="BackupException"/>.
/// </summary>
/// <param name="stallLimit">How long the input may deliver nothing.</param>
/// <param name="copy">Receives every byte that is read. Its exceptions are passed on unchanged.</param>
public sealed class FrameReader(Stream input, TimeSpan stallLimit, Stream? copy = null)
{
    private readonly byte[] header = new byte[BackupFormat.FrameHeaderBytes];
    private readonly byte[] checksum = new byte[BackupFormat.ChecksumBytes];
    private byte[] buffer = [];

    /// <summary>Bytes read so far.</summary>
    public long Position { get; private set; }

    /// <summary>The next frame. <see cref="FrameKind.End"/> is returned only if nothing follows it.</summary>
    public async Task<Frame> ReadAsync(CancellationToken cancellation)
    {
        if (Position == 0)
        {
            await ReadPreambleAsync(cancellation);
        }

        var start = Position;
        await FillAsync(header, cancellation);

        // The complement keeps a damaged length from allocating a huge buffer before the checksum can be verified.
        var length = BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(1));
        if (length != ~BinaryPrimitives.ReadInt32LittleEndian(header.AsSpan(5)) || length is < 0 or > BackupFormat.MaxFrameBytes)
        {
            throw Damaged(start);
        }

        var total = length + checksum.Length;
        buffer = buffer.Length >= total ? buffer : new byte[total + (total / 8)];
        await FillAsync(buffer.AsMemory(0, total), cancellation);
        var frame = new Frame((FrameKind)header[0], buffer.AsMemory(0, length));
        BackupFormat.Chain(checksum, header, frame.Payload.Span);
        if (!checksum.AsSpan().SequenceEqual(buffer.AsSpan(length, checksum.Length)))
        {
            throw Damaged(start);
        }

        if (frame.Kind == FrameKind.End && await ReadUpToAsync(new byte[1], cancellation) > 0)
        {
            throw new BackupException($"The backup is damaged: data follow its end at byte {Position - 1}.");
        }

        return frame.Kind == FrameKind.Failure ? throw new BackupException(Encoding.UTF8.GetString(frame.Payload.Span)) : frame;
    }

    private static BackupException Damaged(long position) =>
        new($"The backup is damaged: the frame at byte {position} fails its checksum.");

    private async Task ReadPreambleAsync(CancellationToken cancellation)
    {
        var preamble = new byte[BackupFormat.PreambleBytes];
        var read = await ReadUpToAsync(preamble.AsMemory(0, BackupFormat.Magic.Length), cancellation);
        if (!preamble.AsSpan().StartsWith(BackupFormat.Magic))
        {
            throw new BackupException(
                read == 0 ? "The backup is empty."
                : preamble is [0x1f, 0x8b, ..] or [0x28, 0xb5, 0x2f, 0xfd, ..] ? "The file is compressed. Decompress it first."
                : "This is not a ShardConsole backup.");
        }

        await FillAsync(preamble.AsMemory(read), cancellation);
        var version = BinaryPrimitives.ReadUInt32LittleEndian(preamble.AsSpan(read));
        if (version != BackupFormat.Version)
        {
            throw new BackupException($"The backup has format {version}; this version reads {BackupFormat.Version}. Upgrade shardconsole.");
        }
    }

    private async Task FillAsync(Memory<byte> target, CancellationToken cancellation)
    {
        if (await ReadUpToAsync(target, cancellation) < target.Length)
        {
            throw new BackupException($"The backup is truncated after {Position} bytes.");
        }
    }

    private async Task<int> ReadUpToAsync(Memory<byte> target, CancellationToken cancellation)
    {
        using var stall = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var filled = 0;
        try
        {
            for (var read = -1; read != 0 && filled < target.Length; filled += read)
            {
                stall.CancelAfter(stallLimit);
                read = await input.ReadAsync(target[filled..], stall.Token);
            }
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            var cause = stall.IsCancellationRequested ? $"no data for {stallLimit.TotalSeconds} s" : e.Message.TrimEnd('.');
            throw new BackupException($"Reading the backup failed after {Position + filled} bytes ({cause}).");
        }

        Position += filled;
        if (copy is not null)
        {
            await copy.WriteAsync(target[..filled], cancellation);
        }

        return filled;
    }
}
