using System.Globalization;
using ShardConsole.NodeAgent.Coordination.Recovery;

namespace ShardConsole.NodeAgent.Hosting.Recovery;

/// <summary>Tells the operator what a recovery brings back and what it may lose.</summary>
internal static class RecoveryReport
{
    private static readonly (SegmentOutcome Outcome, string Text)[] Losses =
    [
        (SegmentOutcome.Outdated, "Writes since their last migration, because only the former owner's copy survives"),
        (SegmentOutcome.Partial, "Some keys, because only an unfinished migration's copy survives"),
        (SegmentOutcome.Lost, "ALL KEYS, because no copy survives"),
    ];

    public static void Write(RecoveryPlan plan, IEnumerable<string> damages, TextWriter output)
    {
        var members = plan.Genesis.Members;
        output.WriteLine($"Cluster {plan.FormerClusterId}");
        output.WriteLine($"Survivors: {string.Join(", ", members.Select(m => m.Name))}");
        output.WriteLine($"Given up:  {(plan.LostMembers.IsEmpty ? "no known member" : string.Join(", ", plan.LostMembers))}");
        output.WriteLine();
        output.WriteLine($"{"shard",-7} {"replicas",-9} {"segments",8} {"keys",12}  {"last entry (UTC)",-20}  node");
        foreach (var shard in plan.Shards)
        {
            var replicas = $"{shard.Surviving} of {plan.Genesis.ReplicationFactor}";
            var (keys, last) = (shard.Segments.Sum(s => s.Keys), Time(shard.Source?.LastEntryMs ?? 0));
            output.WriteLine($"{shard.Shard,-7} {replicas,-9} {shard.Segments.Length,8} {keys,12}  {last,-20}  {members[shard.Host].Name}");
        }

        output.WriteLine();
        foreach (var damage in damages)
        {
            output.WriteLine(damage);
        }

        output.WriteLine("What may be lost:");
        output.WriteLine("- Acknowledged writes and deletes after each shard's last entry, if only the lost nodes had stored them.");
        foreach (var (outcome, text) in Losses)
        {
            if (plan.Slots(outcome) is { Count: > 0 } slots)
            {
                output.WriteLine($"- {text}, in {slots.Count} slots: {slots}");
            }
        }

        output.WriteLine("- Migrations, rollback windows and drains that were under way.");
        output.WriteLine("Writes that were never acknowledged may take effect.");
    }

    private static string Time(long unixMs) => unixMs <= 0
        ? "-"
        : DateTimeOffset.FromUnixTimeMilliseconds(unixMs).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);
}
