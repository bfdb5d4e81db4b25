using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Builds a plan's timeline from the histories of load and map, the latest forecast and the stored plans.</summary>
internal sealed class PlanTimelines(
    PlanStore plans, IFleet fleet, IHistoryReader history, IMapHistory maps, ScoreKeeper scores, CurrentFindings current, ModelClock clock)
    : IPlanTimelines
{
    private static readonly TimeSpan LeadIn = TimeSpan.FromHours(2);
    private static readonly TimeSpan LeadOut = TimeSpan.FromHours(3);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(54);

    private TimeSpan Horizon => TimeSpan.FromHours(scores.Options.HorizonHours);

    /// <inheritdoc/>
    public async Task<PlanTimeline?> OfAsync(string planId, PlanHotSpot hotSpot, CancellationToken cancellation)
    {
        var all = await plans.ListAsync(cancellation);
        var (state, board, now) = (fleet.State, scores.Newest, clock.GetUtcNow());
        if (all.FirstOrDefault(p => p.Id == planId) is not { } plan)
        {
            return null;
        }

        var changes = all.SelectMany(p => Changes(p, state.Map, now)).OrderBy(c => c.At).ToList();
        var own = changes.FindAll(c => c.Plan.Hash == plan.Id);
        var (from, end) = Window(plan, own.FirstOrDefault()?.At ?? (plan.State.IsEnded() ? plan.Plan.MadeAt : now));
        if (LoadOf(hotSpot, state, board, isCurrent: false) is not { } load)
        {
            return null;
        }

        // On a fast clock five minutes hold only seconds of measurement, which is too noisy to chart.
        var isCoarse = end - from > TimeSpan.FromHours(12) || clock.Factor > 60;
        var (to, step) = (end < now ? end : now, TimeSpan.FromMinutes(isCoarse ? 15 : 5));
        var lead = await history.ReadAsync(LoadMetric.Cpu, from, to, step, cancellation);
        var follow = hotSpot.IsNode ? await history.ReadAsync(LoadMetric.FollowerCpu, from, to, step, cancellation) : lead;

        var done = own.Select(c => c.Number);
        var eta = plan.State.IsEnded() ? PlanEta.Immediate(plan.Moves.Where(m => m.Outcome is null).Select(m => m.Number), now)
            : current.EtaOf(plan);
        var forecast = end > now && board?.Field.SegmentCount == state.Map.SegmentCount
            ? LoadOf(hotSpot, state, board, isCurrent: true)!.Forecast(plan.Plan, state.Map, done, eta, plan.Shown(board).Field, now, end)
            : [];
        var timeline = maps.Timeline;
        return new PlanTimeline(load.Measured(plan.Plan, timeline, changes, lead, follow, now), forecast, own.FirstOrDefault()?.At)
        {
            MapAssumed = Enumerable.Range(0, lead.Starts.Count).Any(column => timeline.IsAssumed(lead, column)),
        };
    }

    // It stops moving when the plan has run, so that the outcome stays on the page.
    private (DateTimeOffset From, DateTimeOffset End) Window(StoredPlan plan, DateTimeOffset start)
    {
        var planned = plan.Findings.PlannedUntil
            ?? plan.Plan.MadeAt + (plan.Findings.Basis is { IsMeasured: true } basis ? basis.Ahead : Horizon - LeadOut);
        var needed = plan.Findings.CrossesAt > planned ? plan.Findings.CrossesAt.Value : planned;
        var end = (needed > start ? needed : start) + LeadOut;
        return (plan.Plan.MadeAt - LeadIn is var from && end - from <= Longest ? from : end - Longest, end);
    }

    private static HotSpotLoad? LoadOf(PlanHotSpot hotSpot, FleetState state, ScoreBoard? board, bool isCurrent)
    {
        if (!hotSpot.IsNode)
        {
            return state.Map.Shards.FirstOrDefault(s => s.Id.ToString() == hotSpot.Name) is { } shard
                ? new HotSpotLoad(s => s.Id == shard.Id ? LoadRole.Lead : null, 0, 1) : null;
        }

        if (state.Nodes.FirstOrDefault(n => n.Member.Name == hotSpot.Name) is not { Member.Capacity.CpuMillicores: > 0 } node)
        {
            return null;
        }

        // In a map of the past, the preferred leader is the node that led.
        var up = state.Nodes.Where(n => n.IsServing).Select(n => n.Id).ToHashSet();
        return new HotSpotLoad(
            s => (isCurrent ? Placement.LeaderOf(s, up) : s.PreferredLeader) == node.Id ? LoadRole.Lead
                : s.Replicas.Contains(node.Id) ? LoadRole.Follow : null,
            board?.Nodes.FirstOrDefault(n => n.Node == node.Id)?.BaseMillicores ?? 0, node.Member.Capacity.CpuMillicores);
    }

    private static IEnumerable<PlacementChange> Changes(StoredPlan plan, ShardMap map, DateTimeOffset now)
    {
        foreach (var row in plan.Moves)
        {
            // A move that was rolled back counts as never made: only the time of its rollback is stored.
            if (MoveOutcome.HasMoved(row.Outcome))
            {
                yield return new PlacementChange(row.EndedAt ?? now, plan.Plan, row.Number);
            }
            else if (row is { Outcome: null, StartedAt: not null } && IsInMap(plan, row.Number, map))
            {
                // The rollout records a commit a moment after the map shows it.
                yield return new PlacementChange(now, plan.Plan, row.Number);
            }
        }
    }

    private static bool IsInMap(StoredPlan plan, int number, ShardMap map) => plan.Plan.TransferOf(number) is { } transfer
        ? map.Find(transfer.Shard)?.PreferredLeader == transfer.To
        : plan.Plan.Moves.ElementAtOrDefault(number - 1) is { } move && map.Owners.ElementAtOrDefault(move.Segment.Value) == move.To;
}
