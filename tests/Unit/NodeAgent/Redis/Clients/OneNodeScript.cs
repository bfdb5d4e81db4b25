using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.Unit.NodeAgent.Redis.Routing;

namespace ShardConsole.Unit.NodeAgent.Redis.Clients;

/// <summary>One node that owns all segments, and clients of it. "a" has slot 15495, segment 60 of 64; "b" slot 3300, segment 12.</summary>
public abstract class OneNodeScript
{
    private protected const int SegmentOfA = 60;

    private protected OneNodeScript()
    {
        Replica = new FakeReplica(View.Map.Shards[0].Id, 64, Clock) { Leader = View.Self }.Own(Enumerable.Range(0, 64));
        View.Add(Replica);
    }

    private protected FakeNodeView View { get; } = new(nodes: 1, segmentCount: 64);

    private protected TimerClock Clock { get; } = TestClient.NewClock();

    private protected FakeLoad Load { get; } = new();

    private protected FakeReplica Replica { get; }

    private protected TestClient Connect(ClientProtocolOptions? options = null) => new(View, options, Clock, Load);

    /// <summary>From now on proposals are kept; completes when there are that many.</summary>
    private protected Task Keep(int count)
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Replica.Keeps = true;
        Replica.OnKept = n =>
        {
            if (n >= count)
            {
                reached.TrySetResult();
            }
        };
        return reached.Task;
    }

    /// <summary>Completes when a command waits: for a change, and for its time to be over.</summary>
    private protected Task NextHold()
    {
        var taken = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Clock.OnTimer = () => taken.TrySetResult();
        return taken.Task;
    }
}
