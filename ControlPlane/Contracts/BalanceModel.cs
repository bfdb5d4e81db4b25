using ShardConsole.ControlPlane.Core.Planning.Balancing;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>What evening out the cluster would do.</summary>
/// <param name="Id">The id of the proposed plan; null in a preview, and if nothing needs to move.</param>
/// <param name="Detail">The plan's reason, or why there is no plan.</param>
/// <param name="Transfers">The number of leader transfers.</param>
/// <param name="Seconds">The estimated duration, in real seconds.</param>
internal sealed record BalanceProposal(
    string? Id, string Detail, Balance Balance, int Moves, int Transfers, long Bytes, double Seconds, IReadOnlyList<string> Warnings)
    : IProposal
{
    /// <summary>The longest time for which a Valkey or Redis source is expected to stall, in ms; null if unknown.</summary>
    public double? ExpectedStallMs { get; init; }

    internal bool HasActions => Moves + Transfers > 0;
}

/// <summary>The response to a request to rebalance. The proposal is null if the request was refused.</summary>
internal sealed record BalanceResponse(Outcome Outcome, BalanceProposal? Proposal = null);
