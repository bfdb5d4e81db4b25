using System.Net;

namespace ShardConsole.ControlPlane.Cli.Remote;

/// <summary>Streams a file as a request's body, and reports the progress.</summary>
internal sealed class UploadContent(Stream source) : HttpContent
{
    private const int ChunkBytes = 1 << 16;

    /// <summary>Raised after each chunk, with the bytes sent so far.</summary>
    public event Action<long>? Sent;

    /// <summary>The file's size at the start, since a live log keeps growing.</summary>
    public long TotalBytes { get; } = source.Length;

    protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) =>
        SerializeToStreamAsync(stream, context, CancellationToken.None);

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
    {
        var (buffer, sent, end) = (new byte[ChunkBytes], 0L, TotalBytes);
        while (await source.ReadAsync(buffer.AsMemory(0, (int)Math.Min(ChunkBytes, end - sent)), cancellationToken) is > 0 and var count)
        {
            await stream.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            sent += count;
            Sent?.Invoke(sent);
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = TotalBytes;
        return true;
    }
}
