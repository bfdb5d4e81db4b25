namespace ShardConsole.ControlPlane.Platform.Tables;

/// <summary>Shows a stream's first bytes without consuming them, so that a pipe's format can be detected too.</summary>
internal sealed class PeekStream : Stream
{
    private const int HeadBytes = 512;

    private readonly Stream inner;
    private readonly byte[] head;
    private long position;

    public PeekStream(Stream inner)
    {
        this.inner = inner;
        var bytes = new byte[HeadBytes];
        head = bytes[..inner.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
    }

    public ReadOnlySpan<byte> Head => head;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => position;
        set => throw new NotSupportedException();
    }

    public override int Read(Span<byte> buffer)
    {
        int read;
        if (position < head.Length)
        {
            read = Math.Min(buffer.Length, head.Length - (int)position);
            head.AsSpan((int)position, read).CopyTo(buffer);
        }
        else
        {
            read = inner.Read(buffer);
        }

        position += read;
        return read;
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            inner.Dispose();
        }

        base.Dispose(disposing);
    }
}
