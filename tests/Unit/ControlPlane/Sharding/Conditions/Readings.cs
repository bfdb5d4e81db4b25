using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

/// <summary>What a cluster's first server reads. The defaults are those of a calm one, which all the others are.</summary>
internal sealed record Readings
{
    public const long MaxMemory = 100_000_000, MaxNetwork = 1_000_000;
    public const int MaxClients = 1000;

    public static readonly Readings Calm = new();

    /// <summary>This many servers are silent, from the first on.</summary>
    public int Down { get; init; }

    public double Millicores { get; init; } = 200;

    /// <summary>The part of the CPU that goes to KEYS.</summary>
    public double KeylessMillicores { get; init; }

    public long Memory { get; init; } = MaxMemory / 5;

    public string Policy { get; init; } = "noeviction";

    public long Buffers { get; init; }

    public long Network { get; init; }

    public int Connections { get; init; } = 3;

    public long Keys { get; init; } = 50_000;

    /// <summary>The per cent of its lookups that miss. Above 10, it also evicts.</summary>
    public int Misses { get; init; } = 10;

    /// <summary>How long a probe waits for it in each poll.</summary>
    public int StallMs { get; init; }

    public long Flushes { get; init; }

    /// <summary>The error code with which it answers a hundred requests in each reading.</summary>
    public string? Error { get; init; }

    public ServerReadings Server { get; init; } = new();

    public NodeReadings Node { get; init; } = new();
}

/// <summary>What only Valkey and Redis read.</summary>
internal sealed record ServerReadings
{
    /// <summary>Fields of INFO, separated by spaces.</summary>
    public string Info { get; init; } = "";

    public PollError Refusal { get; init; }

    public bool IsClusterOk { get; init; } = true;

    /// <summary>The readings are those of the first server's replica.</summary>
    public bool OfReplica { get; init; }

    /// <summary>A replacement in each server's CLUSTER NODES.</summary>
    public (string Old, string New) Lines { get; init; } = (" ", " ");

    /// <summary>A letter for each of three primaries, and then for their replicas.</summary>
    public string Zones { get; init; } = "abcbca";

    public int? Plateau { get; init; }

    public Func<Ledger, Ledger> Ledger { get; init; } = ledger => ledger;
}

/// <summary>What only our nodes read.</summary>
internal sealed record NodeReadings
{
    public Func<NodeStatus, NodeStatus> Status { get; init; } = status => status;

    /// <summary>The CPU time of a script that ends in each reading.</summary>
    public int ScriptMs { get; init; }

    public bool HasMetaLeader { get; init; } = true;

    public CheckOutcome Check { get; init; } = CheckOutcome.Equal;

    public OrphanStatus[] Orphans { get; init; } = [];
}

/// <summary>Passes readings through an engine's adapter, up to the port.</summary>
internal interface IRecordedCluster
{
    const int PollSeconds = 5;

    FleetState Poll(Readings first, DateTimeOffset now);
}
