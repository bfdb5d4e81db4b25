using ShardConsole.ControlPlane.Core.Episodes;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>The cluster's own record of predicted and real overloads. Safe for concurrent use.</summary>
internal interface IOverloadRecord
{
    /// <summary>Null until the cluster was measured.</summary>
    OverloadTally? Tally { get; }
}
