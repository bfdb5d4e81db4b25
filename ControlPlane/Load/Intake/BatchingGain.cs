namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>
/// How much more a saturated node's requests cost on a less busy one. A saturated server works through its queue in batches, with warm
/// caches, so its segments look lighter than they will be after a move. Not safe for concurrent use.
/// </summary>
internal sealed class BatchingGain(int segments)
{
    /// <summary>A larger fall of the cost is more likely a change in the kind of requests.</summary>
    private const float Most = 1.5f;

    private readonly float[] costsBefore = [.. Enumerable.Repeat(float.NaN, segments)];

    /// <summary>Remembers what a segment's traffic cost just before its node saturated.</summary>
    public void Saturated(int segment, float millicores, float bytesPerSecond) => costsBefore[segment] = millicores / bytesPerSecond;

    /// <summary>That cost ÷ the present one; 1 if either is unknown.</summary>
    public float Of(int segment, float millicores, float bytesPerSecond) =>
        costsBefore[segment] * bytesPerSecond / millicores is var gain && float.IsFinite(gain) ? Math.Clamp(gain, 1, Most) : 1;
}
