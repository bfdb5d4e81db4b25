using System.Numerics;
using ShardConsole.ControlPlane.Core.Episodes;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Value;

/// <summary>
/// The harm that one subject's load does over all of its scenarios, in <see cref="SlowSeconds"/>. Loads are arrays with one element for
/// each scenario. Added load always counts, but relief counts only in scenarios that exceeded the limit before the plan, and only if
/// one of those is a reason for a plan.
/// </summary>
/// <remarks>
/// A segment that exceeds the sharding threshold by itself does so on any shard. Counting that excess would make it pay to move every
/// nearly idle neighbour away. For a shard that is only a part of its node, the arrays therefore have a second half, from which the
/// harm is computed. There such a segment counts as the load that plans aim at.
/// </remarks>
internal sealed class Exposure
{
    /// <summary>The chance that a load turns out higher by the headroom. It makes a plan aim below the limit.</summary>
    private const float Underestimate = 0.25f;

    /// <summary>
    /// The weight of the squared demand beyond the capacity. It spreads a predicted peak that fits nowhere, which may be too high.
    /// </summary>
    private const float Tail = 0.02f;

    /// <summary>The weight of the squared load in a rank. It makes the emptier of two targets the better one.</summary>
    private const float Evenness = 0.002f;

    private readonly float[] weights;
    private readonly float[] rankWeights;
    private readonly float[] floors;
    private readonly float[] tails;
    private readonly float scale;
    private readonly float slope;
    private readonly float headroom;

    /// <summary>The index at which the loads that do harm begin.</summary>
    private readonly int judged;

    public Exposure(Subject subject, List<ScenarioSet> sets, Evaluation placement, PlanningOptions options)
    {
        var comfortZone = placement.Model.Input.Scores.ComfortZone;
        (Subject, Sets, Scenarios) = (subject, sets, [.. sets.SelectMany(set => set.Scenarios)]);
        (slope, headroom) = ((float)(comfortZone / SlowSeconds.Span(comfortZone)), (float)(1 / PlanLimits.Aim(options)));
        var length = (Scenarios.Length + Vector<float>.Count - 1) / Vector<float>.Count * Vector<float>.Count;
        judged = IsPartOfNode(subject, placement.Model) ? length : 0;
        (Baseline, weights, floors, scale) = (new float[judged + length], new float[length], new float[length], (float)(1 / subject.Limit));
        (tails, rankWeights) = (new float[length], new float[length]);
        tails.AsSpan(RangeOf(ScenarioKind.Forecast)).Fill(Tail);
        foreach (var (segment, role) in placement.CarriedBy(subject))
        {
            Add(Baseline, role, segment, 1);
        }

        Add(Baseline, FixedLoads(), 1);
        for (var k = 0; k < Scenarios.Length; k++)
        {
            rankWeights[k] = (float)Scenarios[k].Weight;
            weights[k] = Scenarios[k].IsLater ? 0 : rankWeights[k];
        }

        var isSource = Enumerable.Range(0, Scenarios.Length).Any(IsReason);
        for (var k = 0; k < length; k += Vector<float>.Count)
        {
            Rate(scale * new Vector<float>(Baseline, judged + k), k).CopyTo(floors, k);
        }

        foreach (var k in Enumerable.Range(0, Scenarios.Length).Where(k => isSource && IsOverload(k)))
        {
            floors[k] = 0;
        }
    }

    public Subject Subject { get; }

    public List<ScenarioSet> Sets { get; }

    /// <summary>Those of all sets, in their order.</summary>
    public Scenario[] Scenarios { get; }

    /// <summary>The loads before the plan. Do not modify.</summary>
    public float[] Baseline { get; }

    public static void Add(Span<float> sums, ReadOnlySpan<float> loads, float sign)
    {
        var k = 0;
        for (; k <= sums.Length - Vector<float>.Count; k += Vector<float>.Count)
        {
            (new Vector<float>(sums[k..]) + (sign * new Vector<float>(loads[k..]))).CopyTo(sums[k..]);
        }

        for (; k < sums.Length; k++)
        {
            sums[k] += sign * loads[k];
        }
    }

    public void Add(float[] sums, LoadRole role, int segment, float sign)
    {
        var offset = 0;
        foreach (var set in Sets)
        {
            var loads = set.Field.Means(role, segment);
            Add(sums.AsSpan(offset, set.Scenarios.Length), loads, sign);
            if (judged > 0)
            {
                AddCapped(sums.AsSpan(judged + offset, set.Scenarios.Length), loads, sign);
            }

            offset += set.Scenarios.Length;
        }
    }

