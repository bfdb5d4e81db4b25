using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace ShardConsole.ControlPlane.Platform.Data;

/// <summary>
/// Recognises a data folder that takes no writes. PostgreSQL's failures are left to <see cref="DatabaseWatch"/>: with a standby, what
/// one instance keeps in memory would not hold for the next.
/// </summary>
internal static class StorageFault
{
    public const string Code = "storage-full";

    private const string Remedy = "Free space on the disk of the control plane's data folder, or repair it. No restart is needed.";

    // ENOSPC, EDQUOT, and Windows' ERROR_DISK_FULL.
    private static readonly int[] FullErrors = [28, 122, unchecked((int)0x80070070)];

    public static bool Is(Exception failure) => Explain(failure) is not null;

    /// <summary>The cause and the remedy; null for any other failure.</summary>
    public static string? Explain(Exception? failure) => failure switch
    {
        null => null,
        SqliteException { SqliteErrorCode: raw.SQLITE_FULL } => $"The control plane's disk is full. {Remedy}",
        IOException io when FullErrors.Contains(io.HResult) => $"The control plane's disk is full. {Remedy}",
        SqliteException { SqliteErrorCode: raw.SQLITE_IOERR or raw.SQLITE_READONLY or raw.SQLITE_CANTOPEN } =>
            $"The control plane's disk is full, read-only or failing. {Remedy}",
        _ => Explain(failure.InnerException),
    };
}
