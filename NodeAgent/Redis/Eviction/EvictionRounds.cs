using ShardConsole.Shared.Cluster;

namespace ShardConsole.NodeAgent.Redis.Eviction;

/// <summary>
/// Decides which leader a full node asks to evict. A node that evicted only from the shards that it leads would empty those, while its
/// follower copies grew. So each round asks every leader for an offer, and the one whose last offer was coldest to evict. Pure.
/// </summary>
internal sealed class EvictionRounds
{
    public const int TimeoutMs = 500;

    private const int MinIntervalMs = 1;
    private const int OfferLifeMs = 1000;

    private readonly Dictionary<NodeId, (long? Coldness, long At)> offers = [];
    private NodeId? evicting;
    private long startedAt = -TimeoutMs;

    /// <summary>The number of the current round.</summary>
    public ulong Round { get; private set; }

    /// <summary>Whether, when the round began, every leader had recently said that it has nothing to evict.</summary>
    public bool IsExhausted { get; private set; }

    public bool IsDue(long now) => now - startedAt >= (evicting is not null ? TimeoutMs : IsExhausted ? OfferLifeMs / 50 : MinIntervalMs);

    /// <summary>Starts a round. Returns the leader that is to evict, or null if none has made an offer.</summary>
    public NodeId? Begin(IReadOnlyCollection<NodeId> leaders, long now)
    {
        foreach (var stale in offers.Where(o => now - o.Value.At > OfferLifeMs || !leaders.Contains(o.Key)).ToList())
        {
            offers.Remove(stale.Key);
        }

        (Round, startedAt) = (Round + 1, now);
        evicting = offers.Where(o => o.Value.Coldness is not null).OrderByDescending(o => o.Value.Coldness)
            .Select(o => (NodeId?)o.Key).FirstOrDefault();
        IsExhausted = evicting is null && leaders.Count > 0 && offers.Count == leaders.Count;
        if (evicting is { } chosen)
        {
            // A leader that does not respond is not chosen again.
            offers.Remove(chosen);
        }

        return evicting;
    }

    public void OnOffer(NodeId from, EvictionOffer offer, long now)
    {
        if (from == evicting && offer.Round != Round)
        {
            return;
        }

        offers[from] = (offer.Coldness, now);
        evicting = from == evicting ? null : evicting;
        IsExhausted &= offer.Coldness is null;
    }

    /// <summary>The node has room again. A leader that had no victims may have some the next time.</summary>
    public void OnRelieved()
    {
        IsExhausted = false;
        foreach (var (leader, offer) in offers)
        {
            if (offer.Coldness is null)
            {
                offers.Remove(leader);
            }
        }
    }
}
