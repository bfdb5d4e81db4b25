using System.Globalization;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>One option of the node: its flag, its variable in the environment and its key in appsettings come from one name.</summary>
/// <param name="Flag">"--client-port".</param>
/// <param name="Setting">Key in the section "Node": "ClientPort".</param>
/// <param name="Description">One line for --help.</param>
/// <param name="Many">May be given several times; separated by commas in the environment.</param>
/// <param name="TrySet">Takes the text over; answers what the text should have been, or null when it was right.</param>
internal sealed record NodeFlag(string Flag, string Setting, string Description, bool Many, Func<NodeOptions, string, string?> TrySet)
{
    /// <summary>All options of a node, in the order of --help.</summary>
    public static readonly IReadOnlyList<NodeFlag> All =
    [
        Text("--name", "Name", "Short name of the node, unique in the cluster", (o, v) => o.Name = v),
        Text("--bind", "Bind", "IP address to listen on", (o, v) => o.Bind = v),
        Text("--announce", "Announce", "Host or IP address advertised to other nodes and to clients. Default: the bound address", (o, v) => o.Announce = v),
        Whole("--client-port", "ClientPort", "Port of the Redis protocol", (o, v) => o.ClientPort = v),
        Whole("--peer-port", "PeerPort", "Port for traffic between nodes", (o, v) => o.PeerPort = v),
        Whole("--gossip-port", "GossipPort", "UDP and TCP port for gossip", (o, v) => o.GossipPort = v),
        Whole("--admin-port", "AdminPort", "HTTP port: health, metrics, admin", (o, v) => o.AdminPort = v),
        Whole("--announce-client-port", "AnnounceClientPort", "Advertised client port, for port mappings; 0 is the bound port", (o, v) => o.AnnounceClientPort = v),
        Whole("--announce-peer-port", "AnnouncePeerPort", "Advertised peer port, for port mappings; 0 is the bound port", (o, v) => o.AnnouncePeerPort = v),
        Whole("--announce-gossip-port", "AnnounceGossipPort", "Advertised gossip port, for port mappings; 0 is the bound port", (o, v) => o.AnnounceGossipPort = v),
        Whole("--announce-admin-port", "AnnounceAdminPort", "Advertised admin port, for port mappings; 0 is the bound port", (o, v) => o.AnnounceAdminPort = v),
        Text("--data", "Data", "Data folder", (o, v) => o.Data = v),
        Text("--pid-file", "PidFile", "File that holds the process id while the node runs", (o, v) => o.PidFile = v),
        Text("--log-format", "LogFormat", "Format of the log: text or json", (o, v) => o.LogFormat = v),
        Text("--cluster-key-file", "ClusterKeyFile", "File with the cluster key. Default: cluster.key in the data folder", (o, v) => o.ClusterKeyFile = v),
        Text("--join-token", "JoinToken", "Token with which a new node fetches the cluster key from a seed. Prefer the variable: other users can read a command line", (o, v) => o.JoinToken = v),
        new("--seed", "Seeds", "Gossip address (host:port) of another node; may be repeated", true, (o, v) => AddSeed(o, v)),
        Whole("--found", "Found", "Bootstrap a cluster once this many nodes are up, or join it if it exists. With 0, a node without seeds bootstraps alone", (o, v) => o.Found = v),
        Text("--if-removed", "IfRemoved", "On the data folder of a member that has left: stay out, or rejoin (exit, then start as a new member and keep the folder as FOLDER.removed)", (o, v) => o.IfRemoved = v),
        Text("--zone", "Zone", "Failure zone label", (o, v) => o.Zone = v),
        Whole("--cpu-millicores", "CpuMillicores", "CPU capacity; 0 uses the cgroup's limit, or the whole machine", (o, v) => o.CpuMillicores = v),
        Long("--memory-bytes", "MemoryBytes", "Memory capacity; 0 uses the cgroup's limit, or the whole machine", (o, v) => o.MemoryBytes = v),
        Long("--disk-bytes-per-second", "DiskBytesPerSecond", "Disk I/O capacity; 0 measures it", (o, v) => o.DiskBytesPerSecond = v),
        Long("--network-bytes-per-second", "NetworkBytesPerSecond", "Network capacity; 0 leaves the network out of planning", (o, v) => o.NetworkBytesPerSecond = v),
        Long("--max-memory-bytes", "MaxMemoryBytes", "Memory for keys and values above which writes get OOM; 0 is no limit", (o, v) => o.MaxMemoryBytes = v),
        Text("--max-memory-policy", "MaxMemoryPolicy", "Keys to evict at that limit: allkeys-lru, -lfu, -random; volatile-lru, -lfu, -random, -ttl", (o, v) => o.MaxMemoryPolicy = v),
        Whole("--shards-per-node", "ShardsPerNode", "Shards per node at bootstrap, 1..64", (o, v) => o.ShardsPerNode = v),
        Whole("--segments", "Segments", "Number of segments at bootstrap, a power of two from 64 to 16384", (o, v) => o.Segments = v),
        Whole("--replication-factor", "ReplicationFactor", "Replicas per shard at bootstrap. Default: 3, or the number of nodes if that is less", (o, v) => o.ReplicationFactor = v),
        Text("--control-plane", "ControlPlane", "URL of the control plane, which receives the load reports; repeat it for each instance",
            (o, v) => o.ControlPlane = o.ControlPlane.Length > 0 ? $"{o.ControlPlane},{v}" : v) with { Many = true },
        Text("--control-plane-certificate", "ControlPlaneCertificate", "PEM file with an additional certificate to trust for the control plane", (o, v) => o.ControlPlaneCertificate = v),
        Text("--tls-certificate", "TlsCertificate", "PEM file with the node's certificate chain; turns on TLS on the client port", (o, v) => o.TlsCertificate = v),
        Text("--tls-key", "TlsKey", "PEM file with the certificate's key, not encrypted", (o, v) => o.TlsKey = v),
        Text("--tls-ca", "TlsCa", "PEM file with the CA of all node certificates; turns on TLS on the peer and admin ports", (o, v) => o.TlsCa = v),
        Text("--password", "Password", "Password for AUTH. Prefer the variable: other users can read a command line", (o, v) => o.Password = v),
        Text("--insecure", "Insecure", "Risks to accept beyond loopback, separated by commas: clear-text, no-password",
            (o, v) => o.Insecure = o.Insecure.Length > 0 ? $"{o.Insecure},{v}" : v) with { Many = true },
        Whole("--tick-ms", "TickMs", "Length of a Raft tick, 10..1000", (o, v) => o.TickMs = v),
        Whole("--election-ticks", "ElectionTicks", "Minimum election timeout, 5..100", (o, v) => o.ElectionTicks = v),
        Whole("--drain-ms", "DrainMs", "Time that a stopping node gets to transfer leadership and send replies, 0..60000", (o, v) => o.DrainMs = v),
        Whole("--comfort-percent", "ComfortPercent", "Utilisation above which a node refuses migrations and ends rollback windows early; 0 disables that. Unless it is set, the control plane's limits replace it", (o, v) => o.ComfortPercent = v),
        Whole("--replace-dead-seconds", "ReplaceDeadSeconds", "How long a node is down before its replicas are re-created elsewhere; 0 is never", (o, v) => o.ReplaceDeadSeconds = v),
        Whole("--check-seconds", "CheckSeconds", "Interval between consistency checks of a shard; 0 is only on demand", (o, v) => o.CheckSeconds = v),
        Whole("--gossip-probe-ms", "GossipProbeMs", "Interval between gossip probes, 100..10000", (o, v) => o.GossipProbeMs = v),
        Whole("--gossip-push-pull-ms", "GossipPushPullMs", "Interval between full gossip state exchanges, 1000..600000", (o, v) => o.GossipPushPullMs = v),
        Whole("--samples-per-second", "SamplesPerSecond", "Requests sampled per second for hot keys and access patterns, 0..10000", (o, v) => o.SamplesPerSecond = v),
    ];

