namespace ShardConsole.Simulation.Disk;

/// <summary>Reads a file that a store has open for writing, which File.ReadAllBytes cannot do on Windows.</summary>
internal static class OpenFile
{
    public static byte[] Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }
}
