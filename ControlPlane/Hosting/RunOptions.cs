using System.CommandLine;
using System.Globalization;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>The flags of the default command. Each overrides one value of the configuration, so that flags, environment and appsettings say the same.</summary>
internal sealed class RunOptions
{
    private readonly List<(Option Option, string Key, Func<ParseResult, string?> Value)> flags = [];

    /// <summary>Adds all flags to a command.</summary>
    public RunOptions(Command command)
    {
        Add<string>(command, "--data", "ControlPlane:Data", "Data folder. Default: data, or a subfolder of it with --demo, --fleet redis or --fleet simulated");
        AddDatabase(command);
        Add<int>(command, "--port", "ControlPlane:Port", "Port of the console; 0 picks a free one. Default: 5080");
        Add<string>(command, "--bind", "ControlPlane:Bind", "Address to listen on. Default: 127.0.0.1");
        Add<string>(command, "--urls", "ControlPlane:Urls", "URLs to listen on, instead of --bind and --port");
        Add<string>(command, "--announce", "ControlPlane:Announce", "HOST or HOST:PORT at which other instances on the same --database reach this one. Default: the bound address, or the host name");
        Add<string>(command, "--tls-certificate", "ControlPlane:TlsCertificate", "PEM file with the console's certificate chain; turns on HTTPS");
        Add<string>(command, "--tls-key", "ControlPlane:TlsKey", "PEM file with the certificate's key, not encrypted");
        Add<string>(
            command, "--insecure", "Security:Insecure",
            "Risks to accept beyond loopback, separated by commas: clear-text, and no-password for local nodes. Default: none");
        Add<string>(command, "--trusted-proxies", "Security:TrustedProxies", "Comma-separated addresses and networks of reverse proxies whose X-Forwarded-* headers are trusted. Default: none");
        Add<bool>(command, "--no-key-names", "Intake:NoKeyNames", "Never read key names from the cluster");
        Add<bool>(command, "--protect-metrics", "Api:ProtectMetrics", "Require an API key for /metrics");
        Add<string>(command, "--path-base", "ControlPlane:PathBase", "Path under which a reverse proxy serves the console, such as /console. Default: none");
        Add<string>(command, "--admin-name", "Security:AdminName", "Name of the first administrator. Default: admin");
        Add<string>(command, "--admin-password-file", "Security:AdminPasswordFile", "File with the first administrator's password. Used only while there is no user");
        Add<string>(command, "--admin-key-file", "Security:AdminKeyFile", "File with the first API key. Used only while there is no user");
        Add<string>(command, "--oidc-issuer", "Oidc:Issuer", "Issuer URL of an OpenID Connect provider; turns on single sign-on");
        Add<string>(command, "--oidc-client-id", "Oidc:ClientId", "The console's client ID at the provider");
        Add<string>(command, "--oidc-client-secret-file", "Oidc:ClientSecretFile", "File with the client secret. Default: the variable SHARDCONSOLE_Oidc__ClientSecret");
        Add<string>(command, "--oidc-ca", "Oidc:Ca", "PEM file with the CA of the provider's certificate. Default: the system's CAs");
        Add<string>(command, "--oidc-scopes", "Oidc:Scopes", "Comma-separated scopes to request besides openid. Default: profile,email");
        Add<string>(command, "--oidc-groups-claim", "Oidc:GroupsClaim", "The claim that lists a user's groups. Default: groups");
        Add<string>(command, "--oidc-viewer-groups", "Oidc:ViewerGroups", "Comma-separated groups whose members are viewers");
        Add<string>(command, "--oidc-operator-groups", "Oidc:OperatorGroups", "Comma-separated groups whose members are operators");
        Add<string>(command, "--oidc-administrator-groups", "Oidc:AdministratorGroups", "Comma-separated groups whose members are administrators");
        Add<bool>(command, "--local-accounts", "Security:LocalAccounts", "false turns off local users and their API keys; needs single sign-on. Default: true");
        Add<string>(command, "--log-format", "ControlPlane:LogFormat", "text or json. Default: text");
        Add<string>(command, "--name", "ControlPlane:Name", "Display name of the cluster. Default: local");
        Add<string>(command, "--peers", "ControlPlane:Peers", "YAML file with the control planes of other clusters, for the Clusters page");
        Add<string>(command, "--config", "ControlPlane:Config", "YAML file to apply at the start and when it changes, as by \"apply\"");
        Add<bool>(command, "--config-prune", "ControlPlane:ConfigPrune", "Also remove items, and reset settings, that the file does not name");
        Add<string>(command, "--clock", "ControlPlane:Clock", "Model seconds per real second, 60 or 60x. Default: 1, or 144 with --demo");
        Add<bool>(command, "--demo", "ControlPlane:Demo", "Generate load and eight days of history");
        Add<string>(command, "--fleet", "Fleet:Kind", "agents: ShardConsole's own nodes; redis: a Valkey or Redis Cluster; simulated: simulated nodes with generated load. Default: agents");
        AddRedis(command);
        Add<bool>(command, "--allow-moves", "Redis:AllowMoves", "Let approved plans move slots. Without it the cluster is only watched, and plans are advice");
        Add<bool>(command, "--allow-io-threads", "Redis:AllowIoThreads", "Move slots from Valkey before 9.0.6 or 9.1.2 with I/O threads, although that can fail");
        Add<string>(command, "--provision-command", "Scaling:Command", "Program that starts and stops servers: PATH start REQUEST COUNT, and PATH stop HOST:PORT...");
        Add<string>(command, "--provision-statefulset", "Scaling:StatefulSet", "Kubernetes StatefulSet to scale instead, as NAMESPACE/NAME");
        Add<string>(command, "--handed-over", "Scaling:HandedOver", "Existing servers that a scale-in may remove, separated by commas: HOST:PORT, or pod names");
        Add<int>(command, "--min-primaries", "Scaling:MinPrimaries", "Fewest primaries. Default: 3");
        Add<int>(command, "--max-primaries", "Scaling:MaxPrimaries", "Most primaries that a scale-out may reach. Default: 32");
        Add<bool>(command, "--scale-in", "Scaling:ScaleIn", "Also propose plans that remove servers");
        Add<int>(command, "--nodes", "Simulated:Nodes", "Nodes of a simulated cluster, 1..1000. Default: 100");
        Add<int>(command, "--segments", "Simulated:Segments", "Segments of a simulated cluster, a power of two from 64 to 16384. Default: 1024");
        Add<int>(command, "--local-nodes", "LocalCluster:Nodes", "Nodes to start on this machine; 0 for a remote cluster. Default: 3");
        Add<int>(command, "--base-port", "LocalCluster:BasePort", "Local node i serves clients on this port plus i; 0 picks free ports. Default: 7000, and 0 in the Valkey demo");
        Add<int>(command, "--replication-factor", "LocalCluster:ReplicationFactor", "Replicas per shard when the local cluster is bootstrapped. Default: 3, or the number of nodes if that is less");
        Add<int>(command, "--shards-per-node", "LocalCluster:ShardsPerNode", "Shards per node when the local cluster is bootstrapped. Default: 4");
        Add<int>(command, "--node-cpu", "LocalCluster:NodeCpuMillicores", "CPU capacity of each local node or Valkey or Redis server, in millicores. Default: 500 or an equal share of the machine if that is less; 1000 with --fleet redis");
        Add<long>(command, "--node-memory", "LocalCluster:NodeMemoryBytes", "Memory capacity of each local node, in bytes; 0 is an equal share of the machine. Default: 0");
        Add<long>(command, "--max-memory-bytes", "LocalCluster:NodeMaxMemoryBytes", "Each local node's memory limit for keys and values; 0 is no limit. Default: 0");
        Add<string>(command, "--max-memory-policy", "LocalCluster:NodeMaxMemoryPolicy", "Keys that local nodes evict at that limit, such as allkeys-lru. Default: noeviction");
        Add<long>(command, "--node-disk", "LocalCluster:NodeDiskBytesPerSecond", "Disk I/O capacity of each local node, in bytes per second; 0 measures it. Default: 0");
        Add<long>(command, "--node-network", "LocalCluster:NodeNetworkBytesPerSecond", "Network capacity of each local node, in bytes per second; 0 is unlimited. Default: 0");
        Add<string>(command, "--seed-admin", "Fleet:SeedAdmin", "Comma-separated admin addresses (host:port) of remote nodes");
        Add<string>(command, "--node-ca", "Fleet:NodeCa", "PEM file with the CA of the nodes' certificates; turns on TLS to their admin ports");
        Add<string>(command, "--cluster-key-file", "Fleet:ClusterKeyFile", "File with the cluster key. Default: cluster.key in the data folder");
        Add<double>(command, "--forecast-minutes", "Jobs:ForecastMinutes", "Model minutes between two forecasts. Default: 5");
        Add<string>(command, "--time-zone", "Forecasting:TimeZone", "IANA time zone of the daily and weekly patterns, such as Europe/Berlin. Default: UTC");
        Add<string>(command, "--forecast-metrics", "Forecasting:Metrics", "Metrics to forecast independently of CPU, comma-separated: reads, writes, bytesIn, bytesOut. Default: none");
        Add<double>(command, "--threshold", "Scoring:ThresholdMillicores", "Sharding threshold, in millicores. If not set, it is 84 % of a node's CPU capacity divided by its shards. Default: 250 until the nodes are known");
        Add<double>(command, "--quantile", "Scoring:Quantile", "Quantile of the forecast that is planned for, 0.5..0.99. Default: 0.9");
        Add<double>(command, "--horizon-hours", "Scoring:HorizonHours", "Planning horizon, 1..48. Default: 24");
        Add<double>(command, "--comfort-zone", "Scoring:ComfortZone", "Share of its capacity that a node should stay below, 0.05..1. Default: 0.7");
    }

