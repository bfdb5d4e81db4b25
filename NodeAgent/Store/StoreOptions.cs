using ShardConsole.NodeAgent.Platform.Probes;

namespace ShardConsole.NodeAgent.Store;

/// <summary>Options of a node's store. Sizes in bytes.</summary>
internal sealed record StoreOptions
{
    /// <summary>The data folder; the store is the file node.db in it (with node.db-wal and node.lock beside it). Made where it is missing.</summary>
    public required string Folder { get; init; }

    /// <summary>Page size of a new database: a power of two, 512 .. 65536. Each commit writes whole pages, so small is good for small commits.</summary>
    public int PageSizeBytes { get; init; } = 4096;

    /// <summary>SQLite's page cache.</summary>
    public int CacheBytes { get; init; } = 16 << 20;

    /// <summary>Largest chunk of a checkpoint that is accepted, header included.</summary>
    public int MaxChunkBytes { get; init; } = (1 << 20) + 1024;

    /// <summary>Largest log row: a longer run of entries of one group is split into several rows of the same transaction.</summary>
    public int MaxLogRowBytes { get; init; } = Probe.Threshold(1 << 20, least: 4096);

    /// <summary>Chunks of replaced checkpoints that are deleted for each chunk that is staged: bounds the longest commit.</summary>
    public int GarbageChunksPerStagedChunk { get; init; } = 2;

    /// <summary>Bytes of such chunks that are deleted together: each commit that deletes makes SQLite look through its whole cache.</summary>
    public long GarbageBytesAtOnce { get; init; } = Probe.Threshold(4 << 20, least: 256);

    /// <summary>Bytes of places for log rows that are kept although they are free; the next rows are written over them.</summary>
    public long MaxFreeLogBytes { get; init; } = Probe.Threshold(256 << 20, least: 4096);

    /// <summary>Bytes of places over <see cref="MaxFreeLogBytes"/> that are deleted with one commit: bounds the longest one.</summary>
    public long LogBytesDeletedPerCommit { get; init; } = Probe.Threshold(128 << 10, least: 256);

    /// <summary>Pages of SQLite's log that are moved into the database between two commits, at least; more where the commits bring more.</summary>
    public int WalPagesMovedAtOnce { get; init; } = Probe.Threshold(128, least: 1);

    /// <summary>Largest database in pages; 0: no limit but the disk. Beyond it commits answer <see cref="StoreErrorKind.Full"/>.</summary>
    public int MaxPages { get; init; }

    /// <summary>Name of the database file in the folder.</summary>
    public const string FileName = "node.db";

    /// <summary>Format that is written: persisted. Stores of all formats before it are brought to it when they are opened.</summary>
    public const int FormatVersion = 3;

    /// <summary>Path of the database file.</summary>
    public string DatabasePath => Path.Combine(Folder, FileName);

    /// <summary>All complaints about these options; empty when they are right.</summary>
    public IReadOnlyList<string> Validate()
    {
        var complaints = new List<string>();
        Check(Folder.Length > 0, "the data folder is empty: name a folder");
        Check(PageSizeBytes is >= 512 and <= 65536 && (PageSizeBytes & (PageSizeBytes - 1)) == 0, $"page size {PageSizeBytes}: use a power of two from 512 to 65536");
        Check(CacheBytes >= 1 << 20, $"cache of {CacheBytes} bytes: use at least 1 MiB");
        Check(MaxChunkBytes is >= 4096 and <= 64 << 20, $"chunks of {MaxChunkBytes} bytes: use 4 KiB to 64 MiB");
        Check(MaxLogRowBytes is >= 4096 and <= 64 << 20, $"log rows of {MaxLogRowBytes} bytes: use 4 KiB to 64 MiB");
        Check(GarbageChunksPerStagedChunk >= 1, $"{GarbageChunksPerStagedChunk} garbage chunks per staged chunk: use at least 1, or the file grows for ever");
        Check(GarbageBytesAtOnce >= 0, $"{GarbageBytesAtOnce} bytes of garbage deleted at once: use at least 0");
        Check(MaxFreeLogBytes >= 0, $"{MaxFreeLogBytes} bytes of free log kept: use at least 0");
        Check(LogBytesDeletedPerCommit >= 1, $"{LogBytesDeletedPerCommit} bytes of log deleted per commit: use at least 1, or the file grows for ever");
        Check(WalPagesMovedAtOnce >= 1, $"{WalPagesMovedAtOnce} pages of the log moved at once: use at least 1");
        Check(MaxPages >= 0, $"at most {MaxPages} pages: use 0 for no limit");
        return complaints;

        void Check(bool holds, string complaint)
        {
            if (!holds)
            {
                complaints.Add(complaint);
            }
        }
    }
}
