using System.Collections.Immutable;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>What a server answered when the commands of a move were tried.</summary>
internal sealed record MoveReadiness
{
    /// <summary>The rules that the user of Valkey's migration links needs. PFCOUNT is a read that replicates.</summary>
    public const string LinkRules = "'+cluster|syncslots' +select +@write +pfcount '~*'";

    /// <summary>The server's own reason for starting no migration; otherwise null.</summary>
    public string? Refusal { get; init; }

    /// <summary>The right that starting a migration needs, if ShardConsole's user lacks it.</summary>
    public string? DeniedRight { get; init; }

    /// <summary>The user as which it signs in to the target of a move.</summary>
    public string LinkUser { get; init; } = "default";

    /// <summary>The commands of a migration's stream that this user may not run.</summary>
    public ImmutableArray<string> LinkLacks { get; init; } = [];

    /// <summary>Valkey 9.0.0 runs a part of each export as the default user, and that user may not (Valkey issue 2783).</summary>
    public bool NeedsDefaultUser { get; init; }

    public bool IsReady => Refusal is null && DeniedRight is null && LinkLacks.IsEmpty && !NeedsDefaultUser;

    /// <summary>Whether the link's user would fail a migration. Only clients that call PFCOUNT make it need that right.</summary>
    public bool BreaksLink(ServerInfo info) => LinkLacks.Any(command => command != "PFCOUNT" || info.Has("cmdstat_pfcount"));
}
