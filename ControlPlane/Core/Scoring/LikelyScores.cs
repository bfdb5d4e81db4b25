namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Gives the scores of the likely outlook their ranges, and their verdicts by <see cref="Likelihood"/>.</summary>
internal static class LikelyScores
{
    /// <param name="planned">The same placement with the planner's load scores.</param>
    public static ScoreBoard Of(ScoreBoard likely, ScoreBoard planned)
    {
        var (field, owned) = (likely.Field, OwnedSegments.Of(likely.Map));
        var hosted = Placement.Hosted(likely.Map, Placement.Alive(likely.Members));
        (DateTimeOffset? CrossesAt, PeakRange Range) Judge(string name, LoadSum sum, double limit, double highestScore)
        {
            var first = Likelihood.FirstOver(sum, limit, likely.OverNow.Contains(name));
            var range = Likelihood.RangeOf(sum, Scorer.PeakStep(sum.Scores(), field.StepCount), highestScore);
            return (first < 0 ? null : field.Starts[first], range);
        }

        ShardScore OfShard(ShardScore shard, ShardScore score)
        {
            var sum = LoadSum.Of(field, LoadRole.Lead, owned.Of(shard.Shard));
            var (crossesAt, range) = Judge(shard.Shard.ToString(), sum, likely.ThresholdMillicores, score.Peak);
            var riskAt = crossesAt is null ? score.CrossesAt ?? shard.CrossesAt : null;
            return shard with { CrossesAt = crossesAt, Range = range, RiskAt = riskAt };
        }

        NodeScore OfNode(NodeScore node, int index)
        {
            var (member, score, sum) = (likely.Members[index].Member, planned.Nodes[index], new LoadSum(field, node.BaseMillicores));
            foreach (var (segment, role) in hosted[node.Node])
            {
                sum.Add(role, segment);
            }

            var limit = member.Capacity.CpuMillicores > 0 ? likely.ComfortZone * member.Capacity.CpuMillicores : double.PositiveInfinity;
            var (crossesAt, range) = Judge(member.Name, sum, limit, score.Peak);
            var riskAt = crossesAt is null ? score.CrossesAt ?? node.CrossesAt : null;
            return node with { CrossesAt = crossesAt, Range = range, RiskAt = riskAt };
        }

        return likely with { Shards = [.. likely.Shards.Zip(planned.Shards, OfShard)], Nodes = [.. likely.Nodes.Select(OfNode)] };
    }
}
