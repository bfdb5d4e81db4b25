using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>The facts of one moment, with what turning a decision into a plan needs besides.</summary>
internal sealed record ResizeSituation(ResizeFacts Facts, CapacityBasis Basis)
{
    /// <inheritdoc cref="ResizeRules.Removable"/>
    public IReadOnlyList<(int Primaries, IReadOnlyList<NamedServer> Servers)> Removable { get; init; } = [];

    /// <inheritdoc cref="ScalingOutlook.UnknownServer"/>
    public string? UnknownServer { get; init; }
}

/// <summary>Gathers the <see cref="ResizeFacts"/>. It decides nothing.</summary>
internal sealed class ResizeFactsReader(
    IFleet fleet, LoadIntake intake, ScoreKeeper scores, ForecastStore forecasts, EvidenceReader evidence, ScalingJournal journal,
    SettingsStore settings)
{
    /// <summary>All but what <see cref="IResizeTrials"/> adds; null until the cluster was measured.</summary>
    /// <param name="resizes">Newest first.</param>
    public async Task<ResizeSituation?> ReadAsync(IReadOnlyList<StoredPlan> resizes, CancellationToken cancellation)
    {
        // The evidence comes first. A report that arrives in between then makes it too cautious, and never too sure.
        var (known, values) = (await evidence.ReadAsync(cancellation), settings.Now.Values);
        if (CapacityBasis.Of(fleet, intake, scores, values, journal, known) is not { State: var state, Board: var board } basis)
        {
            return null;
        }

        var primaries = state.Nodes.Where(node => state.Map.Shards.Any(shard => shard.PreferredLeader == node.Id)).ToList();
        var doubted = board.Segments.Select((_, s) => board.Field.Means(LoadRole.Lead, s)[0] * (1.0 - board.Outlook.Trust[s])).Sum();
        var facts = new ResizeFacts(board.MadeAt, values, [.. basis.StepsWithBursts.Value.Select(known.LookBack.Cover)], basis.Rules, known)
        {
            SustainedSteps = [.. basis.Steps.Select(known.LookBack.Cover)],
            HasForecast = board.Reactive is null && forecasts.LatestResult(LoadMetric.Cpu)?.HistoryDays >= 1,
            ForecastDoubt = doubted / Math.Max(basis.Steps[0].Cpu.Total, basis.Steps[0].Cpu.Room),
            Nouns = NodeNouns.Of(fleet.Capabilities.HasPrimaries),
            AdviceOnly = state.AdviceOnly ?? state.BlockedSource,
            DownPrimary = fleet.Capabilities.HasPrimaries ? primaries.Find(node => !node.IsServing)?.Member.Name : null,
            DownServer = state.Nodes.FirstOrDefault(node => !node.IsServing)?.Member.Name,
            UnlimitedServer = state.Nodes.FirstOrDefault(n => n.LacksMemoryLimit || n.Member.Capacity.MemoryBytes <= 0)?.Member.Name,
            DataBytes = basis.SegmentBytes.Sum(),
            IsDraining = state.Draining.Count > 0,
            Ended = [.. resizes.Where(plan => plan.State.IsEnded()).Select(EndOf)],
            Failures = journal.Record.FailedScaleOuts,
            ScaleInFailures = journal.Record.FailedScaleIns,
        };
        return new ResizeSituation(facts, basis);
    }

    private static EndedResize EndOf(StoredPlan plan) => new(
        plan.Id, plan.Plan.Resize!, plan.State, plan.Log[^1].At, HasRun: plan.Log.Any(entry => entry.State == PlanState.Running),
        IsRefused: plan.State == PlanState.Rejected
            || plan.Log.Any(entry => entry is { State: PlanState.Halted, By: not (PlanJob.By or ResizeDriver.By) }),
        WasDue: !(plan.StartAt > plan.Log[^1].At));
}
