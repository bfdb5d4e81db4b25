using System.Text.Json;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Platform.Runtime.Documents;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Simulated;

/// <summary>What of a simulated fleet is kept over a restart: <c>simulated-fleet.json</c> in the data folder. Persisted, append-only names.</summary>
internal sealed record SimulatedState(int Format, ulong Epoch, IReadOnlyList<ushort> Owners, ulong LastId, MigrationLimits Limits, bool Halted, string HaltedBy)
{
    /// <summary>Shards with their replicas; null where the file is older: those of the founding.</summary>
    public IReadOnlyList<ShardInfo>? Shards { get; init; }

    /// <summary>Members; null where the file is older: the founders.</summary>
    public IReadOnlyList<Member>? Members { get; init; }

    /// <summary>Members that are being emptied.</summary>
    public IReadOnlyList<NodeId>? Draining { get; init; }

    /// <summary>Nodes that hold the meta group; null where the file is older: those of the founding.</summary>
    public IReadOnlyList<NodeId>? MetaReplicas { get; init; }

    /// <summary>Segments that stand elsewhere than the placement ring would put them; null where the file is older.</summary>
    public IReadOnlyList<PlacementException>? Exceptions { get; init; }

    /// <summary>Migrations; null where the file is older: those under way are forgotten then.</summary>
    public IReadOnlyList<SimulatedMove>? Moves { get; init; }

    /// <summary>Changes of replicas; null like <see cref="Moves"/>.</summary>
    public IReadOnlyList<SimulatedReplicaChange>? ReplicaChanges { get; init; }

    /// <summary>When moves were halted; null where they are not, or the file is older.</summary>
    public DateTimeOffset? HaltedAt { get; init; }

    /// <summary>Version of the file.</summary>
    public const int CurrentFormat = 1;

    private const string Name = "simulated-fleet.json";
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { IgnoreReadOnlyProperties = true };

    /// <summary>Reads it; null where there is none yet.</summary>
    /// <exception cref="StartupException">It cannot be read, or is of another number of segments.</exception>
    public static SimulatedState? Load(IDocumentStore documents, int segments)
    {
        var path = documents.Describe(Name);
        if (documents.ReadText(Name) is not { } text)
        {
            return null;
        }

        try
        {
            return JsonSerializer.Deserialize<SimulatedState>(text, Json) is { Format: CurrentFormat, Owners: not null, Limits: not null } kept && kept.Owners.Count == segments
                ? kept : throw new StartupException($"{path} has a different format or segment count. Name another folder with --data.");
        }
        catch (JsonException e)
        {
            throw new StartupException($"{path} cannot be read ({e.Message}). Remove it to start over, or name another folder with --data.");
        }
    }

    /// <summary>Writes it whole, or not at all.</summary>
    public void Save(IDocumentStore documents) => documents.WriteText(Name, JsonSerializer.Serialize(this, Json));
}
