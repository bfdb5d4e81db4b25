using System.ComponentModel.DataAnnotations;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>How a Valkey or Redis Cluster is reached, and what may be changed.</summary>
internal sealed class RedisOptions
{
    public const string Section = "Redis";

    /// <summary>"host:port", "redis://…" or "rediss://…", separated by commas. The other nodes are found through them.</summary>
    public string Seeds { get; set; } = "";

    /// <summary>The ACL user; empty for the default user.</summary>
    public string User { get; set; } = "";

    /// <summary>The password. Set it in the environment; it has no flag, since other users can read a command line.</summary>
    public string Password { get; set; } = "";

    /// <summary>File that holds only the password.</summary>
    public string PasswordFile { get; set; } = "";

    /// <summary>
    /// PEM file with the certificates that sign the servers'. Turns TLS on. Empty: the system's, with a check of the name.
    /// </summary>
    public string Ca { get; set; } = "";

    /// <summary>PEM file with the client certificate. Turns TLS on.</summary>
    public string Certificate { get; set; } = "";

    /// <summary>PEM file with the client certificate's unencrypted key.</summary>
    public string Key { get; set; } = "";

    /// <summary>"announced=reachable" pairs, separated by commas. Both sides are "host:port", or both are hosts.</summary>
    public string Map { get; set; } = "";

    /// <summary>Let approved plans move slots. Without it, nothing on the cluster is changed.</summary>
    public bool AllowMoves { get; set; }

    /// <summary>Move slots from Valkey before 9.0.6 or 9.1.2 with I/O threads, although that can fail.</summary>
    public bool AllowIoThreads { get; set; }

    /// <summary>The percentage of its maxmemory that one plan may make a full cache evict.</summary>
    [Range(0.0, 50)]
    public double AllowEvictionPercent { get; set; }

    /// <summary>Milliseconds between two polls of the load.</summary>
    [Range(250, 30_000)]
    public int PollMs { get; set; } = 5000;

    /// <summary>The capacity of a server's main thread, which uses one core at most. Lower it for servers with a CPU limit.</summary>
    [Range(1, 1000)]
    public int NodeCpuMillicores { get; set; } = 1000;

    /// <summary>The capacity of a server's network, in and out together; 0 is unlimited. The default is 10 Gbit/s.</summary>
    [Range(0, double.PositiveInfinity)]
    public long NetworkBytesPerSecond { get; set; } = 1_250_000_000;

    /// <summary>The limit for each step of a move: waiting for the checks, copying, and confirming.</summary>
    [Range(1, 86_400)]
    public int MoveDeadlineSeconds { get; set; } = 600;

    /// <summary>Follows Scaling:Allow, so that the doctor checks what scaling needs.</summary>
    internal bool AllowsScaling { get; set; }

    /// <summary>Follows Scaling:ResizeCommand.</summary>
    internal bool HasOwner { get; set; }

    /// <summary>Follows Intake:NoKeyNames.</summary>
    internal bool NoKeyNames { get; set; }

    public MovePolicy PolicyFor(string user) =>
        new(AllowMoves, AllowIoThreads, user, TimeSpan.FromSeconds(MoveDeadlineSeconds))
        {
            EvictionShare = AllowEvictionPercent / 100,
            HasOwner = HasOwner,
        };
}
