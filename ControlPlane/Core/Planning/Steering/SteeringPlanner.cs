using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Steering;

/// <summary>
/// Leader balancing: the <see cref="Planner"/>'s search for the next minutes, with leader transfers only. A transfer copies nothing, so
/// it need not wait for an overload to last, nor for the moves that are under way.
/// </summary>
internal static class SteeringPlanner
{
    /// <summary>Kind of its plans.</summary>
    public const string Kind = "steering";

    /// <summary>The time that a plan is for.</summary>
    public static readonly TimeSpan Span = ForecastInput.Bucket;

    /// <summary>Whether the load score of some node leaves its comfort zone in that time. Cheap beside a plan.</summary>
    public static bool IsAnyoneAtRisk(ScoreBoard board) => board.Nodes.Any(node => node.CrossesAt <= board.MadeAt + Span);

    /// <summary>The plan, without sentences; null if no transfer is worth its price.</summary>
    public static PlanningResult? Run(PlanningInput input, PlanningOptions options)
    {
        if (input.LeadersStay)
        {
            return null;
        }

        var now = input with
        {
            BalancesLeaders = true,
            Until = input.Now + Span,
            Episodes = null,
            History = null,
            UnderWay = [.. input.UnderWay.Where(move => move.HasArrived)],

            // Every transfer starts the rest, whatever its cause.
            PastTransfers = [.. input.PastTransfers.Select(transfer => transfer with { Cause = TransferCause.Measured })],
        };
        var transfersOnly = options with
        {
            MaxBytes = 0,
            MinGainMinutes = 0,
            CoolDownMinutes = options.SteeringRestMinutes,
            ReturnTransferMinutes = 0,
        };
        var result = Planner.Run(now, transfersOnly);
        return result.Plan is null ? null : result with { Basis = result.Basis with { Ahead = Span }, Refusals = [] };
    }
}
