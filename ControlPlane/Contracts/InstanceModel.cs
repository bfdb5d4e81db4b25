namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What an instance of the control plane does.</summary>
internal enum InstanceRole
{
    /// <summary>Holds the lease and does all the work.</summary>
    Active,

    /// <summary>Forwards requests, and takes over when the lease is free.</summary>
    Standby,

    /// <summary>Has sent no heartbeat for 6 s. It is listed for an hour.</summary>
    Down,
}

/// <summary>One control plane process. Times are real time.</summary>
/// <param name="Host">The name of its machine or container.</param>
/// <param name="Address">Where the other instances reach it.</param>
/// <param name="ActiveSince">When it was elected; null unless it is active.</param>
internal sealed record InstanceView(
    string Host, string Address, string Version, InstanceRole Role, DateTimeOffset StartedAt, DateTimeOffset LastSeenAt,
    DateTimeOffset? ActiveSince);

/// <summary>The instances of the control plane, the active one first.</summary>
/// <param name="SharedDatabase">False with SQLite, which allows one instance only.</param>
/// <param name="Term">Grows with each election; 0 with SQLite.</param>
/// <param name="CheckedAt">When the list was read, real time. It stands still while the database is down.</param>
internal sealed record InstanceList(bool SharedDatabase, long Term, DateTimeOffset CheckedAt, IReadOnlyList<InstanceView> Instances);

/// <summary>Lists the instances from memory.</summary>
internal interface IInstanceQueries
{
    InstanceList Current();
}
