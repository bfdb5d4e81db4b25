using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;

/// <summary>Whether a source's writes can be held, and for how long they will be.</summary>
internal static class HoldRules
{
    /// <summary>The copy of a usual server on a fast network.</summary>
    private const double MsPerKey = 0.003, MsPerByte = 1e-5;

    private const double FastestFactor = 0.5, SlowestFactor = 8;

    /// <summary>A shorter copy disappears in the rest of a hold.</summary>
    private const double LeastMeasurableMs = 30;

    /// <summary>A busy host adds this to a job of any size. Charged to the copy, it would make each job smaller than the last.</summary>
    private const double HostNoiseMs = 120;

    public static string? WhyHeld(Server source) => source.Latest is { Setup.Dialect: not MigrationDialect.None } poll
        ? EngineDefects.WhyHold(poll.Info, poll.Setup) : null;

    public static double CopyMs(long keys, long bytes, double factor) => factor * ((keys * MsPerKey) + (bytes * MsPerByte));

    /// <summary>A source's copy time relative to the usual one, after a held job. It rises quickly and falls slowly.</summary>
    public static double Learn(double factor, MoveStall expected, JobReport report)
    {
        if (report.OutlastedHold)
        {
            return Math.Min(2 * factor, SlowestFactor);
        }

        if (report is not { WasHeldThroughout: true, HeldMs: { } heldMs } || expected.CopyMs is not (>= LeastMeasurableMs and var copyMs))
        {
            return factor;
        }

        var measuredMs = Math.Max(1, heldMs - (expected.HoldMs - copyMs));
        var ratio = Math.Clamp(copyMs, measuredMs - HostNoiseMs, measuredMs) / copyMs;
        return Math.Clamp(factor * Math.Pow(Math.Max(ratio, FastestFactor), ratio > 1 ? 0.5 : 0.25), FastestFactor, SlowestFactor);
    }

    /// <summary>The rule of <see cref="MoveChecks"/> that a source whose writes have to be held allows that.</summary>
    public static IEnumerable<Objection?> MayHold(PairCase pair)
    {
        if (pair.From.Now!.Setup.Readiness?.HoldRefusal is not { } refusal || WhyHeld(pair.From) is not { } cause)
        {
            return [];
        }

        var fix = pair.From.Run($"ACL SETUSER {pair.Policy.User} '+{MoveReadiness.PauseRight}' '+{MoveReadiness.UnpauseRight}'");
        var problem = $"Its writes have to be held during a move, because it {cause}. {refusal.Problem}";
        return [Objection.Of(pair.From, new Finding(FindingLevel.Moves, problem, refusal.IsDenied ? fix : null))];
    }

    public static Obstacle Unavailable(Server source, string cause, Obstacle error) =>
        error with { Reason = $"The writes of {source.Name} have to be held, because it {cause}. {error.Reason}" };

    /// <summary>What the doctor says of a primary beyond the checks.</summary>
    public static IEnumerable<Finding> Findings(Server primary)
    {
        if (primary.Now is not { } now || primary.Line.Slots.Count == 0)
        {
            yield break;
        }

        if (WhyHeld(primary) is { } cause)
        {
            yield return new Finding(FindingLevel.Note, $"Its writes are held during each job, for a fraction of a second. It {cause}.");
        }

        if (now.Streams is { } streams && PendingEntries.WhyRefused(streams, now.Info, now.Info) is { } refusal)
        {
            yield return new Finding(FindingLevel.Moves, refusal);
        }
    }
}
