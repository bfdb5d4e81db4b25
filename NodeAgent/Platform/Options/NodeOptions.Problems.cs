using System.Net;
using System.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Options;

/// <summary>What a node cannot be started with.</summary>
internal sealed partial class NodeOptions
{
    private const int MaxFound = 1024;

    /// <summary>All that is wrong with these options, one sentence each that names the flag, the value and the limit; empty when they can be used.</summary>
    public IEnumerable<string> Problems() => [.. NameProblems(), .. AddressProblems(), .. TlsProblems(), .. ClusterProblems(), .. RangeProblems(),
        .. EvictionPolicy.Problems("--max-memory-policy", MaxMemoryPolicy), .. Shared.Security.Insecure.Problems(Insecure)];

    private IEnumerable<string> NameProblems()
    {
        if (ConsoleLog.Problem(LogFormat) is { } logFormat)
        {
            yield return logFormat;
        }

        if (Name.Length is < 1 or > NameLimits.MaxNameBytes || Name.Any(c => !char.IsAsciiLetterOrDigit(c) && c is not ('-' or '_' or '.')))
        {
            yield return $"--name \"{Name}\" is not 1..{NameLimits.MaxNameBytes} letters, digits, '-', '_' or '.'.";
        }

        if (Encoding.UTF8.GetByteCount(Zone) > NameLimits.MaxNameBytes || Zone.Any(char.IsControl))
        {
            yield return $"--zone is longer than {NameLimits.MaxNameBytes} bytes or holds control characters.";
        }

        if (string.IsNullOrWhiteSpace(Data))
        {
            yield return "--data is empty; name the node's data folder.";
        }
    }

