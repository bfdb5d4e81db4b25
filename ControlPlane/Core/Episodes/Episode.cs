using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>One overload of a shard, or of one resource of a node. Moments are model time; seconds are real by default.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="Resource">Null for CPU.</param>
internal sealed record Episode(string Subject, bool IsNode, NodeResource? Resource, DateTimeOffset BeganAt)
{
    /// <summary>The latest load, as a ratio of a node's capacity or of a shard's threshold.</summary>
    public double Load { get; init; }

    /// <summary>The segments that rose most at its beginning.</summary>
    public IReadOnlyList<int> Risen { get; init; } = [];

    /// <summary>The time above the limit, less the time below it.</summary>
    public double Seconds { get; init; }

    /// <summary>The <see cref="SlowSeconds"/> that a plan could answer. They fade while it is calm.</summary>
    public double Harm { get; init; }

    /// <summary>All since it began. Only a node's CPU has any.</summary>
    public double TotalHarm { get; init; }

    /// <summary>The latest harm per second.</summary>
    public double Rate { get; init; }

    /// <summary>How long it has been measured within its limit; null while it is above.</summary>
    public double? CalmSeconds { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    internal bool IsOver => CalmSeconds is null;

    internal bool IsOfNodeCpu => IsNode && Resource is null;

    /// <summary>It was more than noise around the limit.</summary>
    internal bool WasFelt => TotalHarm >= SlowSeconds.Felt;

    internal bool HasLasted => Seconds >= LoadWindow.DefaultLasting.TotalSeconds;

    public static bool IsSevere(double utilisation) => utilisation >= PlanLimits.Severe;

    public Episode Adding(double harm) => this with { Harm = Math.Max(0, Harm + harm), TotalHarm = Math.Max(0, TotalHarm + harm) };
}

/// <summary>The open and the recent episodes.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
internal sealed record EpisodeLog(IReadOnlyList<Episode> Episodes)
{
    public static readonly EpisodeLog Empty = new([]);

    /// <summary>Null before the first measurement.</summary>
    public OverloadRecord? Record { get; init; }

    internal IEnumerable<Episode> Open => Episodes.Where(episode => episode.EndedAt is null);

    public Episode? Of(string? subject, NodeResource? resource = null) =>
        Open.FirstOrDefault(episode => episode.Subject == subject && episode.Resource == resource);

    /// <summary>Whether an episode has opened, ended or lasted since, or its harm or its age has grown by about a quarter.</summary>
    public bool HasNewsSince(EpisodeLog before)
    {
        static double Quarters(double amount) => Math.Max(-1, Math.Floor(3 * Math.Log2(amount / SlowSeconds.Felt)));
        static double Stage(Episode episode) => Quarters(episode.Harm) + Quarters(episode.Seconds);
        return Open.Count() != before.Open.Count()
            || Open.Any(e => before.Of(e.Subject, e.Resource) is not { } was || e.HasLasted != was.HasLasted || Stage(e) > Stage(was));
    }
}
