using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.NodeAgent.Redis.Commands.Functions;
using ShardConsole.NodeAgent.Replication.Groups;
using ShardConsole.NodeAgent.State.Machines.Meta;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.NodeAgent.Coordination.Replicas;
using ShardConsole.Unit.NodeAgent.Redis.Clients;
using ShardConsole.Unit.NodeAgent.Redis.Routing;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Redis.Commands.Scripts;

/// <summary>Three members whose meta group is led by node 1. Each serves all slots. Frames arrive at once, and delays skip time.</summary>
internal sealed class LibraryCluster(int level = MetaCommand.NewestLevel) : IAsyncDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("functions-");
    private readonly ConcurrentDictionary<NodeId, Node> nodes = [];
    private readonly List<TestClient> clients = [];

    public MetaScript Meta { get; } = MetaScript.Found(3, level);

    public FakeTimeProvider Clock { get; } = new SkippingClock();

    /// <summary>Says whether a frame of this sender is lost.</summary>
    public Func<int, bool> Loses { get; set; } = _ => false;

    public static string Code(int result) => $"#!lua name=lib\nredis.register_function('f', function() return {result} end)";

    public static string LoadCommand(int result, string option = "REPLACE") => $"FUNCTION LOAD {option} \"{Escape(Code(result))}\"";

    /// <summary>Writes a library as version 0.6 does.</summary>
    public static void WriteFile(string folder, int result, long writtenMs)
    {
        var path = Path.Combine(folder, LibraryFile.Name);
        File.WriteAllText(
            path, $$"""[{"Name":"lib","Code":"{{Escape(Code(result))}}","Functions":[{"Name":"f","Flags":[],"Description":null}]}]""",
            new UTF8Encoding(encoderShouldEmitUTF8Identifier: true));
        File.SetLastWriteTimeUtc(path, DateTime.UnixEpoch.AddMilliseconds(writtenMs));
    }

    public string Folder(int node) => root.CreateSubdirectory($"n{node}").FullName;

    /// <summary>Starts or restarts a node, which knows only the cluster's first level, and connects a client.</summary>
    public TestClient Start(int number)
    {
        var view = new FakeNodeView(nodes: 1, segmentCount: 64) { Self = new NodeId((ulong)number), CommandLevel = level };
        view.Add(new FakeReplica(view.Map.Shards[0].Id, 64, Clock) { Leader = view.Self }.Own(Enumerable.Range(0, 64)));
        var services = TestClient.NewServices(view, new(), Clock, new FakeLoad());
        var exchange = new LibraryExchange(view.Self, new Access(Meta, number == 1), Clock, (to, k, body) => Send(number, to, k, body));
        var import = new LibraryImport(
            view, new LibraryFile(Folder(number)), services.Libraries, exchange, Clock, NullLogger<LibraryImport>.Instance);
        import.Prepare();
        nodes[view.Self] = new Node(view, exchange, import);
        clients.Add(new TestClient(services, 1 << 20));
        return clients[^1];
    }

    /// <summary>The nodes learn the meta group's level, and import their files one after the other.</summary>
    public async Task ImportAsync(params int[] numbers)
    {
        foreach (var node in numbers.Select(number => nodes[new NodeId((ulong)number)]))
        {
            await node.Import.StartAsync(default);
            node.View.CommandLevel = Meta.State.Level;
            node.View.Change();
            await node.Import.ExecuteTask!.WaitAsync(Patience.Limit);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in clients)
        {
            await client.DisposeAsync();
        }

        root.Delete(recursive: true);
    }

    private static string Escape(string code) => code.Replace("\n", "\\n", StringComparison.Ordinal);

    private bool Send(int from, NodeId to, PeerFrameKind kind, byte[] body)
    {
        if (!Loses(from) && nodes.TryGetValue(to, out var node))
        {
            PeerFrameHandler handle = kind == PeerFrameKind.LibraryRequest ? node.Exchange.OnRequest : node.Exchange.OnResponse;
            handle(new NodeId((ulong)from), body);
        }

        return true;
    }

    private sealed record Node(FakeNodeView View, LibraryExchange Exchange, LibraryImport Import);

    private sealed class Access(MetaScript meta, bool leads) : IMetaAccess
    {
        public NodeId Leader => new(1);

        public Task<MetaState?> ReadAsync(CancellationToken cancellation) => Task.FromResult(leads ? meta.State : null);

        public Task<(MetaAnswer Answer, MetaState State)> ProposeAsync(MetaCommand command, CancellationToken cancellation) =>
            Task.FromResult((MetaReplica.WhyNotRead(command.Level, meta.State.Level, false) ?? meta.Apply(command), meta.State));
    }

    /// <summary>A short timer is a delay, and advances the clock. A longer one is a time limit.</summary>
    private sealed class SkippingClock : FakeTimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            if (dueTime > TimeSpan.Zero && dueTime < LibraryExchange.MaxReadTime)
            {
                Advance(dueTime);
            }

            return timer;
        }
    }
}
