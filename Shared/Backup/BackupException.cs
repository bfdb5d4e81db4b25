namespace ShardConsole.Shared.Backup;

/// <summary>A backup cannot be made, read or restored. The message is written for the operator.</summary>
public sealed class BackupException(string message) : Exception(message)
{
    /// <summary>The checksums are right, but the content breaks the format.</summary>
    public static BackupException Malformed(string detail) => new($"The backup is malformed: {detail}.");
}
