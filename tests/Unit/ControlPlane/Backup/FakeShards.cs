using System.Buffers;
using System.Text;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Backup;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Unit.ControlPlane.Backup;

/// <summary>Two shards that start with half of the segments each, and with the keys of <see cref="Keys"/>.</summary>
internal sealed class FakeShards : IShardSnapshots
{
    public const int SegmentCount = 64;

    public static readonly ShardId First = new(1);
    public static readonly ShardId Second = new(2);

    private int requests;

    /// <summary>Each key's value is its name.</summary>
    public static IReadOnlyList<string> Keys { get; } = [.. Enumerable.Range(0, 200).Select(i => $"k{i}").Order()];

    /// <summary>The default shard stands for a segment in cut-over, which no shard owns.</summary>
    public ShardId[] Owners { get; } = [.. Enumerable.Range(0, SegmentCount).Select(s => s < SegmentCount / 2 ? First : Second)];

    /// <summary>What the control plane believes; null: the truth.</summary>
    public ShardMap? StaleMap { get; set; }

    public ShardMap Map => StaleMap ?? new ShardMap { Owners = [.. Owners] };

    /// <summary>Runs before each request, which it gets by number from 1.</summary>
    public Action<int> Before { get; set; } = _ => { };

    /// <summary>Whether the node dies during the request of this number.</summary>
    public Func<int, bool> Dies { get; set; } = _ => false;

    /// <summary>Writes a header, a database of three bytes, whatever <paramref name="parts"/> writes, and the end.</summary>
    public static async Task<byte[]> FileAsync(Func<FrameWriter, Task> parts, bool hasKeys = true)
    {
        var file = new MemoryStream();
        var writer = new FrameWriter(file);
        await writer.WriteJsonAsync(FrameKind.Header, new BackupHeader(DateTimeOffset.UnixEpoch, "c", SegmentCount, hasKeys), default);
        await writer.WriteJsonAsync(FrameKind.File, new StateFile("control-plane.db", 3), default);
        await writer.WriteAsync(FrameKind.FileData, new byte[3], default);
        await parts(writer);
        await writer.WriteAsync(FrameKind.End, default, default);
        return file.ToArray();
    }

    public Task<byte[]> BackupAsync(TimeProvider time) =>
        FileAsync(writer => new KeyCollector(() => Map, this, writer, time).RunAsync(default));

    public async Task<Stream> OpenAsync(ShardId shard, ShardPartRequest request, CancellationToken cancellation)
    {
        Before(++requests);
        var segments = request.Segments.Where(s => Owners[s] == shard).ToList();
        var keys = Keys.Select(Encoding.ASCII.GetBytes)
            .Where(k => segments.Contains(SegmentId.OfSlot(Slot.Of(k), SegmentCount).Value)).ToList();
        var (stream, records) = (new MemoryStream(), new ArrayBufferWriter<byte>());
        keys.ForEach(key => KeyRecords.Write(records, BackupValueType.String, key, key, 0));
        var writer = new FrameWriter(stream);
        await writer.WriteJsonAsync(FrameKind.Part, new ShardPart(shard.ToString(), 1, segments, keys.Count), cancellation);
        await writer.WriteAsync(FrameKind.Keys, records.WrittenMemory, cancellation);
        if (!Dies(requests))
        {
            await writer.WriteAsync(FrameKind.End, default, cancellation);
        }

        stream.Position = 0;
        return stream;
    }
}
