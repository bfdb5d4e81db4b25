using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;

namespace ShardConsole.Unit.ControlPlane.Platform.Election;

internal static class Terms
{
    /// <summary>A term that was renewed just now.</summary>
    public static LeaseTerm Held(TimeProvider time)
    {
        var term = new LeaseTerm(new Lease(1, "a", "session", "token", time.GetUtcNow(), time.GetUtcNow() + Lease.Duration), time);
        term.Renew(LeaseTerm.Moment.Now(time));
        return term;
    }
}
