using System.Collections.Immutable;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

/// <summary>What a server answered when the commands of a move were tried.</summary>
internal sealed record MoveReadiness
{
    /// <summary>The rules that the user of Valkey's migration links needs. PFCOUNT is a read that replicates.</summary>
    public const string LinkRules = "'+cluster|syncslots' +select +@write +pfcount '~*'";

    public const string PauseRight = "client|pause", UnpauseRight = "client|unpause";

    /// <summary>Its writes have to be held during a job, so it was asked whether they may be.</summary>
    public bool HasTriedHold { get; init; }

    /// <summary>Why its writes cannot be held; null if nothing is known against it.</summary>
    public HoldRefusal? HoldRefusal { get; init; }

    /// <summary>The write commands that it has renamed or disabled. Null where that would not lose data.</summary>
    public IReadOnlyList<string>? MissingCommands { get; init; }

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

    public bool IsReady => Refusal is null && DeniedRight is null && LinkLacks.IsEmpty && !NeedsDefaultUser && HoldRefusal is null;

    /// <summary>Whether the link's user would fail a migration. Only clients that call PFCOUNT make it need that right.</summary>
    public bool BreaksLink(ServerInfo info) => LinkLacks.Any(command => command != "PFCOUNT" || info.Has("cmdstat_pfcount"));
}

/// <param name="Problem">A sentence about the server.</param>
/// <param name="IsDenied">An ACL rule would allow it.</param>
internal sealed record HoldRefusal(string Problem, bool IsDenied);
