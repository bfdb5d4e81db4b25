using System.Buffers.Binary;
using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Store.Wal;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>Whether a data folder is the newest state of its node.</summary>
internal enum FolderAge
{
    /// <summary>No other member has responded since the start.</summary>
    Unconfirmed,

    /// <summary>No member that responded has seen a later state.</summary>
    Current,

    /// <summary>The node has run with a later state, so it may have forgotten votes and acknowledged entries.</summary>
    Old,
}

/// <summary>
/// The newest incarnation that a node has announced, stored in its data folder. Nothing in a restored folder says that it is old, but
/// the other members remember later incarnations. Safe for concurrent use, with one caller of <see cref="Renew"/>.
/// </summary>
/// <remarks>
/// Persisted, little-endian: version (4 bytes), incarnation (8), CRC32C of these (4). It is written in place, so a full disk accepts it.
/// </remarks>
internal sealed class LifeMark
{
    /// <summary>Name of the file in the data folder.</summary>
    public const string FileName = "node.life";

    /// <summary>A copy is recognised if another member has seen the node run this much later.</summary>
    public static readonly TimeSpan Renewal = TimeSpan.FromSeconds(5);

    // Each suspicion that is refuted raises an incarnation by one, without a write.
    private const ulong Slack = 1000;

    // Stored in place of an incarnation, so that the verdict outlasts the member that gave it.
    private const ulong KnownOld = 1;
    private const int Bytes = 16;
    private const uint Version = 1;

    private readonly string path;
    private volatile FolderAge age;

    private LifeMark(string path, FolderAge age, ulong incarnation) => (this.path, this.age, Incarnation) = (path, age, incarnation);

    public FolderAge Age => age;

    /// <summary>With which the node begins to gossip.</summary>
    public ulong Incarnation { get; }

    /// <summary>Judges the folder before the node takes part in anything, and renews its mark.</summary>
    /// <param name="seen">The highest incarnation of this node that another member knows; null if none has responded.</param>
    /// <param name="unixMs">Now.</param>
    public static LifeMark Begin(string folder, ulong? seen, ulong unixMs)
    {
        var path = Path.Combine(folder, FileName);
        var stored = Read(path);
        if (stored == KnownOld || (stored != 0 && seen > stored + Slack))
        {
            var old = new LifeMark(path, FolderAge.Old, Math.Max(unixMs, seen.GetValueOrDefault() + 1));
            old.Store(KnownOld);
            return old;
        }

        // An unconfirmed node announces as little as it can. The present time would replace the evidence that the others have.
        var life = stored != 0 && seen is null
            ? new LifeMark(path, FolderAge.Unconfirmed, stored + Slack + 1)
            : new LifeMark(path, FolderAge.Current, Next(Math.Max(stored, seen.GetValueOrDefault()), unixMs));
        life.Store(life.Incarnation);
        return life;
    }

    /// <summary>Judges an unconfirmed folder by the first members that respond.</summary>
    /// <param name="seen">The highest incarnation of this node that they know.</param>
    public void Confirm(ulong seen)
    {
        if (seen <= Incarnation + Slack)
        {
            age = FolderAge.Current;
            return;
        }

        Store(KnownOld);
        age = FolderAge.Old;
    }

    /// <summary>An old folder has lost its outdated replicas. The next renewal stores that.</summary>
    public void MarkRepaired() => age = FolderAge.Current;

    /// <summary>Stores the next incarnation of a current folder, and returns it to be announced.</summary>
    /// <param name="announced">The node's present incarnation.</param>
    public ulong Renew(ulong announced, ulong unixMs)
    {
        var next = Next(announced, unixMs);
        Store(next);
        return next;
    }

    // It exceeds the slack, so that a member that hears of it can tell the previous mark from this one.
    private static ulong Next(ulong incarnation, ulong unixMs) => Math.Max(unixMs, incarnation + Slack + 1);

    // A mark that cannot be written is deleted. Otherwise a sound folder would count as old at the next start.
    private void Store(ulong incarnation)
    {
        var record = new byte[Bytes];
        BinaryPrimitives.WriteUInt32LittleEndian(record, Version);
        BinaryPrimitives.WriteUInt64LittleEndian(record.AsSpan(4), incarnation);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(12), Crc32C.Of(record.AsSpan(0, 12)));
        if (!TryWrite(record) && incarnation != KnownOld)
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
