using System.Text.RegularExpressions;

namespace ShardConsole.Bench;

/// <summary>An installed Valkey or Redis server that benchmarks run as a peer.</summary>
internal sealed partial record Engine(string Product, Version Version, string Program)
{
    /// <summary>How to get the peers that Debian lacks.</summary>
    public const string Install =
        "put Valkey 9 and Redis 8 on the PATH, for example: micromamba create -p DIR -c conda-forge valkey-server (or redis-server)";

    /// <summary>One server of each product and major version on the PATH.</summary>
    public static IReadOnlyList<Engine> Installed { get; } =
    [
        .. (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(folder => new[] { Path.Combine(folder, "valkey-server"), Path.Combine(folder, "redis-server") })
            .Where(File.Exists).Select(Identify).OfType<Engine>().DistinctBy(engine => (engine.Product, engine.Version.Major)),
    ];

    public string Name => $"{Product} {Version.ToString(2)}";

    public bool IsValkey => Product == "Valkey";

    /// <summary>The server's own client, if it is installed beside it. Valkey's client cannot reshard a Redis 7 cluster.</summary>
    public string Cli =>
        Path.Combine(Path.GetDirectoryName(Program)!, IsValkey ? "valkey-cli" : "redis-cli") is var own && File.Exists(own)
            ? own : "redis-cli";

    public bool MigratesAtomically => Version >= (IsValkey ? new Version(9, 0) : new Version(8, 4));

    /// <summary>The flags of a cluster node. Since 8.12, Redis starts a bus without TLS only if told so; ours is on loopback.</summary>
    public string[] ClusterMode => !IsValkey && Version >= new Version(8, 12)
        ? ["--cluster-enabled", "yes", "--cluster-bus-port-protected-mode", "no"]
        : ["--cluster-enabled", "yes"];

    /// <summary>Says which node and peers run, and how to get the missing ones.</summary>
    public static void Announce() => Console.WriteLine(
        $"node: {(Peer.NativeNode is null ? "portable" : "native")} build; peers: "
        + string.Join(", ", Installed.Select(engine => engine.Name))
        + (Installed.Where(engine => engine.MigratesAtomically).DistinctBy(engine => engine.Product).Count() < 2 ? $"; {Install}" : ""));

    /// <summary>Starts a server in a folder that belongs to its port, so that a second start is a restart.</summary>
    /// <param name="core">Null: all cores.</param>
    public Peer Start(int port, string[] options, int? core = 0)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Peer.Folder, $"engine-{port}")).FullName;
        return Peer.Start(Program, ["--bind", "127.0.0.1", "--port", $"{port}", "--dir", folder, "--save", "", .. options], core);
    }

    // Valkey installs a redis-server too, so the file's name does not tell the product.
    private static Engine? Identify(string program) => VersionLine().Match(Peer.Run(program, ["--version"])) is { Success: true } line
        ? new(line.Groups[1].Value, Version.Parse(line.Groups[2].Value), program) : null;

    [GeneratedRegex(@"^(Valkey|Redis) server v=(\d+\.\d+\.\d+)")]
    private static partial Regex VersionLine();
}
