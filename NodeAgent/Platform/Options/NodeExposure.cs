using System.Net;
using ShardConsole.Shared.Security;

namespace ShardConsole.NodeAgent.Platform.Options;

/// <summary>Finds the options that would expose data or the cluster key to the network, unless --insecure accepts that.</summary>
internal static class NodeExposure
{
    /// <summary>One sentence for each, with its remedy. A malformed address is left to <see cref="NodeOptions.Problems"/>.</summary>
    public static IEnumerable<string> Problems(NodeOptions options)
    {
        var accepted = Insecure.Parse(options.Insecure);
        var isReachable = IPAddress.TryParse(options.Bind, out var bind) && !IPAddress.IsLoopback(bind);
        if (isReachable && options.Password.Length == 0 && !accepted.NoPassword)
        {
            yield return $"--bind {options.Bind} without a password lets anyone who reaches port {options.ClientPort} read and delete "
                + "all data. Set SHARDCONSOLE_PASSWORD to the same value on every node, or accept that with --insecure no-password.";
        }

        if (accepted.ClearText)
        {
            yield break;
        }

        // --tls-ca needs a certificate, so it stands for TLS on all three ports.
        if (isReachable && options.TlsCa.Length == 0)
        {
            yield return $"--bind {options.Bind} without --tls-ca sends data and the cluster key in clear text. "
                + "Set --tls-certificate, --tls-key and --tls-ca on every node, or accept that with --insecure clear-text.";
        }

        foreach (var url in options.ControlPlaneUrls().Where(Loopback.IsLeftInClearText))
        {
            yield return $"--control-plane {url} sends the cluster key in clear text. "
                + "Give the control plane a certificate and use https://, or accept that with --insecure clear-text.";
        }
    }

    /// <summary>A member whose folder was wiped would serve an empty cluster of its own, at an address that clients know.</summary>
    /// <param name="isMember">Its data folder belongs to a cluster.</param>
    public static IEnumerable<string> BootstrapProblems(NodeOptions options, bool isMember)
    {
        if (!isMember && options is { Found: 0, Seeds.Count: 0 } && !Loopback.Contains(options.Bind))
        {
            yield return $"--data {options.Data} belongs to no cluster, and the node listens on {options.Bind}. "
                + "Join a cluster with --seed HOST:PORT, or bootstrap a new one with --found 1.";
        }
    }
}
