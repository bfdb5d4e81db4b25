using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>
/// Estimates when an open plan's actions will have run, from the gate's calendar and the copy limits. A proposed plan is taken to be
/// approved for its suggested start, and advice to be carried out at its time.
/// </summary>
/// <param name="clockFactor">Model seconds per real second.</param>
/// <param name="isOverNow">The scores show an overload that has begun, or have no forecast.</param>
internal sealed class EtaEstimate(
    StoredPlan plan, FleetState cluster, SettingsSnapshot settings, DateTimeOffset now, double clockFactor, bool isOverNow)
{
    /// <summary>Actions that end this early in a step count for it. It is the forecast's finest step.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(5);

    /// <summary>No plan can be in time for an overload that has begun. One that starts now and ends this soon is its remedy.</summary>
    private static readonly TimeSpan GraceInOverload = TimeSpan.FromHours(1);

    private readonly StartGate gate = new(cluster, settings, now, plan.State == PlanState.Proposed ? Mandate.Direct() : plan.Mandate);
    private readonly Dictionary<int, MigrationStatus> migrations = plan.MigrationsIn(cluster);
    private readonly List<PlanStage> stages = [];

    private bool IsHypothetical => plan.State == PlanState.Proposed || StartGate.IsAdvice(cluster, plan.Plan);

    private DateTimeOffset Due => plan.State != PlanState.Running && plan.StartAt > now ? plan.StartAt.Value : now;

    public PlanEta Run()
    {
        var open = plan.Moves.Where(row => row.Outcome is null).ToLookup(row => plan.HasBegun(row, migrations));
        if (open[true].Any() && !cluster.Halted)
        {
            Add([.. open[true]], now, now + Duration([.. open[true]]));
        }

        var unstarted = open[false].ToList();
        if (unstarted.Count == 0 && plan.Plan.Resize is null && !cluster.Halted)
        {
            return new PlanEta(null, stages, stages.LastOrDefault()?.End ?? now);
        }

        if (WhyUnknown(unstarted) is { } obstacle)
        {
            return new PlanEta(null, stages, null) { Obstacle = obstacle };
        }

        var waves = unstarted.GroupBy(DueOf).OrderBy(wave => wave.Key).ToList();
        var first = waves.FirstOrDefault()?.Key ?? Due;
        var isComplete = waves.TrueForAll(wave => TryAdd([.. wave], wave.Key));
        return new PlanEta(gate.Calendar.Opens(first), stages, isComplete ? stages.LastOrDefault()?.End : null)
        {
            Obstacle = gate.Calendar.WhyClosed(first)?.Detail,
        };
    }

    private string? WhyUnknown(List<PlanMoveRow> unstarted)
    {
        if (cluster.Halted && plan.State != PlanState.Proposed)
        {
            return $"rebalancing is paused by {cluster.HaltedBy}";
        }

        if (IsHypothetical)
        {
            return null;
        }

        if (gate.ForPlan is GateVerdict.Lapsed or GateVerdict.Expired or GateVerdict.Hold { Wait.Kind: PlanWaitKind.AdviceOnly }
            || gate.Calendar.Opens(Due) > gate.ExpiresAt)
        {
            return PlanWaits.Of(gate.ForPlan)!.Detail;
        }

        var forbidden = unstarted.Select(row => gate.ForAction(row.Number)).OfType<GateVerdict.Forbidden>().FirstOrDefault();
        return forbidden?.Why ?? (plan.Findings.Wait is { Kind: PlanWaitKind.NodeDown } wait ? wait.Detail : null);
    }

    private DateTimeOffset DueOf(PlanMoveRow row) => plan.OwnStartOf(row) is { } own && own > Due ? own : Due;

    private bool TryAdd(List<PlanMoveRow> wave, DateTimeOffset due)
    {
        var from = stages.LastOrDefault()?.End is { } busy && busy > due ? busy : due;
        if (gate.Calendar.Finishes(from, Duration(wave)) is not { } end)
        {
            return false;
        }

        Add(wave, gate.Calendar.Opens(due)!.Value, end);
        return true;
    }

    private void Add(List<PlanMoveRow> rows, DateTimeOffset start, DateTimeOffset end)
    {
        var isImmediate = end <= now + (isOverNow && start <= now + Grace ? GraceInOverload : Grace);
        stages.Add(new PlanStage(rows.ConvertAll(row => row.Number), end, isImmediate ? DateTimeOffset.MinValue : end - Grace));
    }

    private TimeSpan Duration(List<PlanMoveRow> rows)
    {
        var part = plan.Plan.Part(rows.Select(row => row.Number).ToHashSet());
        var left = part.Moves.Select(move => move with { Bytes = BytesLeft(move) });
        var seconds = PlanStalls.Seconds(part with { Moves = [.. left] }, cluster, settings.Planning);
        return TimeSpan.FromSeconds(Math.Min(clockFactor * seconds, TimeSpan.FromDays(StartLimit.MaxDays).TotalSeconds));
    }

    private long BytesLeft(Shared.Plans.Move move) =>
        plan.Reverts is not null && ClusterMoves.Reversible(cluster.Migrations, move.Segment, move.To) is not null ? 0
            : Math.Max(0, move.Bytes - (migrations.GetValueOrDefault(move.Number)?.CopiedBytes ?? 0));
}
