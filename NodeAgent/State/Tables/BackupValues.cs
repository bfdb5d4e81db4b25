using System.Buffers;
using ShardConsole.Shared.Backup;

namespace ShardConsole.NodeAgent.State.Tables;

/// <summary>Encodes stored values for backups and exports. A new <see cref="ValueKind"/> needs a case here.</summary>
internal static class BackupValues
{
    /// <summary>A visitor that appends each key to <paramref name="output"/> as one of <see cref="KeyRecords"/>.</summary>
    public static KeyVisitor WriterTo(IBufferWriter<byte> output) => (key, in value) =>
    {
        var type = value.Kind switch
        {
            ValueKind.String => BackupValueType.String,
            _ => throw new BackupException($"Values of type {value.Kind} cannot be saved by this version."),
        };
        KeyRecords.Write(output, type, key, value.Bytes, value.ExpiresAtMs);
        return true;
    };
}
