using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Approval.Core;

/// <summary>The answer of <see cref="StartGate"/>.</summary>
internal abstract record GateVerdict
{
    /// <summary>Why nothing may start, as a clause; null if it may.</summary>
    public abstract string? Reason { get; }

    public sealed record Open : GateVerdict
    {
        public override string? Reason => null;
    }

    /// <summary>Not now, but the plan continues by itself when the condition clears.</summary>
    public sealed record Hold(PlanWait Wait) : GateVerdict
    {
        public override string Reason => Wait.Detail;
    }

    /// <summary>The approval does not stand, so nothing more starts under it.</summary>
    public sealed record Lapsed(string Why) : GateVerdict
    {
        public override string Reason => Why;
    }

    /// <summary>A scheduled plan has missed its time.</summary>
    public sealed record Expired(string Why) : GateVerdict
    {
        public override string Reason => Why;
    }

    /// <summary>A constraint forbids this action.</summary>
    public sealed record Forbidden(string Why) : GateVerdict
    {
        public override string Reason => Why;
    }
}
