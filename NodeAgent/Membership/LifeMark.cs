using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Store.Wal;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>
/// Until when a data folder is known to have lived, kept in it: an incarnation, which gossip spreads and which only rises. Nothing in a folder that was put back from a backup, or
/// with a machine's snapshot, says that it is old; but the other members remember what the node said of itself since. Such a folder may have forgotten whom it voted for and what it
/// acknowledged.
/// </summary>
/// <remarks>Persisted: version (4 bytes), incarnation in the manner of Unix milliseconds (8), CRC32C of these (4), little-endian; written in place, so that a full disk takes it too.</remarks>
internal sealed class LifeMark
{
    /// <summary>Name of the file in the data folder.</summary>
    public const string FileName = "node.life";

    /// <summary>The mark is renewed this often: what is put back is known to be old where it is older by more than this.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromMinutes(10);

    // Each suspicion that is refuted raises an incarnation by one.
    private const ulong Slack = 1000;
    private const int Bytes = 16;
    private const uint Version = 1;

    private readonly string path;

    private LifeMark(string path, bool isOld, ulong incarnation) => (this.path, IsOld, Incarnation) = (path, isOld, incarnation);

    /// <summary>The node has run since with another state of this folder.</summary>
    public bool IsOld { get; }

    /// <summary>With which the node begins to gossip.</summary>
    public ulong Incarnation { get; }

    /// <summary>Judges the folder before the node takes part in anything, and renews its mark.</summary>
    /// <param name="seen">The highest incarnation of this node that another member knows; 0: none does.</param>
    /// <param name="unixMs">Now.</param>
    public static LifeMark Begin(string folder, ulong seen, ulong unixMs)
    {
        var path = Path.Combine(folder, FileName);
        var kept = Read(path);
        var life = new LifeMark(path, isOld: kept != 0 && seen > kept + Slack, Math.Max(unixMs, kept + 1));
        life.Renew(life.Incarnation);
        return life;
    }

    /// <summary>
    /// Makes an incarnation durable; before anybody hears of it. An old folder stays known as one until its node begins with another. Where the file cannot be written it goes: to
    /// say nothing is better than to call a sound folder old at the next start.
    /// </summary>
    public void Renew(ulong incarnation)
    {
        if (IsOld)
        {
            return;
        }

        var record = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(record, Version);
        BinaryPrimitives.WriteUInt64LittleEndian(record.AsSpan(4), incarnation);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(12), Crc32C.Of(record.AsSpan(0, 12)));
        if (!TryWrite(record))
        {
            Forget();
        }
    }

    private bool TryWrite(byte[] record)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Write);
            RandomAccess.Write(file, record, 0);
            if (HostSystem.IsLinux)
            {
                // The runtime's own flush says nothing of an error there.
                return WalSync.TrySyncData((int)file.DangerousGetHandle());
            }

            RandomAccess.FlushToDisk(file);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private void Forget()
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A disk that takes nothing at all: the store says so, and a node must not end by its mark.
        }
    }

    /// <summary>0 where there is none, or it cannot be read: a folder of an older version says nothing.</summary>
    private static ulong Read(string path)
    {
        try
        {
            var record = File.ReadAllBytes(path);
            return record.Length == Bytes && BinaryPrimitives.ReadUInt32LittleEndian(record) == Version && BinaryPrimitives.ReadUInt32LittleEndian(record.AsSpan(12)) == Crc32C.Of(record.AsSpan(0, 12))
                ? BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(4)) : 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }
}
