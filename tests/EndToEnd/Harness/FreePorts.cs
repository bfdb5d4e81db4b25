using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// Ports for the nodes of tests. None is given twice within thousands, and all lie below those that the system gives by itself: a node that is started again finds its own still free, whatever another test
/// has begun meanwhile.
/// </summary>
internal static class FreePorts
{
    private const int First = 24_000;
    private const int Last = 32_000;

    // Elsewhere in each run: two may stand side by side on one machine.
    private static int next = RandomNumberGenerator.GetInt32(Last - First);

    public static int[] Take(int count)
    {
        var ports = new List<int>();
        for (var tried = 0; ports.Count < count; tried++)
        {
            // A long run begins again with the ports that it used first.
            var port = First + (Interlocked.Increment(ref next) % (Last - First));
            Assert.True(tried < Last - First, $"There is no free port below {Last} any more.");

            // CI's compatibility checks run beside the last tests, on fixed ports in this block.
            if (port is not (>= 27_600 and < 28_100) && IsFree(new IPEndPoint(IPAddress.Loopback, port)))
            {
                ports.Add(port);
            }
        }

        return [.. ports];
    }

    // For connections and for datagrams: gossip needs those.
    private static bool IsFree(IPEndPoint at)
    {
        try
        {
            using var listener = new TcpListener(at);
            listener.Start();
            using var datagrams = new UdpClient(at);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
