using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Health.Core;

/// <summary>A probe's wait, with what its server's counters show of that time.</summary>
/// <param name="Blockers">Empty if the counters of that time are unknown.</param>
/// <param name="Millicores">The server's mean CPU around it; null if that is unknown.</param>
internal sealed record ServerStall(ProbeWait Wait, IReadOnlyList<Blocker> Blockers, double? Millicores)
{
    /// <inheritdoc cref="StallEvidence.WasUnused"/>
    public bool WasUnused { get; init; }

    /// <summary>The blocker that accounts for most of it; otherwise null.</summary>
    public Blocker? Cause => Blockers.Where(blocker => 2 * blocker.Ms > Wait.Ms).MaxBy(blocker => blocker.Ms);

    public static ServerStall Of(ProbeWait wait, IReadOnlyList<ClientSample> samples)
    {
        // A counter grows when the work has ended, and a poll that waited too may be dated before that.
        var around = samples.Where(s => s.Evidence is not null && s.To >= wait.From.AddSeconds(-1) && s.From <= wait.To).ToList();
        var isMeasured = around.Count > 0 && around.TrueForAll(sample => sample.Evidence!.CpuMs is not null);
        var millicores = isMeasured ? around.Sum(sample => sample.Evidence!.CpuMs) / around.Sum(sample => sample.Seconds) : null;
        return new ServerStall(wait, [.. around.SelectMany(sample => sample.Evidence!.Blockers)], millicores)
        {
            WasUnused = around is [{ Evidence.WasUnused: true }, ..],
        };
    }
}
