using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Load.History.Core;

/// <summary>One sight of the cluster, to be compared with the recorded map.</summary>
/// <param name="At">Model time.</param>
/// <param name="Grace">The longest time between two observations that is no gap.</param>
internal sealed record MapObservation(FleetState State, DateTimeOffset At, TimeSpan Grace)
{
    /// <summary>The layout of the previous observation; null if there was none in this process.</summary>
    public SlotLayout? FormerLayout { get; init; }

    /// <summary>Converts the real times of migrations.</summary>
    public Func<DateTimeOffset, DateTimeOffset> ToModel { get; init; } = static real => real;

    /// <param name="former">A shard that no node claims keeps its leader in this map, so that an election is one change.</param>
    public static MapSnapshot SnapshotOf(FleetState state, MapSnapshot? former)
    {
        var known = (former?.Shards ?? []).ToDictionary(shard => shard.Id);
        var names = state.Nodes.ToDictionary(node => node.Id, node => node.Member.Name);
        var alive = state.Nodes.Where(node => node.IsRunning).Select(node => node.Id).ToHashSet();
        return new MapSnapshot(state.Map.Owners, [.. state.Map.Shards.Select(PlacementOf)]);

        ShardPlacement PlacementOf(ShardInfo shard)
        {
            var claimed = state.ClaimedLeaderOf(shard.Id);

            // A silent node's last claim can outlive that of its successor.
            var isCurrent = claimed is { } id && alive.Contains(id);
            if (!isCurrent && known.TryGetValue(shard.Id, out var last))
            {
                return last with { Replicas = shard.Replicas };
            }

            var leader = claimed ?? shard.PreferredLeader;
            return new ShardPlacement(shard.Id, leader, names.GetValueOrDefault(leader) ?? leader.ToString(), shard.Replicas);
        }
    }

    /// <summary>Returns the timeline with this observation. It has one more version if the map has changed, or after a gap.</summary>
    public MapTimeline AddTo(MapTimeline? timeline)
    {
        var at = DateTimeOffset.FromUnixTimeMilliseconds(At.ToUnixTimeMilliseconds());
        var map = SnapshotOf(State, timeline?.Latest);
        if (timeline is null || timeline.Latest.Owners.Length != map.Owners.Length)
        {
            return new MapTimeline(map, [new MapVersion(at, [], [])], at) { Grace = Grace };
        }

        // Versions must ascend even if the clock was set back.
        var (before, seen) = (timeline.Latest, timeline.SeenUntil);
        var version = new MapVersion(at > seen ? at : seen.AddMilliseconds(1), OwnerDeltas(before, map), ShardDeltas(before, map))
        {
            UnobservedSince = at - seen > Grace ? seen : null,
        };
        var isRegrouped = FormerLayout is not null && FormerLayout != State.Layout;
        var moves = version.Owners.IsEmpty && !isRegrouped ? [] : Moves(before, map, seen - Grace);
        version = version with { Changes = [.. moves, .. LeaderChanges(version.Shards)] };
        if (version is { Owners: [], Shards: [], Changes: [], UnobservedSince: null })
        {
            return timeline with { SeenUntil = at > seen ? at : seen, Grace = Grace };
        }

        return new MapTimeline(map, timeline.Versions.Add(version), version.At) { Grace = Grace };
    }

    private static ImmutableArray<OwnerDelta> OwnerDeltas(MapSnapshot before, MapSnapshot after) =>
    [
        .. from segment in Enumerable.Range(0, after.Owners.Length)
           where before.Owners[segment] != after.Owners[segment]
           select new OwnerDelta(new SegmentId((ushort)segment), before.Owners[segment], after.Owners[segment]),
    ];

    private static ImmutableArray<ShardDelta> ShardDeltas(MapSnapshot before, MapSnapshot after)
    {
        var (old, current) = (before.Shards.ToDictionary(shard => shard.Id), after.Shards.ToDictionary(shard => shard.Id));
        return
        [
            .. old.Keys.Union(current.Keys).Select(id => new ShardDelta(id, old.GetValueOrDefault(id), current.GetValueOrDefault(id)))
                .Where(delta => delta.Before != delta.After),
        ];
    }

    private IEnumerable<MapChange> LeaderChanges(ImmutableArray<ShardDelta> deltas)
    {
        foreach (var (shard, before, after) in deltas)
        {
            if (before is not null && after is not null && before.Leader != after.Leader)
            {
                var claim = State.Find(after.Leader)?.Replicas.FirstOrDefault(replica => replica.Shard == shard);
                yield return new MapChange(MapChangeKind.Leader, shard, shard, before.LeaderName, after.LeaderName, [], SlotSet.Empty, null)
                {
                    IsHandover = claim?.FailedOver == false,
                };
            }
        }
    }

    private static string LeaderIn(MapSnapshot map, ShardId shard) => map.Shards.FirstOrDefault(s => s.Id == shard)?.LeaderName ?? "";

    private IEnumerable<MapChange> Moves(MapSnapshot before, MapSnapshot after, DateTimeOffset since)
    {
        var (layout, formerLayout, plans) = (State.Layout, FormerLayout ?? State.Layout, PlansOfMigrations(since));
        ShardId Source(int slot) => before.Owners[formerLayout.SegmentOf(slot).Value];
        ShardId Target(int slot) => after.Owners[layout.SegmentOf(slot).Value];
        return Enumerable.Range(0, Slot.Count).Where(slot => Source(slot) != Target(slot)).GroupBy(
            slot => (From: Source(slot), To: Target(slot), Plan: plans.GetValueOrDefault((layout.SegmentOf(slot), Target(slot)))),
            (move, slots) => new MapChange(
                MapChangeKind.Move, move.From, move.To, LeaderIn(before, move.From), LeaderIn(after, move.To),
                [.. slots.Select(layout.SegmentOf).Distinct()], SlotSet.Of(slots), move.Plan));
    }

    // The map can show a new owner before the migration shows its commit, so running migrations count too.
    private Dictionary<(SegmentId Segment, ShardId To), string?> PlansOfMigrations(DateTimeOffset since)
    {
        var plans = new Dictionary<(SegmentId, ShardId), string?>();
        var planOfMigration = new Dictionary<ulong, string?>();
        foreach (var migration in State.Migrations)
        {
            // A rollback has no plan of its own, and counts for the one whose move it undoes.
            planOfMigration[migration.Id] = migration.Base == 0 ? migration.PlanHash : planOfMigration.GetValueOrDefault(migration.Base);
            var isJustDone = migration is { Phase: MigrationPhase.Done, Log: [.., var end] }
                && ToModel(DateTimeOffset.FromUnixTimeMilliseconds(end.UnixMs)) >= since;
            if (isJustDone || !migration.Phase.IsEnded())
            {
                plans[(migration.Segment, migration.To)] = planOfMigration[migration.Id];
            }
        }

        return plans;
    }
}
