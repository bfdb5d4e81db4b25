using System.Net;
using System.Net.Sockets;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>Looks whether the local nodes can have their ports before anything is started, so that a taken one is one clear line.</summary>
internal static class LocalPorts
{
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

    /// <summary>Different ports that the system says are free, for connections and for datagrams: gossip needs those, and another program's look free to a listener.</summary>
    public static IReadOnlyList<int> Free(int count)
    {
        var (held, free) = (new List<TcpListener>(), new List<int>());
        while (free.Count < count)
        {
            var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            held.Add(listener);
            var at = (IPEndPoint)listener.LocalEndpoint;
            if (DatagramProblem(at) is null)
            {
                free.Add(at.Port);
            }
        }

        // Only now: none is given twice.
        held.ForEach(l => l.Dispose());
        return free;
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
