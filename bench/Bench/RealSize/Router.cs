using System.Net.Sockets;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench.RealSize;

/// <summary>A blocking cluster client that follows MOVED and retries nothing else. One thread.</summary>
internal sealed class Router(Server seed) : IDisposable
{
    private const int MostRedirects = 16;

    private readonly Dictionary<int, RespPipe> pipes = [];
    private int[] owners = seed.Owners();

    public static int SlotOf(string key) => Slot.Of(Encoding.ASCII.GetBytes(key));

    public int PortOf(string key) => owners[SlotOf(key)];

    /// <summary>Runs a request on the key's primary. Returns its error, or null.</summary>
    public string? Run(string key, Action<RespPipe> request)
    {
        for (var redirects = 0; redirects < MostRedirects; redirects++)
        {
            var port = PortOf(key);
            try
            {
                request(pipes.GetValueOrDefault(port) ?? (pipes[port] = new RespPipe(port)));
                return null;
            }
            catch (Exception e) when (e is InvalidOperationException or IOException or SocketException)
            {
                // The rest of a pipeline's replies may still be unread.
                pipes.Remove(port, out var pipe);
                pipe?.Dispose();
                if (!e.Message.Contains("-MOVED ", StringComparison.Ordinal))
                {
                    owners = seed.Owners();
                    return e.Message;
                }

                owners[SlotOf(key)] = int.Parse(e.Message.Split(':')[^1].TrimEnd('"', '.'), null);
            }
        }

        return $"{key} was redirected {MostRedirects} times.";
    }

    public void Dispose()
    {
        foreach (var pipe in pipes.Values)
        {
            pipe.Dispose();
        }
    }
}
