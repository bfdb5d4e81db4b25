using System.Collections.Frozen;
using System.Text.Json;

namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>A fleet's response to a request that changes the cluster.</summary>
internal sealed record FleetAnswer
{
    private static readonly FrozenDictionary<string, FleetRefusal> ByCode = Enum.GetValues<FleetRefusal>().ToFrozenDictionary(CodeOf);

    private FleetAnswer(ulong id, FleetRefusal? refusal, string? code, string? detail) =>
        (Id, Refusal, Code, Detail) = (id, refusal, code, detail);

    /// <summary>The migration or replica change that the request started; otherwise 0.</summary>
    public ulong Id { get; }

    /// <summary>Null if the request was accepted.</summary>
    public FleetRefusal? Refusal { get; }

    /// <summary>The refusal as REST and the audit log spell it. Decide on <see cref="Refusal"/>, not on this.</summary>
    public string? Code { get; }

    /// <summary>A sentence that names the value and the remedy.</summary>
    public string? Detail { get; init; }

    public bool Accepted => Refusal is null;

    /// <summary>Whether and how long the same request is worth repeating.</summary>
    public Retry Retry => Refusal switch
    {
        FleetRefusal.Halted or FleetRefusal.Limit or FleetRefusal.NotBorn or FleetRefusal.ReplicasUnderWay => Retry.Queued,
        FleetRefusal.Unavailable or FleetRefusal.Unknown or FleetRefusal.DeadNode or FleetRefusal.OverComfort => Retry.Limited,
        _ => Retry.Never,
    };

    public static FleetAnswer Accept(ulong id = 0) => new(id, null, null, null);

    public static FleetAnswer Refuse(FleetRefusal refusal, string? detail) => new(0, refusal, CodeOf(refusal), detail);

    /// <summary>A refusal by its code. A code that this version does not know is passed on unchanged.</summary>
    public static FleetAnswer Refuse(string code, string? detail) => new(0, ByCode.GetValueOrDefault(code), code, detail);

    public static string CodeOf(FleetRefusal refusal) => JsonNamingPolicy.KebabCaseLower.ConvertName(refusal.ToString());
}

/// <summary>What to do with a refused request.</summary>
internal enum Retry
{
    Never,

    /// <summary>The cluster is at fault and may recover: repeat a bounded number of times.</summary>
    Limited,

    /// <summary>The request only has to wait for its turn: repeat it for much longer.</summary>
    Queued,
}
