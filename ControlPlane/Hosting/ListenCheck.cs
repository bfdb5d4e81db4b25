using System.Net;
using System.Net.Sockets;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Looks whether the addresses can be listened at before anything is started, so that a taken port is one clear line.</summary>
internal static class ListenCheck
{
    /// <summary>Listens at each address for a moment, where the server would.</summary>
    /// <exception cref="StartupException">One of them is no address, or is taken.</exception>
    public static void Check(string urls)
    {
        foreach (var url in urls.Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var parsed = BindingAddress.Parse(url);
            if (parsed.Port == 0 || parsed.IsUnixPipe)
            {
                continue;
            }

            var isNumber = IPAddress.TryParse(parsed.Host.Trim('[', ']'), out var number);
            foreach (var address in isNumber ? [number!] : ByName(parsed.Host))
            {
                // A name may stand for what this machine lacks, IPv6 say: the server does without it.
                if (Problem(address, parsed.Port) is { } e && (isNumber || e.SocketErrorCode == SocketError.AddressAlreadyInUse))
                {
                    throw new StartupException($"Cannot listen on {url}: {e.Message}. Stop the process that uses the address, or change --port or --bind.");
                }
            }
        }
    }

    // As the server reads them: "localhost" is this machine alone, and every other name, also "*", is all addresses.
    private static IPAddress[] ByName(string host) =>
        host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? [IPAddress.Loopback, IPAddress.IPv6Loopback] : [IPAddress.IPv6Any, IPAddress.Any];

    private static SocketException? Problem(IPAddress address, int port)
    {
        try
        {
            using var listener = new TcpListener(address, port);
            if (address.Equals(IPAddress.IPv6Any))
            {
                listener.Server.DualMode = true;
            }

            listener.Start();
            return null;
        }
        catch (SocketException e)
        {
            return e;
        }
    }
}
