namespace ShardConsole.ControlPlane.Platform.Election.Core;

/// <summary>One control plane process.</summary>
/// <param name="Id">Random, and new with each start.</param>
/// <param name="Address">Where the other instances reach it: scheme, host and port.</param>
/// <param name="RunsAlone">Its cluster lives on its own machine, so no other instance could take it over.</param>
internal sealed record Instance(string Id, string Host, string Address, string Version, bool RunsAlone);

/// <summary>An instance's latest heartbeat.</summary>
/// <param name="Certificate">SHA-256 of its TLS certificate; empty without TLS.</param>
internal sealed record Heartbeat(Instance Instance, string Certificate, DateTimeOffset StartedAt, DateTimeOffset SeenAt);

/// <summary>The right to run the application.</summary>
/// <param name="Term">Grows with each election.</param>
/// <param name="Holder">An instance's id; empty after a release.</param>
/// <param name="Session">The application name of the only sessions that the fence lets write.</param>
/// <param name="Token">The secret by which the holder recognises forwarded requests.</param>
internal sealed record Lease(long Term, string Holder, string Session, string Token, DateTimeOffset AcquiredAt, DateTimeOffset ExpiresAt)
{
    /// <summary>Interval between heartbeats, each of which renews the lease or tries to acquire it.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How long a renewal lasts on the database's clock.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(6);

    /// <summary>How long the holder acts on a renewal. The rest of <see cref="Duration"/> lets its last commands arrive.</summary>
    public static readonly TimeSpan Validity = TimeSpan.FromSeconds(4);
}

/// <summary>The lease and the instances as one heartbeat read them. All times are the database's.</summary>
internal sealed record LeaseView(DateTimeOffset Now, Lease Lease, IReadOnlyList<Heartbeat> Heartbeats)
{
    private static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(100);

    /// <summary>The holder of an unexpired lease; null if there is none.</summary>
    public Heartbeat? Active => Lease.ExpiresAt > Now ? Find(Lease.Holder) : null;

    /// <summary>The usual interval, or less if the lease expires before that.</summary>
    public TimeSpan UntilNextBeat =>
        Lease.ExpiresAt - Now is var left && left > TimeSpan.Zero && left < Lease.Interval ? left + Margin : Lease.Interval;

    public Heartbeat? Find(string id) => Heartbeats.FirstOrDefault(beat => beat.Instance.Id == id);

    public bool IsUp(Heartbeat beat) => Now - beat.SeenAt < Lease.Duration;

    /// <summary>An older instance that seems to be up, and beside which <paramref name="self"/> must not run; null if none.</summary>
    public Heartbeat? RivalOf(Heartbeat self) => Heartbeats
        .Where(other => other.StartedAt < self.StartedAt && IsUp(other) && (other.Instance.RunsAlone || self.Instance.RunsAlone))
        .MaxBy(other => other.SeenAt);
}
