using System.Globalization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Api.Operations;

/// <summary>What takes long and is kept elsewhere, as operations: drains and changes of replicas by the cluster itself, the newest backtest by its desk. A drain that has ended is no longer known.</summary>
internal sealed class ClusterOperations(IMemberQueries queries, IMemberDesk members, IBacktestDesk backtests)
{
    /// <summary>Beginning of the ids of drains; the member's id follows.</summary>
    public const string Drain = "drain-";

    /// <summary>Beginning of the ids of changes of replicas.</summary>
    public const string Replicas = "replicas-";

    /// <summary>Id of the newest backtest: one runs at a time.</summary>
    public const string Backtest = "backtest";

    private const string Reason = "the operation was cancelled";

    /// <summary>All that are known, in no order.</summary>
    public IEnumerable<OperationView> List() =>
    [
        .. queries.Members().Where(m => m.Stage is MemberStage.Draining or MemberStage.Drained && m.Progress is not null).Select(Of),
        .. queries.ReplicaChanges().Select(Of),
        .. backtests.Newest is { } run ? new[] { Of(run) } : [],
    ];

    /// <summary>Cancels one of them that runs.</summary>
    public async Task<Outcome> CancelAsync(OperationView running, string by, CancellationToken cancellation) => running.Kind switch
    {
        "drain" when queries.Member(running.Id[Drain.Length..]) is { } member => await members.CancelDrainAsync(member.Id, by, Reason, cancellation),
        "replicas" => await members.CancelReplicasAsync(ulong.Parse(running.Id.AsSpan(Replicas.Length), CultureInfo.InvariantCulture), by, Reason, cancellation),
        "backtest" => backtests.Cancel(),
        _ => new Outcome("not-found", $"Operation {running.Id} no longer exists."),
    };

    private static OperationView Of(MemberRow member)
    {
        var (progress, isDone) = (member.Progress!, member.Stage == MemberStage.Drained);
        return new OperationView(
            $"{Drain}{member.Id}", "drain", $"Drain of {member.Name}", isDone ? OperationState.Done : OperationState.Running, progress.Ratio, null, progress.Waiting,
            $"/api/v1/members/{Uri.EscapeDataString(member.Name)}", progress.By, progress.BeganAt ?? DateTimeOffset.UnixEpoch);
    }

    private static OperationView Of(ReplicaChangeRow change)
    {
        var state = change.Phase switch { ReplicaPhase.Done => OperationState.Done, ReplicaPhase.Cancelled => OperationState.Cancelled, _ => OperationState.Running };
        return new OperationView(
            $"{Replicas}{change.Id}", "replicas", $"Replica change of {change.Group}", state, change.Ratio, null, change.Waiting, $"/api/v1/replicas/{change.Id}", change.By, change.BeganAt);
    }

    private static OperationView Of(BacktestRun run)
    {
        var state = run.IsRunning ? OperationState.Running : run.IsCancelled ? OperationState.Cancelled : run.Failure is null ? OperationState.Done : OperationState.Failed;
        return new OperationView(
            Backtest, "backtest", "Backtest", state, run.Progress, state == OperationState.Failed ? "failed" : null, run.Failure ?? "", "/api/v1/forecasts/backtest", run.By, run.AskedAt);
    }
}
