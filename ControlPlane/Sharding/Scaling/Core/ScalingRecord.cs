using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling.Core;

/// <summary>The step that a resize is in. A scale-out that fails goes on to the last two with the servers that hold nothing.</summary>
/// <remarks>Persisted by name, append-only.</remarks>
internal enum ResizeStep
{
    Starting,
    Inspecting,
    Joining,
    Filling,
    Draining,
    Removing,
    Stopping,

    /// <summary>The owner has not been called yet.</summary>
    Calling,

    /// <summary>The owner may have been called.</summary>
    Watching,
}

/// <summary>What a failure says about the next attempt, in ascending severity. Persisted by number, append-only.</summary>
internal enum FailureKind
{
    Transient,

    /// <summary>A person stopped the moves.</summary>
    Stopped,

    /// <summary>The next attempt would fail alike, or servers were left running.</summary>
    Permanent,
}

/// <summary>A server by the provisioner's name for it.</summary>
/// <param name="Node">Absent until it has passed its inspection.</param>
internal sealed record NamedServer(string Name, NodeId Node = default);

/// <summary>The resize in progress. A step is stored before it is carried out.</summary>
/// <param name="Since">The start of the step, in real time. A hold restarts it.</param>
/// <param name="Servers">The servers that the step works on. Those that must not be touched are dropped from it.</param>
internal sealed record Resize(string Plan, ResizeStep Step, DateTimeOffset Since, IReadOnlyList<NamedServer> Servers)
{
    /// <summary>Null for a scale-in.</summary>
    public ServerRequest? Request { get; init; }

    /// <summary>The members before a scale-out.</summary>
    public IReadOnlyList<NodeId> Members { get; init; } = [];

    /// <summary>The shards of the servers, where each server belongs to one.</summary>
    public IReadOnlyList<ShardId> Shards { get; init; } = [];

    /// <summary>The working servers of every other shard at the start.</summary>
    public IReadOnlyList<ShardCopies> Copies { get; init; } = [];

    /// <summary>The hash of the latest plan that fills or drains the servers.</summary>
    public string? Moves { get; init; }

    /// <summary>Plans or calls that the step has tried.</summary>
    public int Attempts { get; init; }

    /// <summary>Why the resize failed; null while it has not.</summary>
    public string? Failure { get; init; }

    public FailureKind FailureKind { get; init; }

    /// <summary>Real seconds in the steps before the fill; NaN after a hold, which says nothing about the next time.</summary>
    public double StartSeconds { get; init; }

    public Resize Enter(ResizeStep step, DateTimeOffset now) => this with
    {
        Step = step,
        Since = now,
        Attempts = 0,
        StartSeconds = StartSeconds + (Step < ResizeStep.Filling ? (now - Since).TotalSeconds : 0),
    };

    public Resize Fail(string reason, FailureKind kind = FailureKind.Transient) =>
        this with { Failure = Failure is null ? reason : $"{Failure} {reason}", FailureKind = kind > FailureKind ? kind : FailureKind };
}

internal sealed record ShardCopies(ShardId Shard, int Servers);

/// <summary>How long a scale-out took, in real seconds.</summary>
/// <param name="Bytes">The data that each new primary received.</param>
/// <param name="TotalBytes">The data that all of them received; 0 in older records.</param>
internal sealed record ResizeTiming(double StartSeconds, double FillSeconds, double Bytes, double TotalBytes = 0);

/// <summary>The resizes in one direction that have failed since the last one that succeeded.</summary>
/// <param name="Plan">With <paramref name="Kind"/> and <paramref name="At"/> in model time, the latest of them.</param>
internal sealed record FailedResizes(int Count, string Plan, FailureKind Kind, DateTimeOffset At);

/// <summary>The latest resize, if it failed.</summary>
/// <param name="At">Model time.</param>
internal sealed record ResizeFailure(string Plan, string Reason, DateTimeOffset At);

/// <summary>All that scaling remembers. Persisted as JSON: add fields, never rename one.</summary>
internal sealed record ScalingRecord
{
    private const int KeptTimings = 5;

    /// <summary>The share of a measured lead time that is added to it.</summary>
    private const double Reserve = 0.25;

    /// <summary>An owner's resize is expected to take at most this many times as long as a smaller one did.</summary>
    private const double MostExtrapolation = 4;

    /// <summary>The servers that ShardConsole has added, oldest first.</summary>
    public IReadOnlyList<NamedServer> Added { get; init; } = [];

    public Resize? Active { get; init; }

    public IReadOnlyList<ResizeTiming> Timings { get; init; } = [];

    public ResizeFailure? Failure { get; init; }

    public FailedResizes? FailedScaleOuts { get; init; }

    public FailedResizes? FailedScaleIns { get; init; }

    /// <summary>The handed-over servers that a scale-in has removed.</summary>
    public IReadOnlyList<string> Released { get; init; } = [];

    /// <summary>Changes the failures in the direction of a resize.</summary>
    public ScalingRecord WithFailures(PlanResize resize, Func<FailedResizes?, FailedResizes?> change) => resize.Change > 0
        ? this with { FailedScaleOuts = change(FailedScaleOuts) } : this with { FailedScaleIns = change(FailedScaleIns) };

    public ScalingRecord With(ResizeTiming timing) => this with { Timings = [.. Timings.TakeLast(KeptTimings - 1), timing] };

    /// <summary>Real seconds until a new primary carries load, by the slowest recent scale-out.</summary>
    /// <param name="startSeconds">What is assumed before the first.</param>
    /// <param name="nodeRate">With <paramref name="clusterRate"/>, the limits of copying in bytes per second.</param>
    public double LeadSeconds(CopyVolume volume, double startSeconds, double nodeRate, double clusterRate)
    {
        double CopySeconds(double primaryBytes, double totalBytes) => Math.Max(primaryBytes / nodeRate, totalBytes / clusterRate);

        var copy = CopySeconds(volume.PrimaryBytes, volume.TotalBytes);
        return (1 + Reserve) * (Timings.Count == 0 ? startSeconds + copy
            : Timings.Max(t => t.StartSeconds) + Timings.Max(t => t.FillSeconds + Math.Max(0, copy - CopySeconds(t.Bytes, t.TotalBytes))));
    }

    /// <summary>
    /// The same for an owner, whose time grows with the slots that it moves. A small resize at night says little about a large one under
    /// load, so it never falls below what the operator has stated.
    /// </summary>
    public double OwnerLeadSeconds(CopyVolume volume, double statedSeconds) => (1 + Reserve) * Timings
        .Select(t => t.StartSeconds + (t.FillSeconds * Math.Clamp(volume.TotalBytes / Math.Max(1, t.TotalBytes), 1, MostExtrapolation)))
        .Append(statedSeconds).Max();
}
