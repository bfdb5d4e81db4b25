using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Sharding.Incidents.Core;

/// <summary>Finds the conditions that the consistency checks of our own nodes show.</summary>
internal static class IntegrityConditions
{
    public static IEnumerable<Condition> Of(FleetState state)
    {
        foreach (var shard in state.Integrity.Shards)
        {
            var (name, page) = (shard.Shard.ToString(), new PageLink($"{Urls.Integrity}?state=differs&shard={shard.Shard}", "View check"));
            if (shard.Last is { Outcome: CheckOutcome.Unrepaired } failed)
            {
                var evidence = $"Mismatched buckets: {failed.Differences}, repaired: {failed.Repaired}. {failed.Detail}";
                var title = $"The replicas of {name} are inconsistent";
                yield return ConditionTable.Inconsistent.On("", title, "") with { Instance = name, Cause = evidence, Page = page };
            }
            else if (shard.Last is { Outcome: CheckOutcome.Repaired } repaired)
            {
                var wrong = (repaired.Listed.IsDefault ? [] : repaired.Listed).SelectMany(difference => difference.Wrong).Distinct()
                    .Select(node => state.Find(node)?.Member.Name ?? node.ToString()).Order(StringComparer.Ordinal);
                var nodes = string.Join(", ", wrong.DefaultIfEmpty("one of its nodes"));
                var evidence = $"{Show.Of(repaired.Differences, "bucket")} on {nodes} "
                    + $"differed from the majority. {ConditionTable.Repaired.Remedy}";
                var title = $"A replica of {name} was inconsistent and has been repaired";
                yield return ConditionTable.Repaired.On("", title, evidence) with { Instance = name, Page = page };
            }
        }

        if (state.Integrity.Orphans.Count is > 0 and var orphans)
        {
            var title = orphans == 1 ? "1 orphan segment found" : $"{orphans} orphan segments found";
            yield return ConditionTable.Orphans.On("", title, "A shard holds data that it does not own, outside any migration.") with
            {
                Page = new PageLink(Urls.Integrity, "View orphans"),
            };
        }
    }
}
