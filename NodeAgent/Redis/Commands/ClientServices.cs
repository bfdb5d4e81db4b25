using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Redis.Commands.PubSub;
using ShardConsole.NodeAgent.Redis.PubSub;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Commands;

/// <summary>What all client connections of the node share. Safe for concurrent use.</summary>
internal sealed class ClientServices(
    INodeView view, ILoadRecorder load, CommandTable commands, ClientProtocolOptions options, NodeFacts facts, TimeProvider clock, Random random) : IDisposable
{
    private readonly Lock randomGate = new();
    private int longReads;
    private int blockedKeys;
    private Jobs.JobQueues? jobs;
    private Jobs.JobWorkers? workers;

    public INodeView View { get; } = view;

    public ILoadRecorder Load { get; } = load;

    public CommandTable Commands { get; } = commands;

    public ClientProtocolOptions Options { get; } = options;

    public NodeFacts Facts { get; } = facts;

    public TimeProvider Clock { get; } = clock;

    public CommandRouter Router { get; } = new(view);

    public Broker Broker { get; } = new(options.PubSub, clock, PubSubRow.Matches);

    /// <summary>Carries PUBLISH to the other members. Set before the first client connects.</summary>
    public PublishRelay? Relay { get; set; }

    public ClientRegistry Clients { get; } = new();

    public ServerStats Stats { get; } = new(clock);

    public Server.Statistics.CommandObserver Observer { get; } = new(clock);

    public ConfigParameters Config { get; } = new(options, facts);

    public ReplyMemory ReplyMemory { get; } = new(options.NodeOutputBytes);

    /// <summary>Whether the disk is full or has failed. Set before the first client connects.</summary>
    public Func<bool> IsStoreFailing { get; set; } = () => false;

    /// <summary>Reads under way that may hold a segment's lock for long: who serves others must not wait for it then.</summary>
    public ref int LongReads => ref longReads;

    /// <summary>The keys that blocking calls in progress name.</summary>
    public ref int BlockedKeys => ref blockedKeys;

    public ReplySender Sender { get; } = new(hasThread: Environment.ProcessorCount > 1);

    /// <summary>Runs transactions and scripts.</summary>
    public Jobs.JobQueues Jobs => jobs ?? LazyInitializer.EnsureInitialized(ref jobs, () => new Jobs.JobQueues(this, Workers.Post));

    public Jobs.JobWorkers Workers => workers ?? LazyInitializer.EnsureInitialized(ref workers, () => new Jobs.JobWorkers(this));

    /// <summary>The memory of the Lua heaps. Reading it starts no worker.</summary>
    public long ScriptBytes => workers?.LuaBytes ?? 0;

    public Scripts.ScriptCache Scripts { get; } = new(clock);

    /// <summary>Fetches missing scripts from the other members. Set before the first client connects.</summary>
    public Scripts.ScriptExchange? ScriptExchange { get; set; }

    public Functions.LibraryCache Libraries { get; } = new(view, clock);

    /// <summary>Now, Unix milliseconds.</summary>
    public long NowMs => Clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>63 random bits.</summary>
    public ulong NextRandom()
    {
        lock (randomGate)
        {
            return (ulong)random.NextInt64();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => Sender.Dispose();
}
