namespace ShardConsole.Bench;

/// <summary>Valkey 9, the peer of the benchmarks of applications and collections.</summary>
internal static class Valkey
{
    /// <summary>How to install it.</summary>
    public const string Install = "Valkey 9 on the PATH, for example: micromamba create -p DIR -c conda-forge valkey-server";

    private static Engine? Installed => Engine.Installed.FirstOrDefault(engine => engine is { IsValkey: true, Version.Major: >= 9 });

    /// <summary>The version on the PATH; null if there is none, or if it is older than 9.</summary>
    public static Version? Find() => Installed?.Version;

    /// <summary>Starts a server on the first core, in a folder of its own.</summary>
    public static Peer Start(int port, string[] options) => Installed!.Start(port, options);
}
