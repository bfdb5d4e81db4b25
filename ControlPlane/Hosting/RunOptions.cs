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
        Add<string>(command, "--data", "ControlPlane:Data", "Folder of everything that is kept. Default: data; data/demo with --demo, data/game-day with a simulated fleet");
        Add<int>(command, "--port", "ControlPlane:Port", "Port of the console; 0 takes a free one. Default: 5080");
        Add<string>(command, "--bind", "ControlPlane:Bind", "Address to listen at. Default: 127.0.0.1");
        Add<string>(command, "--urls", "ControlPlane:Urls", "Whole addresses to listen at, instead of --bind and --port");
        Add<string>(command, "--tls-certificate", "ControlPlane:TlsCertificate", "PEM file with the console's certificate, and those behind it; the console is served over https then");
        Add<string>(command, "--tls-key", "ControlPlane:TlsKey", "PEM file with the certificate's key, not encrypted");
        Add<string>(command, "--trusted-proxies", "Security:TrustedProxies", "IP addresses and networks of proxies in front of the console, separated by commas: their X-Forwarded-For and X-Forwarded-Proto are believed. Default: none");
        Add<string>(command, "--name", "ControlPlane:Name", "Name of the cluster for people. Default: local");
        Add<string>(command, "--clock", "ControlPlane:Clock", "Model seconds per real second, 60 or 60x. Default: 1, or 144 with --demo");
        Add<bool>(command, "--demo", "ControlPlane:Demo", "Generated load on a generated history of 14 model days");
        Add<string>(command, "--fleet", "Fleet:Kind", "agents: ShardConsole's own nodes; redis: a Valkey or Redis Cluster; simulated: a game day with generated load. Default: agents");
        AddRedis(command);
        Add<bool>(command, "--allow-moves", "Redis:AllowMoves", "Let approved plans move slots. Without it the cluster is only watched, and plans are advice");
        Add<bool>(command, "--allow-io-threads", "Redis:AllowIoThreads", "Move slots from Valkey servers with I/O threads, although such moves can fail");
        Add<int>(command, "--nodes", "Simulated:Nodes", "Nodes of a simulated fleet, 1..1000. Default: 100");
        Add<int>(command, "--segments", "Simulated:Segments", "Segments of a simulated fleet, a power of two from 64 to 16384. Default: 1024");
        Add<int>(command, "--local-nodes", "LocalCluster:Nodes", "Node processes that are started; 0 for a cluster that runs elsewhere. Default: 3");
        Add<int>(command, "--base-port", "LocalCluster:BasePort", "Port before those of the local nodes: 7000 is 7001 for the first; 0 takes free ones. Default: 7000");
        Add<int>(command, "--replication-factor", "LocalCluster:ReplicationFactor", "Replicas of each shard when the local cluster is founded. Default: 3, or the number of nodes");
        Add<int>(command, "--shards-per-node", "LocalCluster:ShardsPerNode", "Shards per node when the local cluster is founded. Default: 4");
        Add<int>(command, "--node-cpu", "LocalCluster:NodeCpuMillicores", "Capacity of each local node or Valkey or Redis server, thousandths of a core. Default: 500, or 1000 with --fleet redis");
        Add<string>(command, "--seed-admin", "Fleet:SeedAdmin", "Admin addresses host:port of nodes that run elsewhere, separated by commas");
        Add<string>(command, "--node-ca", "Fleet:NodeCa", "PEM file with the certificates that sign those of the nodes; their admin ports are called over TLS then (nodes with --tls-ca)");
        Add<string>(command, "--cluster-key-file", "Fleet:ClusterKeyFile", "File with the cluster key. Default: cluster.key in the data folder");
        Add<double>(command, "--forecast-minutes", "Jobs:ForecastMinutes", "Model minutes between two forecasts. Default: 5");
        Add<string>(command, "--time-zone", "Forecasting:TimeZone", "The operator's time zone, an IANA name such as Europe/Berlin: forecasts learn its days and weeks. Default: UTC");
        Add<string>(command, "--forecast-metrics", "Forecasting:Metrics", "Metrics that are learnt by themselves beside CPU, separated by commas: reads, writes, bytesIn, bytesOut. The others follow CPU by their ratio to it. Default: none");
        Add<double>(command, "--threshold", "Scoring:ThresholdMillicores", "Sharding threshold, mcore");
        Add<double>(command, "--quantile", "Scoring:Quantile", "Quantile of predicted load that is planned for, 0.5..0.99. Default: 0.9");
        Add<double>(command, "--horizon-hours", "Scoring:HorizonHours", "How far ahead is planned, 1..48 h. Default: 24");
        Add<double>(command, "--comfort-zone", "Scoring:ComfortZone", "Utilisation inside which a node is at ease, 0.05..1. Default: 0.7");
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

    /// <summary>What was given and would do nothing; null where all counts.</summary>
    /// <param name="given">As <see cref="Given"/> answers.</param>
    public static string? Idle(IReadOnlyDictionary<string, string?> given, bool isSimulated) =>
        !isSimulated && given.Keys.Any(k => k is "Simulated:Nodes" or "Simulated:Segments")
            ? "--nodes and --segments are of a simulated fleet: add --fleet simulated, or say with --local-nodes how many nodes are started here." : null;

    private void AddRedis(Command command)
    {
        Add<string>(command, "--redis", "Redis:Seeds", "Nodes of a Valkey or Redis Cluster, separated by commas: HOST:PORT, redis://HOST:PORT or rediss://HOST:PORT");
        Add<string>(command, "--redis-user", "Redis:User", "ACL user. Default: default");
        Add<string>(command, "--redis-password-file", "Redis:PasswordFile", "File with the password. Default: the variable SHARDCONSOLE_Redis__Password");
        Add<string>(command, "--redis-ca", "Redis:Ca", "PEM file with the CA of the servers' certificates; turns TLS on");
        Add<string>(command, "--redis-certificate", "Redis:Certificate", "PEM file with the client certificate; turns TLS on");
        Add<string>(command, "--redis-key", "Redis:Key", "PEM file with the client certificate's key, not encrypted");
        Add<string>(command, "--redis-map", "Redis:Map", "For NAT: ANNOUNCED=REACHABLE pairs of HOST:PORT or of hosts, separated by commas");
    }

    private void Add<T>(Command command, string name, string key, string description)
    {
        var option = new Option<T>(name) { Description = $"{description} ({key})" };
        command.Options.Add(option);
        flags.Add((option, key, parsed => Convert.ToString(parsed.GetValue(option), CultureInfo.InvariantCulture)));
    }
}
