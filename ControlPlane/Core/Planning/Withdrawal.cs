namespace ShardConsole.ControlPlane.Core.Planning;

/// <summary>Why a plan that has not started is withdrawn.</summary>
internal enum Withdrawal
{
    /// <summary>Its overload began before its start.</summary>
    Overtaken,

    /// <summary>It has low priority, and a limit is at stake.</summary>
    GivesWay,

    NoLongerPossible,
    BenefitTooSmall,
}
