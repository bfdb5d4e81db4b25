using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>A row of <see cref="MoveChecks.All"/>.</summary>
/// <param name="Id">Part of the REST API: never rename one.</param>
/// <param name="Requirement">What has to hold, as a clause.</param>
internal abstract record MoveCheck(string Id, CheckConsequence Otherwise, string Requirement)
{
    /// <summary>Why the check cannot be made on a server, although a job may start; null if it can be made.</summary>
    public Func<Server, string?> Caveat { get; init; } = static _ => null;
}

/// <summary>A check with its rule.</summary>
/// <typeparam name="TCase">What the rule looks at, which also says when it runs.</typeparam>
internal sealed record MoveCheck<TCase>(
    string Id, CheckConsequence Otherwise, string Requirement, Func<TCase, IEnumerable<Objection?>> Rule)
    : MoveCheck(Id, Otherwise, Requirement)
{
    public IEnumerable<Objection> Objections(TCase @case) => Rule(@case).OfType<Objection>();
}

/// <summary>Why a check fails, or could not be made.</summary>
/// <param name="Server">The server to fix.</param>
/// <param name="Reason">Sentences that name the server.</param>
/// <param name="Finding">What the doctor lists under the server; null if that is the reason.</param>
internal sealed record Objection(Server Server, string Reason, Finding? Finding = null)
{
    public static Objection? Of(Server server, Finding? finding) =>
        finding is null ? null : new(server, Diagnosis.Describe(server, finding), finding);

    public static Objection? If(bool fails, Server server, Func<string> reason) => fails ? new(server, reason()) : null;
}

/// <summary>Why a job cannot start, go on or be confirmed.</summary>
/// <param name="IsFinal">Waiting will not help.</param>
internal sealed record Obstacle(string Reason, bool IsFinal = false);

/// <summary>The cluster before a job.</summary>
/// <param name="Ours">The slots of each of our running jobs.</param>
internal sealed record ClusterCase(ClusterView View, IReadOnlySet<SlotSet> Ours)
{
    public IEnumerable<Server> Answered => View.Servers.Where(server => server.Now is not null);
}

/// <summary>Two shards before a job. Both primaries have answered.</summary>
internal sealed record PairCase(Topology Topology, MovePolicy Policy, RedisShard Source, RedisShard Target)
{
    public Server From => Source.Primary;

    public Server To => Target.Primary;

    /// <summary>An operator has accepted that the slots get fewer copies.</summary>
    public bool AcceptsFewerCopies { get; init; }

    /// <summary>The primaries of the job's plan, once that has started a job.</summary>
    public IReadOnlyList<ClientTrend> Clients { get; init; } = [];
}

/// <summary>The slots of a job before it starts.</summary>
/// <param name="Bytes">At most what they hold.</param>
/// <param name="EmptiesSource">They are the last of a source that is not being drained.</param>
/// <param name="MayEvict">The bytes that the target may still evict for them.</param>
internal sealed record SlotsCase(RedisShard Source, RedisShard Target, long Bytes, bool EmptiesSource, long MayEvict)
{
    /// <summary>Of the move that would join the job. The scheduler bounds the sum.</summary>
    public MoveStall? Stall { get; init; }

    /// <inheritdoc cref="SlotMove.AcceptedStallMs"/>
    public double AcceptedStallMs { get; init; }
}

/// <summary>A job while it copies.</summary>
internal sealed record CopyCase(Topology Topology, SlotJob Job, RedisShard Target)
{
    /// <summary>Null unless both primaries have answered.</summary>
    public PairCase? Pair { get; init; }
}

/// <summary>A job whose slots have changed owner.</summary>
/// <param name="Source">Null if it gave up its last slot and became a replica.</param>
/// <param name="IsListed">A primary still lists the job as running.</param>
internal sealed record HandoverCase(ClusterView View, SlotJob Job, RedisShard? Source, RedisShard Target, JobCounts Counts, bool IsListed)
{
    /// <summary>The server that the job copied from, whatever its role is now; null if it has left the cluster.</summary>
    public Server? FormerOwner => View.Servers.FirstOrDefault(server => server.Id == Job.Source);
}
