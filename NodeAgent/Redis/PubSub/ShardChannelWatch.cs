using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.PubSub;

/// <summary>
/// Ends the subscriptions to shard channels whose slot another node now serves, after a migration or a change of leader.
/// Clients react by asking this node for CLUSTER SLOTS, and some subscribe there only once. So a subscription ends only when the map and
/// the known leaders name the new node, not as soon as this node stops serving.
/// </summary>
internal sealed class ShardChannelWatch(Broker broker, INodeView view, TimeProvider clock) : BackgroundService
{
    /// <summary>Gossip changes the known leaders without a signal, and a subscription may be added just after a change.</summary>
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly CommandRouter router = new(view);

    /// <summary>Checks every slot that has subscribers.</summary>
    public void Sweep()
    {
        foreach (var slot in broker.Slots())
        {
            if (!router.TryLocate(slot, out _) && router.Resolve(slot, mayBeStale: false, holdEnded: false).Kind == RouteKind.Answer)
            {
                broker.DropSlot(slot);
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var change = view.NextChange;
            Sweep();
            await change.WaitAsync(PollInterval, clock, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
