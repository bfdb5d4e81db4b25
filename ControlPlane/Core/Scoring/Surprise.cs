using System.Globalization;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>A shard or node that is over its limit now although the forecast sees it inside: what a forecast must not keep from being answered.</summary>
/// <param name="Ratio">Measured load ÷ limit, above 1.</param>
/// <param name="Carried">The segments that it carries, each with its role.</param>
internal sealed record Surprise(string Words, double Ratio, IReadOnlyList<(int Segment, LoadRole Role)> Carried)
{
    /// <summary>Whether measured load takes any shard or node over its limit, and all surprises, shards first. A segment that was not measured counts as forecast.</summary>
    public static (bool IsOver, IReadOnlyList<Surprise> Surprises) Of(ScoreInput input, ScoringOptions options, LoadField field, IReadOnlySet<NodeId> alive)
    {
        var c = CultureInfo.InvariantCulture;
        var shards = input.Map.Shards.Select((s, i) => (s.Id, i)).ToDictionary(s => s.Id, s => s.i);
        var measured = new double[2, shards.Count];
        for (var s = 0; s < input.Map.SegmentCount; s++)
        {
            if (shards.TryGetValue(input.Map.Owners[s], out var shard))
            {
                measured[0, shard] += input.Measured.Of(LoadRole.Lead, s) ?? field.Means(LoadRole.Lead, s)[0];
                measured[1, shard] += input.Measured.Of(LoadRole.Follow, s) ?? field.Means(LoadRole.Follow, s)[0];
            }
        }

        var surprises = new List<Surprise>();
        var owned = OwnedSegments.Of(input.Map);
        var any = false;
        foreach (var shard in input.Map.Shards)
        {
            var load = measured[0, shards[shard.Id]];
            any |= load > options.ThresholdMillicores;
            if (load > options.ThresholdMillicores && owned.Of(shard.Id).Select(s => (s, LoadRole.Lead)).ToArray() is var carried && Foreseen(field, carried, 0) <= options.ThresholdMillicores)
            {
                surprises.Add(new Surprise(
                    string.Create(c, $"{shard.Id} is at {load:0} millicores (threshold {options.ThresholdMillicores:0})"), load / options.ThresholdMillicores, carried));
            }
        }

        ILookup<NodeId, (int Segment, LoadRole Role)>? hosted = null;
        foreach (var member in input.Members.Where(m => m.Alive && m.Member.Capacity.CpuMillicores > 0))
        {
            var limit = options.ComfortZone * member.Member.Capacity.CpuMillicores;
            double load = 0;
            foreach (var shard in input.Map.Shards)
            {
                load += Placement.RoleOf(member.Member.Id, shard, alive) is { } role ? measured[(int)role, shards[shard.Id]] : 0;
            }

            var basis = member.BaseMillicores;
            any |= load + basis > limit;
            if (load + basis > limit && (hosted ??= Placement.Hosted(input.Map, alive))[member.Member.Id].ToArray() is var carried && Foreseen(field, carried, basis) <= limit)
            {
                surprises.Add(new Surprise(string.Create(c, $"{member.Member.Name} is at {load + basis:0} millicores (comfort zone {limit:0})"), (load + basis) / limit, carried));
            }
        }

        return (any, surprises);
    }

    private static double Foreseen(LoadField field, IEnumerable<(int Segment, LoadRole Role)> carried, double basis)
    {
        var sum = new LoadSum(field, basis);
        foreach (var (segment, role) in carried)
        {
            sum.Add(role, segment);
        }

        return sum.Score(0);
    }
}
