namespace ShardConsole.Bench;

/// <summary>Valkey 9, the peer of the benchmarks of applications and collections.</summary>
internal static class Valkey
{
    /// <summary>How to install it.</summary>
    public const string Install = "Valkey 9 on the PATH, for example: micromamba create -p DIR -c conda-forge valkey-server";

    /// <summary>The version on the PATH; null if there is none, or if it is older than 9.</summary>
    public static Version? Find()
    {
        var words = Peer.Missing("valkey-server").Count == 0 ? Peer.Run("valkey-server", ["--version"]).Split(' ') : [];
        var text = words.FirstOrDefault(w => w.StartsWith("v=", StringComparison.Ordinal))?[2..];
        return Version.TryParse(text, out var version) && version.Major >= 9 ? version : null;
    }

    /// <summary>Starts a server on the first core, in a folder of its own.</summary>
    public static Peer Start(int port, string[] options)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Peer.Folder, $"valkey-{port}")).FullName;
        return Peer.Start(
            "valkey-server", ["--bind", "127.0.0.1", "--port", $"{port}", "--dir", folder, "--save", "", .. options], core: 0);
    }
}
