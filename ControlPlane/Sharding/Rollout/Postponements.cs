using ShardConsole.ControlPlane.Core.Planning.Checks;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Bounds how long an action waits for a busy target. A waiting plan keeps others from relieving its source.</summary>
internal sealed class Postponements
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(5);

    private readonly Dictionary<MoveId, DateTimeOffset> busySince = [];

    /// <summary>Whether a due action may keep waiting. The wait begins when its target is first found busy.</summary>
    public bool MayWait(MoveId action, Objection objection, DateTimeOffset now)
    {
        busySince.TryAdd(action, now);
        return objection.Kind == ObjectionKind.TargetBusy && now - busySince[action] < Longest;
    }

    public void Forget(MoveId action) => busySince.Remove(action);
}
