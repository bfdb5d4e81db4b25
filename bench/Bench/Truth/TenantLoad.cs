using System.Globalization;
using System.Net.Sockets;
using System.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>Sends one tenant's requests from a thread of its own, and follows redirects.</summary>
internal sealed class TenantLoad : IDisposable
{
    /// <summary>Requests that a slow server has delayed by more than this are dropped.</summary>
    private const double MostLagSeconds = 0.5;

    private readonly TruthCluster cluster;
    private readonly byte[] requests;
    private readonly Task running;
    private volatile bool isOn, isDisposed;

    public TenantLoad(Tenant tenant, int number, TruthCluster cluster)
    {
        // Each tenant has a segment of its own.
        var segment = Enumerable.Range(0, 1024).Where(own => cluster.PrimaryOf(16 * own) == tenant.Primary).ElementAt(10 + number);
        var tag = Enumerable.Range(0, int.MaxValue).Select(n => $"{{t{n}}}").First(text => KeyName.SlotOfTag(text) / 16 == segment);
        (Tenant, this.cluster, Slot) = (tenant, cluster, tenant.Command.Contains(Tenant.Key) ? KeyName.SlotOfTag(tag) : null);
        using var pipe = new RespPipe(cluster.Ports[tenant.Primary]);
        pipe.Send(Enumerable.Range(0, 100).Select(part => new[] { "EVAL", $"{tenant.Create} return 1", "1", $"{tag}:data", $"{part}" }), 1);
        var request = Encode([.. tenant.Command.Select(word => word == Tenant.Key ? $"{tag}:data" : word)]);
        requests = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(request, tenant.Depth)));
        running = Task.Factory.StartNew(
            () => Run(new Random(number)), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    public Tenant Tenant { get; }

    /// <summary>Null if its requests have no key.</summary>
    public int? Slot { get; }

    public bool IsOn { get => isOn; set => isOn = value; }

    /// <exception cref="IOException">A server answered with an error, or not at all.</exception>
    public void Dispose()
    {
        isDisposed = true;
        running.GetAwaiter().GetResult();
    }

    public static string Encode(string[] words) => $"*{words.Length}\r\n{string.Concat(words.Select(w => $"${w.Length}\r\n{w}\r\n"))}";

    /// <summary>Skips one reply, and returns the port of a redirect.</summary>
    public static int? Skip(StreamReader reader, char[] scratch)
    {
        var line = reader.ReadLine() ?? throw new EndOfStreamException();
        var count = line[0] is '$' or '*' ? int.Parse(line.AsSpan(1), CultureInfo.InvariantCulture) : -1;
        for (var left = line[0] == '$' && count >= 0 ? count + 2 : count; left > 0; left--)
        {
            left -= line[0] == '$' ? reader.ReadBlock(scratch, 0, Math.Min(left, scratch.Length)) - 1 : Skip(reader, scratch) ?? 0;
        }

        return line[0] != '-' ? null
            : line.StartsWith("-MOVED", StringComparison.Ordinal) ? int.Parse(line.Split(':')[^1], CultureInfo.InvariantCulture)
            : throw new IOException($"A request was answered with {line}");
    }

    private void Run(Random random)
    {
        var (began, due, scratch) = (TimeProvider.System.GetTimestamp(), 0.0, new char[32 << 10]);
        for (int? primary = cluster.Ports[Tenant.Primary]; !isDisposed;)
        {
            using var client = new TcpClient("127.0.0.1", Tenant.ReadsReplica ? cluster.ReplicaOf(primary!.Value) : primary!.Value);
            using var reader = new StreamReader(client.GetStream(), Encoding.Latin1, bufferSize: scratch.Length);
            (client.NoDelay, client.ReceiveTimeout) = (true, 60_000);
            client.GetStream().Write(Encoding.ASCII.GetBytes(Encode([Tenant.ReadsReplica ? "READONLY" : "PING"])));
            for (primary = Skip(reader, scratch); primary is null && !isDisposed;)
            {
                // A rate of a few requests is a timer's, and would be too noisy to measure otherwise.
                var gap = (Tenant.PerSecond < 10 ? 1 : -Math.Log(1 - random.NextDouble())) * Tenant.Depth / Tenant.PerSecond;
                var now = TimeProvider.System.GetElapsedTime(began).TotalSeconds;
                due = isOn ? Math.Max(due + gap, now - MostLagSeconds) : now + 0.05;
                Native.Poll([], Math.Max(0, due - now));
                var count = isOn ? Tenant.Depth : 0;
                client.GetStream().Write(requests, 0, count > 0 ? requests.Length : 0);
                for (var i = 0; i < count; i++)
                {
                    primary = Skip(reader, scratch) ?? primary;
                }
            }
        }
    }
}
