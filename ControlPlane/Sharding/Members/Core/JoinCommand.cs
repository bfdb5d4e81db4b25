using System.Globalization;
using System.Net;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Security;

namespace ShardConsole.ControlPlane.Sharding.Members.Core;

/// <summary>The command that starts a new node on its machine, for a shell, without what gives it the cluster key.</summary>
internal static class JoinCommand
{
    /// <summary>What has to be replaced where the new node's own address is not known.</summary>
    public const string Address = "ADDRESS";

    // Beyond those that a local cluster gives its nodes from the usual base port on.
    private const int FirstPort = 7050;

    /// <summary>The command; null while no node answers that could be its seed.</summary>
    /// <param name="program">The node's program on this machine: for a cluster that lives on it alone.</param>
    /// <param name="controlPlane">Address to which the node is to report.</param>
    /// <param name="isSecured">Nodes speak TLS with each other, so the new one needs a certificate.</param>
    public static string? Of(FleetState state, string program, string controlPlane, bool isSecured)
    {
        if (state.Nodes.FirstOrDefault(n => n.IsServing)?.Member.Addresses is not { } seed)
        {
            return null;
        }

        var isHere = seed.Host == "localhost" || (IPAddress.TryParse(seed.Host, out var address) && IPAddress.IsLoopback(address));
        var names = state.Nodes.Select(n => n.Member.Name).ToHashSet();
        var number = Enumerable.Range(1, names.Count + 1).First(i => !names.Contains(Name(i)));
        var place = isHere ? string.Create(
            CultureInfo.InvariantCulture, $"--client-port {FirstPort + number} --peer-port {FirstPort + 100 + number} --gossip-port {FirstPort + 200 + number} --admin-port {FirstPort + 300 + number}") : $"--bind {Address}";
        var tls = isSecured ? " --tls-ca CA.pem --tls-certificate CERTIFICATE.pem --tls-key KEY.pem --control-plane-certificate CA.pem" : "";

        // Such a cluster's other nodes have accepted that too.
        tls += (isSecured || isHere) && !Loopback.IsLeftInClearText(controlPlane) ? "" : " --insecure clear-text";
        var host = seed.Host.Contains(':', StringComparison.Ordinal) ? $"[{seed.Host}]" : seed.Host;
        return $"{(isHere ? Start(program) : "shardconsole node")} --name {Name(number)} --data data/{Name(number)} {place} --seed {host}:{seed.GossipPort}{tls} --control-plane {controlPlane}";
    }

    // By its path, because a checkout has no "shardconsole" command. A self-contained node is an executable.
    private static string Start(string program)
    {
        var isPlain = program.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '.' or '-' or '_');
        var word = isPlain ? program : $"'{program.Replace("'", @"'\''", StringComparison.Ordinal)}'";
        return program.EndsWith(".dll", StringComparison.Ordinal) ? $"dotnet {word}" : word;
    }

    private static string Name(int number) => string.Create(CultureInfo.InvariantCulture, $"node-{number}");
}
