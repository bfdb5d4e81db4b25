using System.Collections;

namespace ShardConsole.Shared.Startup;

/// <summary>
/// The variables that begin with SHARDCONSOLE_. Both programs know all that have no section, since one shell often starts both, and
/// local nodes inherit the control plane's.
/// </summary>
public static class OwnVariables
{
    public const string Prefix = "SHARDCONSOLE_";

    /// <summary>The password of Redis clients, which the demo and "replay" send too.</summary>
    public const string ClientPassword = $"{Prefix}PASSWORD";

    /// <summary>The short forms of the node's flags, without the prefix. A test compares them with the flags.</summary>
    public static readonly IReadOnlyList<string> OfNode =
    [
        "NAME", "BIND", "ANNOUNCE", "CLIENT_PORT", "PEER_PORT", "GOSSIP_PORT", "ADMIN_PORT", "ANNOUNCE_CLIENT_PORT", "ANNOUNCE_PEER_PORT",
        "ANNOUNCE_GOSSIP_PORT", "ANNOUNCE_ADMIN_PORT", "DATA", "PID_FILE", "LOG_FORMAT", "CLUSTER_KEY_FILE", "JOIN_TOKEN", "SEED",
        "FOUND", "IF_REMOVED", "ZONE", "CPU_MILLICORES", "MEMORY_BYTES", "DISK_BYTES_PER_SECOND", "NETWORK_BYTES_PER_SECOND",
        "MAX_MEMORY_BYTES", "MAX_MEMORY_POLICY", "SHARDS_PER_NODE", "SEGMENTS", "REPLICATION_FACTOR", "CONTROL_PLANE",
        "CONTROL_PLANE_CERTIFICATE", "TLS_CERTIFICATE", "TLS_KEY", "TLS_CA", "PASSWORD", "INSECURE", "TICK_MS", "ELECTION_TICKS",
        "DRAIN_MS", "COMFORT_PERCENT", "REPLACE_DEAD_SECONDS", "CHECK_SECONDS", "GOSSIP_PROBE_MS", "GOSSIP_PUSH_PULL_MS",
        "SAMPLES_PER_SECOND",
    ];

    /// <summary>Those of the command line, of a provisioning command and of fault injection.</summary>
    private static readonly string[] OfTools = ["URL", "KEY", "CA", "ZONES", "FAILPOINT"];

    /// <summary>The configuration keys that the environment sets, except for the known variables without a section.</summary>
    public static IEnumerable<string> Keys(IDictionary environment) => environment.Keys.Cast<string>()
        .Where(name => name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase))
        .Where(name => !HasNoSection(name) && !ServiceLinks.Contains(name, environment[name] as string ?? ""))
        .Select(name => name[Prefix.Length..].Replace("__", ":", StringComparison.Ordinal))
        .Order(StringComparer.Ordinal);

    /// <summary>The error for a key of <see cref="Keys"/> that nothing reads. It never holds the value, which may be a secret.</summary>
    public static string Refusal(string key, KnownKeys known)
    {
        var hint = known.With([.. OfNode, .. OfTools]).Hint(key, NameOf);
        return $"The variable {NameOf(key)} is not a setting. {hint}Correct it or unset it.";
    }

    private static string NameOf(string key) => Prefix + key.Replace(":", "__", StringComparison.Ordinal);

    // These are read by their exact names, so another case is a mistake, except on Windows.
    private static bool HasNoSection(string name)
    {
        var exact = OperatingSystem.IsWindows() ? name.ToUpperInvariant() : name;
        return OfNode.Concat(OfTools).Any(known => exact == Prefix + known)
            || exact.StartsWith($"{Prefix}TEST_", StringComparison.Ordinal)
            || exact.StartsWith($"{Prefix}SOAK_", StringComparison.Ordinal);
    }
}