    private RunOptions()
    {
    }

    /// <summary>Adds only the flags that say how a Valkey or Redis Cluster is reached.</summary>
    public static RunOptions ForRedis(Command command)
    {
        var options = new RunOptions();
        options.AddRedis(command);
        return options;
    }

    /// <summary>The values that were given, by configuration key.</summary>
    public Dictionary<string, string?> Given(ParseResult parsed) =>
        flags.Where(f => parsed.GetResult(f.Option) is { Implicit: false }).ToDictionary(f => f.Key, f => f.Key == "ControlPlane:Clock" ? f.Value(parsed)?.TrimEnd('x') : f.Value(parsed));

    /// <summary>The flag that sets a configuration key; null if there is none.</summary>
    public string? FlagOf(string key) => flags.Find(flag => flag.Key == key).Option?.Name;

    /// <summary>What was given and would do nothing; null where all counts.</summary>
    /// <param name="given">As <see cref="Given"/> answers.</param>
    public static string? Idle(IReadOnlyDictionary<string, string?> given, bool isSimulated) =>
        !isSimulated && given.Keys.Any(k => k is "Simulated:Nodes" or "Simulated:Segments")
            ? "--nodes and --segments need --fleet simulated. To set the number of real nodes on this machine, use --local-nodes." : null;

