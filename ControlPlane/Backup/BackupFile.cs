using System.Runtime.CompilerServices;
using ShardConsole.Shared.Backup;

namespace ShardConsole.ControlPlane.Backup;

/// <summary>A backup that has been verified from start to end. Its content is available in no other way.</summary>
internal sealed class BackupFile
{
    private readonly Stream stream;

    private BackupFile(Stream stream, BackupSummary summary) => (this.stream, Summary) = (stream, summary);

    public BackupSummary Summary { get; }

    /// <param name="stream">Seekable. The caller disposes of it after the last read.</param>
    /// <param name="progress">Receives the ratio of bytes that have been verified.</param>
    /// <exception cref="BackupException">The backup is not complete and intact.</exception>
    public static async Task<BackupFile> VerifyAsync(Stream stream, Action<double> progress, CancellationToken cancellation)
    {
        var (reader, length) = (new FrameReader(stream, Timeout.InfiniteTimeSpan), stream.Length);
        return new BackupFile(stream, await BackupCheck.RunAsync(reader, _ => progress((double)reader.Position / length), cancellation));
    }

    /// <exception cref="BackupException">The backup has only the control plane's state.</exception>
    public void RequireKeys()
    {
        if (!Summary.Header.HasKeys)
        {
            throw new BackupException("The backup has no keys, because it was taken from a Valkey or Redis Cluster or a simulation.");
        }
    }

    /// <summary>The frames of the control plane's files.</summary>
    public IAsyncEnumerable<Frame> ReadStateAsync(CancellationToken cancellation) =>
        ReadAsync(cancellation).Skip(1).TakeWhile(frame => frame.Kind is FrameKind.File or FrameKind.FileData);

    /// <summary>Every key's records, in batches. A batch is valid until the next one is read.</summary>
    public async IAsyncEnumerable<IEnumerable<KeyRecord>> ReadKeysAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        var part = 0;
        await foreach (var frame in ReadAsync(cancellation))
        {
            part += frame.Kind == FrameKind.Part ? 1 : 0;
            if (frame.Kind == FrameKind.Keys && !Summary.DiscardedParts.Contains(part))
            {
                yield return KeyRecords.Read(frame.Payload);
            }
        }
    }

    private async IAsyncEnumerable<Frame> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        stream.Position = 0;
        var reader = new FrameReader(stream, Timeout.InfiniteTimeSpan);
        while (await reader.ReadAsync(cancellation) is { Kind: not FrameKind.End } frame)
        {
            yield return frame;
        }
    }
}
