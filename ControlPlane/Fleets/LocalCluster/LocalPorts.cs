using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>Looks whether the local nodes can have their ports before anything is started, so that a taken one is one clear line.</summary>
internal static class LocalPorts
{
    private const int FirstPort = 10_000;
    private const int PortCount = 14_000;

    /// <summary>Listens at each port for a moment.</summary>
    /// <param name="nodes">Nodes that do not run yet.</param>
    /// <param name="bind">The address that they bind.</param>
    /// <param name="advice">What to do, said behind what is wrong.</param>
    /// <exception cref="StartupException">One of them is taken.</exception>
    public static void Check(IEnumerable<LocalNode> nodes, string bind, string advice)
    {
        if (!IPAddress.TryParse(bind == "localhost" ? "127.0.0.1" : bind, out var address))
        {
            return;
        }

        foreach (var node in nodes)
        {
            foreach (var port in new[] { node.ClientPort, node.PeerPort, node.GossipPort, node.AdminPort })
            {
                if (Problem(new IPEndPoint(address, port), port == node.GossipPort) is { } problem)
                {
                    throw new StartupException($"Local node {node.Name} cannot listen on {address}:{port} ({problem}). {advice}");
                }
            }
        }
    }

    /// <summary>
    /// Ports that are free for TCP and UDP. They lie below the ephemeral range, where any outgoing connection could take one while its
    /// node is starting or down.
    /// </summary>
    /// <exception cref="StartupException">Too few are free.</exception>
    public static IReadOnlyList<int> Free(int count)
    {
        var start = RandomNumberGenerator.GetInt32(PortCount);
        var free = Enumerable.Range(start, PortCount).Select(i => FirstPort + (i % PortCount))
            .Where(port => Problem(new IPEndPoint(IPAddress.Loopback, port), alsoUdp: true) is null).Take(count).ToList();
        return free.Count == count ? free
            : throw new StartupException($"Fewer than {count} ports are free from {FirstPort} to {FirstPort + PortCount - 1}. Set --base-port.");
    }

    private static string? Problem(IPEndPoint at, bool alsoUdp)
    {
        try
        {
            using var listener = new TcpListener(at);
            listener.Start();
            return alsoUdp ? DatagramProblem(at) : null;
        }
        catch (SocketException e)
        {
            return e.Message;
        }
    }

    private static string? DatagramProblem(IPEndPoint at)
    {
        try
        {
            using var udp = new Socket(at.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            udp.Bind(at);
            return null;
        }
        catch (SocketException e)
        {
            return e.Message;
        }
    }
}
