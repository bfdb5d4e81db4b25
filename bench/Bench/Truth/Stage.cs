using System.Net.Sockets;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>The clients of a situation. Unless they are told otherwise, they talk to the first primary.</summary>
internal sealed class Stage(TruthCluster cluster) : IDisposable
{
    public static readonly string Value = new('v', 100);

    private readonly List<(TcpClient Client, Task Running)> senders = [];
    private volatile bool isDisposed;

    /// <summary>Fills all primaries with untagged keys, and reads them evenly.</summary>
    public void StartCache()
    {
        for (var primary = 0; primary < 3; primary++)
        {
            List<string> keys = [.. cluster.Keys("user:", primary).Take(30_000)];
            Run(keys.Select(key => new[] { "SET", key, Value }), primary, pipeline: 500);
            Send(500, random => ["GET", keys[random.Next(keys.Count)]], primary);
        }
    }

    public static int SlotOf(string key) => Slot.Of(Encoding.ASCII.GetBytes(key));

    public void Run(IEnumerable<string[]> commands, int primary = 0, int pipeline = 1)
    {
        using var pipe = new RespPipe(cluster.Ports[primary]);
        pipe.Send(commands, pipeline);
    }

    /// <summary>Sends requests at a constant rate from now on, and follows no redirect.</summary>
    /// <param name="depth">Requests per round trip.</param>
    public void Send(double perSecond, Func<Random, string[]> request, int primary = 0, int depth = 1, bool readsReplies = true)
    {
        var (client, random) = (new TcpClient("127.0.0.1", cluster.Ports[primary]) { NoDelay = true }, new Random(senders.Count));
        void Loop()
        {
            using var reader = new StreamReader(client.GetStream(), Encoding.Latin1);
            var (began, due, scratch) = (TimeProvider.System.GetTimestamp(), 0.0, new char[4096]);
            while (!isDisposed)
            {
                var now = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
                due = Math.Max(due + (depth / perSecond), now - 0.5);
                Native.Poll([], Math.Max(0, due - now));
                var requests = string.Concat(Enumerable.Repeat(TenantLoad.Encode(request(random)), depth));
                client.GetStream().Write(Encoding.ASCII.GetBytes(requests));
                for (var reply = 0; readsReplies && reply < depth; reply++)
                {
                    TenantLoad.Skip(reader, scratch);
                }
            }
        }

        senders.Add((client, Task.Factory.StartNew(Loop, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default)));
    }

    /// <exception cref="IOException">A server answered with an error, or not at all.</exception>
    public Task CheckAsync() => Task.WhenAll(senders.Select(sender => sender.Running).Where(running => running.IsFaulted));

    public void Dispose()
    {
        isDisposed = true;
        var all = Task.WhenAll(senders.Select(sender => sender.Running));
        all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        senders.ForEach(sender => sender.Client.Dispose());
    }
}
