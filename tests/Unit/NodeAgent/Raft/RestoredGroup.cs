using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.Unit.NodeAgent.Raft;

/// <summary>Three replicas that a test starts, stops and restores. One whose invariant breaks stops, as a node does.</summary>
internal sealed class RestoredGroup
{
    private const int TickMs = 100;
    private const int TicksToSettle = 100;

    private readonly Dictionary<ulong, TestReplica> replicas = [];
    private readonly SortedSet<ulong> running = [];
    private readonly Random random = new(1);
    private readonly bool hasClock;
    private long now;

    /// <param name="hasClock">False: terms are consecutive, as in earlier releases.</param>
    public RestoredGroup(bool hasClock = true)
    {
        this.hasClock = hasClock;
        for (var id = 1UL; id <= 3; id++)
        {
            Restore(id);
        }
    }

    /// <summary>The wall clock when the test began. Lowering it sets the clock back.</summary>
    public long EpochMs { get; set; } = 1_800_000_000_000;

    /// <summary>The replicas that have stopped, each with the one that it says has the lost writes.</summary>
    public List<(ulong Replica, ulong HeldBy)> Failures { get; } = [];

    public TestReplica Leader => Assert.Single(Running, replica => replica.Core.Role == RaftRole.Leader);

    private List<TestReplica> Running => [.. running.Select(id => replicas[id])];

    public TestReplica this[ulong id] => replicas[id];

    /// <summary>Returns a replica to the state that all had at first.</summary>
    public void Restore(ulong id)
    {
        var options = new RaftOptions { Id = id, Random = random, UnixMs = hasClock ? () => EpochMs + now : null };
        replicas[id] = new TestReplica(options, ConfigurationState.OfVoters([1, 2, 3]), new HardState(1, 0, 1), 1);
    }

    /// <summary>Starts replicas from what they have persisted, and lets the group settle.</summary>
    public void Start(params ulong[] ids)
    {
        foreach (var id in ids)
        {
            replicas[id].Restart();
            running.Add(id);
        }

        Pass(TicksToSettle);
    }

    public void StopAll() => running.Clear();

    public void Write(IEnumerable<string> texts)
    {
        foreach (var text in texts)
        {
            Assert.True(Leader.Propose(text));
            Pass(1);
        }
    }

    private void Pass(int ticks)
    {
        for (var tick = 0; tick < ticks; tick++)
        {
            now += TickMs;
            Running.ForEach(replica => replica.Core.Tick(now));
            while (Running.SelectMany(replica => replica.Work()).ToList() is { Count: > 0 } messages)
            {
                messages.ForEach(Deliver);
            }
        }
    }

    private void Deliver(RaftMessage message)
    {
        if (!running.Contains(message.To))
        {
            return;
        }

        try
        {
            replicas[message.To].Core.Step(message, now);
        }
        catch (RaftInvariantException e)
        {
            running.Remove(message.To);
            Failures.Add((message.To, e.HeldBy));
        }
    }
}
