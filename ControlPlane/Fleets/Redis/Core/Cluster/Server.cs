using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Cluster;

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

    /// <summary>What the settings, or its pod, state about it.</summary>
    public ServerRule Stated { get; init; } = ServerRule.None;

    public string Id => Line.Id;

    /// <summary>Every "host:port" under which it is announced or reached.</summary>
    public IReadOnlyList<string> Aliases =>
        [.. Line.Addresses.Concat(Latest is { } known ? [known.Address] : []).Select(address => address.ToString()).Append(Name)
            .Distinct()];

    /// <summary>
    /// Its machine: as stated, or else its address; empty if it has none. A managed service may put all its machines behind one address,
    /// so there each server counts as one.
    /// </summary>
    public string Host => Stated.Host
        ?? (IsManaged ? Name : new[] { Line.Ip, Line.Hostname, Latest?.Address.Host }.FirstOrDefault(h => h?.Length > 0) ?? "");

    /// <summary>Empty if unknown.</summary>
    public string Zone => Stated.Zone ?? Latest?.Info["availability_zone"] ?? "";

    /// <inheritdoc cref="NodeSetup.IsManaged"/>
    public bool IsManaged => Latest?.Setup.IsManaged == true;

    public bool HasMemoryLimit => Stated.MemoryBytes is not null || Latest?.Info.Number("maxmemory") > 0;

    /// <summary>The lower of maxmemory and what is stated. Without both it is the machine's memory, which is only an upper bound.</summary>
    public long MemoryLimit => IsCapped ? Stated.MemoryBytes!.Value : Latest?.Info.MemoryLimit ?? 0;

    /// <summary>It would reach its stated limit before its maxmemory, so it would be killed and not evict.</summary>
    public bool IsCapped => Stated.MemoryBytes is { } stated && !(Latest?.Info.Number("maxmemory") is > 0 and var own && own <= stated);

    /// <summary>Null if it or its limit is unknown. maxmemory does not limit it.</summary>
    public ResidentMemory? Resident =>
        (Latest?.Info.Number("used_memory_rss"), Stated.MemoryBytes ?? Latest?.Info.Number("total_system_memory"))
            is (long bytes and > 0, long limit and > 0) ? new ResidentMemory(bytes, limit) : null;

    /// <summary>The first 63 bits of its id.</summary>
    public NodeId NodeId => new(Math.Max(1, ulong.Parse(Id.AsSpan(0, 16), NumberStyles.HexNumber, CultureInfo.InvariantCulture) << 1 >> 1));

    public NodeSnapshot? Latest => Now ?? Earlier;

    public IEnumerable<EngineJob> LiveJobs => Now?.Jobs.Where(job => job.IsLive) ?? [];

    /// <summary>It takes part in a migration of any tool. Without the right to list those, its INFO tells.</summary>
    public bool IsMigrating => Now is { } now && (LiveJobs.Any() || !now.Self.OpenSlots.IsEmpty
        || (now.Setup.DeniedJobList is not null && now.Info.ShowsMigrationSince(Earlier?.Info ?? now.Info)));

    /// <summary>The last migration of exactly these slots that it lists.</summary>
    public EngineJob? NewestJob(SlotSet slots) => Now?.Jobs.Where(job => job.Slots == slots).MaxBy(job => job.Created);

    public NodeHealth HealthAt(DateTimeOffset now) =>
        Now is not null ? NodeHealth.Alive
        : HasFailed ? NodeHealth.Dead
        : now - Earlier?.At < SuspectFor ? NodeHealth.Suspect
        : NodeHealth.Unknown;

    /// <summary>A command line that runs <paramref name="command"/> on this server.</summary>
    public string Run(string command) => Latest is { } known
        ? string.Create(CultureInfo.InvariantCulture, $"{known.Program} -h {known.Address.Host} -p {known.Address.Port} {command}")
        : command;
}
