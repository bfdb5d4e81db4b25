using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.NodeAgent.Redis.Commands;
using ShardConsole.NodeAgent.Redis.Routing;
using ShardConsole.NodeAgent.Replication.Groups;

namespace ShardConsole.NodeAgent.Redis.Clients;

/// <summary>
/// Waits until the pending command can be routed again: for an owner, a confirmed leadership, or the deletion of expired keys.
/// A wait that fails for good sets <see cref="PendingCommand.Refusal"/>.
/// </summary>
internal sealed class RouteWaits(ClientContext client, PendingCommand pending, HoldTimer hold)
{
    public async ValueTask HoldAsync()
    {
        client.HoldEnded = !await hold.WaitAsync(pending.Change, client.AwaitsOwner);
        client.AwaitsOwner = false;
    }

    public async Task ConfirmAsync()
    {
        if (await client.TryConfirmAsync())
        {
            return;
        }

        if (client.HoldEnded)
        {
            pending.Refusal = Replies.NoLeader;
        }
        else
        {
            client.HoldEnded = !await hold.WaitAsync(pending.Change);
        }
    }

    /// <summary>
    /// Commits the deletion of the expired keys that a read met. The read then runs again, and answers nil only for keys that are gone:
    /// an entry with a slightly earlier time deletes nothing, and a leader whose clock is behind would find the key alive.
    /// </summary>
    public async Task ExpireAsync(IReadOnlyList<byte[]> expired)
    {
        var (segment, replica) = (pending.ReadRoute.Segment, pending.ReadRoute.Replica!);
        foreach (var keys in expired.Distinct(ByteStringComparer.Instance).Chunk(client.Services.Options.ExpireBatch))
        {
            var waiters = keys.Select(key =>
            {
                var waiter = new OutcomeWaiter();
                replica.ProposeExpire(segment, key, waiter);
                return waiter.Outcome;
            }).ToArray();
            foreach (var outcome in await Task.WhenAll(waiters))
            {
                if (outcome == ProposalOutcome.Applied)
                {
                    continue;
                }

                await RetryExpireAsync(outcome);
                return;
            }
        }
    }

    /// <summary>The deletion is idempotent, so the read is routed again even if the outcome is unknown.</summary>
    private async Task RetryExpireAsync(ProposalOutcome outcome)
    {
        if (outcome != ProposalOutcome.Unknown && Replies.Of(outcome) is { } error)
        {
            pending.Refusal = error;
        }
        else if (client.HoldEnded)
        {
            pending.Refusal = Replies.TryAgain;
        }
        else
        {
            client.HoldEnded = !await hold.WaitAsync(pending.Change, awaitsOwner: outcome == ProposalOutcome.NotOwned);
        }
    }
}