    /// <summary>"SHARDCONSOLE_CLIENT_PORT".</summary>
    public string Variable => OwnVariables.Prefix + Flag[2..].Replace('-', '_').ToUpperInvariant();

    /// <summary>The value that applies when the option is not set; empty if there is none.</summary>
    public string Default => typeof(NodeOptions).GetProperty(Setting)?.GetValue(new NodeOptions()) is IConvertible value
        ? value.ToString(CultureInfo.InvariantCulture) : "";

    /// <summary>The option's text in --help.</summary>
    public string Help => Default.Length > 0 ? $"{Description}. Default: {Default} ({Variable})" : $"{Description} ({Variable})";

    private static NodeFlag Text(string flag, string setting, string description, Action<NodeOptions, string> set) =>
        new(flag, setting, description, false, (options, value) =>
        {
            set(options, value);
            return null;
        });

    private static NodeFlag Whole(string flag, string setting, string description, Action<NodeOptions, int> set) =>
        new(flag, setting, description, false, (options, value) =>
        {
            if (!int.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            {
                return "a whole number";
            }

            set(options, number);
            return null;
        });

    private static NodeFlag Long(string flag, string setting, string description, Action<NodeOptions, long> set) =>
        new(flag, setting, description, false, (options, value) =>
        {
            if (!long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            {
                return "a whole number";
            }

            set(options, number);
            return null;
        });

    private static string? AddSeed(NodeOptions options, string value)
    {
        options.Seeds.Add(value);
        return null;
    }
}