    /// <summary>The loads without any segment.</summary>
    public float[] FixedLoads()
    {
        var loads = new float[Baseline.Length];
        foreach (var (k, scenario) in Scenarios.Index())
        {
            loads[k] = loads[judged + k] = (float)scenario.Fixed;
        }

        return loads;
    }

    /// <summary>The load in a scenario, as a ratio of the limit.</summary>
    public double Ratio(float[] loads, int scenario) => scale * loads[scenario];

    /// <summary>Whether a scenario is an overload that a plan may be made for.</summary>
    public bool IsReason(int scenario) => Scenarios[scenario].IsReason && weights[scenario] > 0 && IsOverload(scenario);

    /// <summary>The indexes of the scenarios of one kind.</summary>
    public Range RangeOf(ScenarioKind kind)
    {
        var offset = Sets.TakeWhile(set => set.Kind != kind).Sum(set => set.Scenarios.Length);
        return offset..(offset + (Sets.Find(set => set.Kind == kind)?.Scenarios.Length ?? 0));
    }

    /// <summary>The fall of the harm from one load to another. The rank also counts evenness, and all relief.</summary>
    public (double Saved, double Rank) Compare(float[] before, float[] after)
    {
        var (saved, rank) = (Vector<float>.Zero, Vector<float>.Zero);
        for (var k = 0; k < weights.Length; k += Vector<float>.Count)
        {
            var rankWeight = new Vector<float>(rankWeights, k);
            var (from, to) = (scale * new Vector<float>(before, judged + k), scale * new Vector<float>(after, judged + k));
            rank += rankWeight * Evenness * (from - to) * (from + to);

            // The search spends most of its time here, and most scenarios are harmless.
            if (Vector.LessThanOrEqualAll(headroom * Vector.MaxNative(from, to), Vector<float>.One))
            {
                continue;
            }

            var (floor, rateBefore, rateAfter) = (new Vector<float>(floors, k), Rate(from, k), Rate(to, k));
            saved += new Vector<float>(weights, k) * (Vector.MaxNative(floor, rateBefore) - Vector.MaxNative(floor, rateAfter));
            rank += rankWeight * (rateBefore - rateAfter);
        }

        return (Vector.Sum(saved), Vector.Sum(rank));
    }

    /// <summary>The harm that loads save against the baseline, in the scenarios of one kind.</summary>
    public double SavedIn(ScenarioKind kind, float[] loads)
    {
        float[] partly = [.. Baseline];
        loads.AsSpan(judged)[RangeOf(kind)].CopyTo(partly.AsSpan(judged)[RangeOf(kind)]);
        return Compare(Baseline, partly).Saved;
    }

    /// <summary>The harm that moves could still save.</summary>
    public double Relievable(float[] loads) => Compare(loads, new float[loads.Length]).Saved;

    private static bool IsPartOfNode(Subject subject, ClusterModel model) => !subject.IsNode && model.Leaders[subject.Owner] >= 0
        && subject.Limit < model.Resources[model.Leaders[subject.Owner]][0].Limit;

    private void AddCapped(Span<float> sums, ReadOnlySpan<float> loads, float sign)
    {
        var limit = (float)Subject.Limit;
        for (var k = 0; k < sums.Length; k++)
        {
            sums[k] += sign * (loads[k] > limit ? limit / headroom : loads[k]);
        }
    }

    private bool IsOverload(int scenario) => Ratio(Baseline, scenario) > Scenarios[scenario].Trigger + 1e-6;

    private Vector<float> Rate(Vector<float> ratio, int first)
    {
        var tail = new Vector<float>(tails, first);
        return ((1 - Underestimate) * Harm(ratio, tail)) + (Underestimate * Harm(headroom * ratio, tail));
    }

    // SlowSeconds.Rate with the tail, of a load that is given as a ratio of the limit.
    private Vector<float> Harm(Vector<float> ratio, Vector<float> tail)
    {
        var excess = Vector.MaxNative(Vector<float>.Zero, slope * (ratio - Vector<float>.One));
        var capped = Vector.MinNative(excess, Vector<float>.One);
        return (capped * ((2 * excess) - capped)) + (tail * (excess - capped) * (excess - capped));
    }
}
