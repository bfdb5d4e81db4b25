using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A member with what is known of it at the moment.</summary>
/// <param name="Member">The member.</param>
/// <param name="Alive">Gossip and reports say that it is there.</param>
/// <param name="Use">Its process's own use over the last minute; null while unknown.</param>
internal sealed record MemberLoad(Member Member, bool Alive, NodeUse? Use)
{
    /// <summary>Its role in a cluster where replicas cannot take over load; null where every node can.</summary>
    public bool? IsPrimary { get; init; }

    /// <summary>Whether a plan can give it load. Other nodes count neither as capacity nor in the imbalance.</summary>
    public bool TakesLoad => IsPrimary != false;

    /// <summary>A Valkey or Redis server deletes what has moved at once, and a job to it waits until its keys fit.</summary>
    public bool ReusesMemory => IsPrimary is not null;

    /// <summary>What its process uses beside its segments as a rule (<see cref="NodeBase"/>), mcore.</summary>
    public double BaseMillicores { get; init; }

    /// <summary>The part of <see cref="BaseMillicores"/> that is not known to have lasted for ten minutes, such as an export's.</summary>
    public double RecentMillicores { get; init; }

    /// <summary>Its CPU in its latest report; NaN if that is overdue. Null in a replay, where its segments' load is all there is.</summary>
    public double? LatestMillicores { get; init; }

    /// <summary>CPU without a key that has not lasted, such as a SCAN's. No outlook counts it.</summary>
    public double PassingMillicores { get; init; }

    /// <summary>It uses all of its CPU, so its measured load is only a lower bound of its demand.</summary>
    public bool IsSaturated { get; init; }

    /// <summary>It is a cache that evicts at its memory limit, so being full is no overload.</summary>
    public bool Evicts { get; init; }

    /// <summary>The memory of one of our nodes' own data. Its resident memory does not fall when data leave. Null for other servers.</summary>
    public long? DataBytes { get; init; }

    /// <summary>The bytes that one plan may make it evict; 0 if the operator has not allowed that.</summary>
    public long MayEvictBytes { get; init; }

    /// <summary>Null for our nodes, and where it or its limit is unknown.</summary>
    public ResidentMemory? Resident { get; init; }

    public LoadSplit Split { get; init; }

    /// <summary>The division of its scripts' load among its slots is an estimate.</summary>
    public bool EstimatesScripts { get; init; }

    /// <summary>Most of its CPU belongs to no key.</summary>
    public bool IsMostlyKeyless { get; init; }

    /// <summary>No plan relieves its CPU or network, since nobody knows which moves would help.</summary>
    public bool KeepsSlots => Split is LoadSplit.Guess or LoadSplit.Learning;

    /// <summary>It was throttled below its stated capacity, so it is no target.</summary>
    public bool IsThrottled { get; init; }

    /// <summary>The share of a replica's load that is clients' reads. They remain when its primary fails.</summary>
    public double ReadShare { get; init; }

    /// <summary>The machine on which it runs; empty if unknown.</summary>
    public string Host { get; init; } = "";

    /// <summary>The resources that it shares with the other nodes on its host.</summary>
    public IReadOnlyList<NodeResource> Shared { get; init; } = [];
}

/// <summary>Load of the last minutes per segment, mcore; NaN = not measured.</summary>
/// <param name="Cpu">CPU of the leader.</param>
/// <param name="FollowerCpu">CPU of one follower.</param>
internal sealed record MeasuredLoad(float[] Cpu, float[] FollowerCpu)
{
    private readonly RecentLoad lead = new([]);
    private readonly RecentLoad follow = new([]);

    /// <summary>How it came to that: the last hour in buckets of five minutes, [time][segment], oldest first; NaN is a gap. Empty: not known, and what is measured now is all there is.</summary>
    public IReadOnlyList<float[]> RecentCpu { get => lead.Columns; init => lead = new RecentLoad(value); }

    /// <inheritdoc cref="RecentCpu"/>
    public IReadOnlyList<float[]> RecentFollowerCpu { get => follow.Columns; init => follow = new RecentLoad(value); }

    /// <summary>Load of a segment, 0 or more, mcore; null where it was not measured.</summary>
    public float? Of(LoadRole role, int segment) =>
        (role == LoadRole.Lead ? Cpu : FollowerCpu) is var values && segment < values.Length && float.IsFinite(values[segment]) ? Math.Max(0, values[segment]) : null;

    /// <summary>Per segment: it was last measured on a saturated node. May be empty.</summary>
    public bool[] Saturated { get; init; } = [];

    /// <summary>Per segment: it is saturated, or was in the last half hour. May be empty.</summary>
    public bool[] RecentlySaturated { get; init; } = [];

    /// <summary>The load that clients ask for, which exceeds what a saturated node serves; null if it was not measured.</summary>
    public float? Demand(LoadRole role, int segment) =>
        IsSaturated(segment) ? (float)Saturation.DemandFactor * Unbatched(role, segment) : Of(role, segment);

    /// <summary>Per segment: what its requests cost on a less busy node ÷ on its saturated one. May be empty.</summary>
    public float[] BatchingGains { get; init; } = [];

    /// <summary>The load that is served now, at what it would cost on a less busy node; null if it was not measured.</summary>
    public float? Unbatched(LoadRole role, int segment) => Of(role, segment) * (segment < BatchingGains.Length ? BatchingGains[segment] : 1);

    /// <summary>The leaders' CPU in the last few seconds, which follows a jump sooner than <see cref="Cpu"/>. May be empty.</summary>
    public float[] LatestCpu { get; init; } = [];

    /// <summary>Null if <see cref="Cpu"/> is itself a mean over minutes.</summary>
    public LoadWindow? Window { get; init; }

    /// <summary>The most recent figure of a leader's CPU; 0 if there is none.</summary>
    public double Present(int segment) => LatestCpu.Length > 0 ? Latest(segment) : Of(LoadRole.Lead, segment) ?? 0;

    public bool IsSaturated(int segment) => segment < Saturated.Length && Saturated[segment];

    /// <summary>A segment's part of <see cref="LatestCpu"/>; 0 if unknown.</summary>
    public double Latest(int segment) => segment < LatestCpu.Length && LatestCpu[segment] > 0 ? LatestCpu[segment] : 0;

    /// <summary>The median and the newest of the leader's recent buckets; NaN if unknown.</summary>
    public (float Median, float Last) LastHour(int segment) => lead.Levels(segment);

    /// <summary>What is expected of a segment without a forecast.</summary>
    public ReactiveEstimate Estimate(LoadRole role, int segment) =>
        (role == LoadRole.Lead ? lead : follow).Estimate(segment, Demand(role, segment) ?? float.NaN);
}

/// <summary>What the scores are made from.</summary>
/// <param name="Now">Model time.</param>
/// <param name="Map">The map in force.</param>
/// <param name="Members">All members.</param>
/// <param name="Measured">The last minutes (five, say).</param>
/// <param name="Cpu">Newest forecast of the leader's CPU; null before the first.</param>
/// <param name="FollowerCpu">Newest forecast of one follower's CPU; null: a follower costs nothing.</param>
internal sealed record ScoreInput(
    DateTimeOffset Now, ShardMap Map, IReadOnlyList<MemberLoad> Members, MeasuredLoad Measured, ForecastResult? Cpu, ForecastResult? FollowerCpu)
{
    /// <summary>What segments hold and exchange; null: not known, and only CPU is judged.</summary>
    public MeasuredBytes? Bytes { get; init; }

    /// <summary>What that costs the nodes; null: as it looks at this moment.</summary>
    public ResourcePrices? Prices { get; init; }
}