    private IEnumerable<string> AddressProblems()
    {
        IPAddress? bind = null;
        if (Bind != "localhost" && !IPAddress.TryParse(Bind, out bind))
        {
            yield return $"--bind {Bind} is not an IP address.";
        }
        else if (Announce.Length == 0 && bind is not null && (bind.Equals(IPAddress.Any) || bind.Equals(IPAddress.IPv6Any)))
        {
            yield return $"--bind {Bind} is not an address that other nodes can connect to. Set one with --announce.";
        }

        if (Announce.Length > NameLimits.MaxHostBytes || Uri.CheckHostName(Announce.Length == 0 ? "x" : Announce) == UriHostNameType.Unknown)
        {
            yield return $"--announce {Announce} is neither a host name nor an IP address.";
        }

        (string Flag, int Port)[] ports =
            [("--client-port", ClientPort), ("--peer-port", PeerPort), ("--gossip-port", GossipPort), ("--admin-port", AdminPort)];
        foreach (var (flag, port) in ports.Where(p => p.Port is < 1 or > 65535))
        {
            yield return $"{flag} {port} is outside 1..65535.";
        }

        foreach (var same in ports.GroupBy(p => p.Port).Where(g => g.Count() > 1))
        {
            yield return $"{string.Join(" and ", same.Select(p => p.Flag))} are both {same.Key}; the ports must differ.";
        }

        (string Flag, int Given, int Port)[] announced =
        [
            ("--announce-client-port", AnnounceClientPort, AnnouncedAddresses.ClientPort), ("--announce-peer-port", AnnouncePeerPort, AnnouncedAddresses.PeerPort),
            ("--announce-gossip-port", AnnounceGossipPort, AnnouncedAddresses.GossipPort), ("--announce-admin-port", AnnounceAdminPort, AnnouncedAddresses.AdminPort),
        ];
        foreach (var (flag, given, port) in announced)
        {
            if (given is < 0 or > 65535)
            {
                yield return $"{flag} {given} is outside 0..65535.";
            }
            else if (given > 0 && announced.Count(other => other.Port == port) > 1)
            {
                yield return $"{flag} {given} is also announced for another port; the ports must differ.";
            }
        }

        foreach (var seed in Seeds.Where(s => !GossipAddress.TryParse(s, out _)))
        {
            yield return $"--seed {seed} is not host:port with a port from 1 to 65535.";
        }

        foreach (var url in ControlPlane.Length > 0 ? ControlPlaneUrls().DefaultIfEmpty(ControlPlane) : [])
        {
            if (!(Uri.TryCreate(url, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https"))
            {
                yield return $"--control-plane {url} is not an address like http://127.0.0.1:5080.";
            }
        }
    }

    private IEnumerable<string> TlsProblems()
    {
        if (TlsCertificate.Length > 0 != TlsKey.Length > 0)
        {
            yield return TlsCertificate.Length > 0 ? $"--tls-certificate {TlsCertificate} needs --tls-key with the file of its key." : $"--tls-key {TlsKey} needs --tls-certificate with the file of its certificate.";
        }

        if (TlsCa.Length > 0 && TlsCertificate.Length == 0)
        {
            yield return $"--tls-ca {TlsCa} needs --tls-certificate and --tls-key, which secure the peer and admin ports.";
        }

        if (ControlPlaneCertificate.Length > 0 && !File.Exists(ControlPlaneCertificate))
        {
            yield return $"--control-plane-certificate {ControlPlaneCertificate} does not exist.";
        }
    }

    private IEnumerable<string> ClusterProblems()
    {
        if (Found is < 0 or > MaxFound)
        {
            yield return $"--found {Found} is outside 0..{MaxFound}.";
        }

        // The first node makes a key, and one that has joined keeps it in its folder.
        if (ClusterKeyFile.Length == 0 && JoinToken.Length == 0 && Seeds.Count > 0 && !ClusterKey.Exists(ClusterKeyPath))
        {
            yield return "--cluster-key-file is missing. All nodes of a cluster need the same key; a new node can fetch it with --join-token.";
        }

        if (JoinToken.Length > 0 && Shared.Security.JoinToken.Read(JoinToken) is null)
        {
            yield return $"--join-token has {Shared.Security.JoinToken.WhyNot(JoinToken)}.";
        }

        if (IfRemoved is not "stay" && (IfRemoved is not "rejoin" || Seeds.Count == 0))
        {
            yield return $"--if-removed {IfRemoved} is not valid. Use \"stay\", or \"rejoin\" together with --seed.";
        }

        if (JoinToken.Length > 0 && (ClusterKeyFile.Length > 0 || Found > 0))
        {
            yield return $"--join-token cannot be combined with {(Found > 0 ? "--found" : "--cluster-key-file")}: a token fetches the key of an existing cluster. Remove one of them.";
        }

        if (JoinToken.Length > 0 && Seeds.Count == 0)
        {
            yield return "--join-token needs --seed with the gossip address of a member to fetch the key from.";
        }

        if (ReplicationFactor is { } factor && (factor < 1 || (FoundWhenEnrolled > 0 && factor > FoundWhenEnrolled)))
        {
            yield return $"--replication-factor {factor} is outside 1..{Math.Max(1, FoundWhenEnrolled)}, the number of nodes at bootstrap.";
        }

        if (!Slot.IsSegmentCount(Segments))
        {
            yield return $"--segments {Segments} is not a power of two from 64 to {Slot.Count}.";
        }
    }

    private IEnumerable<string> RangeProblems()
    {
        (string Flag, long Value, long Least, long Most)[] ranges =
        [
            ("--shards-per-node", ShardsPerNode, 1, 64),
            ("--cpu-millicores", CpuMillicores, 0, 1_000_000),
            ("--memory-bytes", MemoryBytes, 0, long.MaxValue),
            ("--disk-bytes-per-second", DiskBytesPerSecond, 0, long.MaxValue),
            ("--network-bytes-per-second", NetworkBytesPerSecond, 0, long.MaxValue),
            ("--max-memory-bytes", MaxMemoryBytes, 0, long.MaxValue),
            ("--tick-ms", TickMs, 10, 1000),
            ("--election-ticks", ElectionTicks, 5, 100),
            ("--drain-ms", DrainMs, 0, 60_000),
            ("--comfort-percent", ComfortPercent, 0, 100),
            ("--replace-dead-seconds", ReplaceDeadSeconds, 0, 86_400),
            ("--check-seconds", CheckSeconds, 0, 604_800),
            ("--gossip-probe-ms", GossipProbeMs, 100, 10_000),
            ("--gossip-push-pull-ms", GossipPushPullMs, 1000, 600_000),
            ("--samples-per-second", SamplesPerSecond, 0, 10_000),
        ];
        return ranges.Where(r => r.Value < r.Least || r.Value > r.Most).Select(r => r.Most == long.MaxValue
            ? $"{r.Flag} {r.Value} is below {r.Least}."
            : $"{r.Flag} {r.Value} is outside {r.Least}..{r.Most}.");
    }
}
