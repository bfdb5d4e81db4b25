using System.Globalization;
using ShardConsole.Shared.Cluster;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>A member of the cluster.</summary>
/// <param name="Line">Its own line if it answered and was not promoted since; otherwise the newest that another member has.</param>
/// <param name="Name">Its announced "host:port"; unique in the cluster.</param>
/// <param name="Now">Null if it did not answer in this poll.</param>
internal sealed record Server(NodeEntry Line, string Name, NodeSnapshot? Now)
{
    private static readonly TimeSpan SuspectFor = TimeSpan.FromSeconds(10);

    /// <summary>Its latest answer before this poll.</summary>
    public NodeSnapshot? Earlier { get; init; }

    /// <summary>Why it did not answer, with the remedy.</summary>
    public string Error { get; init; } = "";

    /// <summary>Set if it answered this poll with an error.</summary>
    public PollError PollError { get; init; }

    /// <summary>Another member lists it as failed, and it does not answer.</summary>
    public bool HasFailed { get; init; }

    public string Id => Line.Id;

    /// <summary>The first 63 bits of its id.</summary>
    public NodeId NodeId => new(Math.Max(1, ulong.Parse(Id.AsSpan(0, 16), NumberStyles.HexNumber, CultureInfo.InvariantCulture) << 1 >> 1));

    public NodeSnapshot? Latest => Now ?? Earlier;

    public IEnumerable<EngineJob> LiveJobs => Now?.Jobs.Where(job => job.IsLive) ?? [];

    /// <summary>The last migration of exactly these slots that it lists.</summary>
    public EngineJob? NewestJob(SlotSet slots) => Now?.Jobs.Where(job => job.Slots == slots).MaxBy(job => job.Created);

    public NodeHealth HealthAt(DateTimeOffset now) =>
        Now is not null ? NodeHealth.Alive
        : HasFailed ? NodeHealth.Dead
        : now - Earlier?.At < SuspectFor ? NodeHealth.Suspect
        : NodeHealth.Unknown;

    /// <summary>A command line that runs <paramref name="command"/> on this server.</summary>
    public string Run(string command) => Latest is { } known
        ? string.Create(CultureInfo.InvariantCulture, $"{known.Info.Cli} -h {known.Address.Host} -p {known.Address.Port} {command}")
        : command;
}
