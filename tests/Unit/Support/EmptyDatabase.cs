using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.Unit.Support;

/// <summary>The control plane's database after all migrations. Copying it is far quicker than migrating for each test.</summary>
internal static class EmptyDatabase
{
    private static readonly Lazy<byte[]> Migrated = new(() =>
    {
        var directory = Directory.CreateTempSubdirectory("shardconsole-template-");
        byte[] file;
        using (var folder = DataFolder.Open(directory.FullName, exclusive: false))
        {
            DataRegistration.Migrate(folder);

            // Closing the last connection moves the write-ahead log into the file.
            DataRegistration.CloseConnections(folder.DatabasePath);
            file = File.ReadAllBytes(folder.DatabasePath);
        }

        directory.Delete(recursive: true);
        return file;
    });

    public static byte[] Bytes => Migrated.Value;
}