    private void AddDatabase(Command command)
    {
        Add<string>(command, "--database", "Database:Url", "PostgreSQL database for the control plane's state: postgresql://USER@HOST:PORT/NAME. Default: SQLite in the data folder");
        Add<string>(command, "--database-password-file", "Database:PasswordFile", "File with the database's password. Default: the variable SHARDCONSOLE_Database__Password");
    }

    private void AddRedis(Command command)
    {
        Add<string>(command, "--redis", "Redis:Seeds", "Nodes of a Valkey or Redis Cluster, separated by commas: HOST:PORT, redis://HOST:PORT or rediss://HOST:PORT");
        Add<string>(command, "--redis-user", "Redis:User", "ACL user. Default: default");
        Add<string>(command, "--redis-password-file", "Redis:PasswordFile", "File with the password. Default: the variable SHARDCONSOLE_Redis__Password");
        Add<string>(command, "--redis-ca", "Redis:Ca", "PEM file with the CA of the servers' certificates; turns TLS on");
        Add<string>(command, "--redis-certificate", "Redis:Certificate", "PEM file with the client certificate; turns TLS on");
        Add<string>(command, "--redis-key", "Redis:Key", "PEM file with the client certificate's key, not encrypted");
        Add<string>(command, "--redis-map", "Redis:Map", "For NAT: ANNOUNCED=REACHABLE pairs of HOST:PORT or of hosts, separated by commas");
        Add<double>(
            command, "--allow-eviction", "Redis:AllowEvictionPercent",
            "Let one plan make a full cache evict up to this percentage of its maxmemory, 0..50. Default: 0");
        Add<bool>(command, "--allow-scaling", "Scaling:Allow", "Let approved plans resize the cluster, through --resize-command or a provisioner. A provisioner includes --allow-moves");
        Add<string>(command, "--resize-command", "Scaling:ResizeCommand", "Program that has the cluster's owner resize it and move the slots: PATH resize COUNT");
    }

    private void Add<T>(Command command, string name, string key, string description)
    {
        var option = new Option<T>(name) { Description = $"{description} ({key})" };
        command.Options.Add(option);
        flags.Add((option, key, parsed => Convert.ToString(parsed.GetValue(option), CultureInfo.InvariantCulture)));
    }
}
