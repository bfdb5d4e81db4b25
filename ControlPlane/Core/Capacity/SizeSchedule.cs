namespace ShardConsole.ControlPlane.Core.Capacity;

/// <summary>The bounds of a schedule of sizes.</summary>
/// <param name="Lead">The time from the start of a scale-out until the new primaries carry load.</param>
internal sealed record SizeRules(int Present, int Minimum, int Maximum, TimeSpan Lead)
{
    /// <summary>No scale-in starts before this time.</summary>
    public DateTimeOffset ShrinksFrom { get; init; } = DateTimeOffset.MinValue;
}

/// <summary>A change of size.</summary>
/// <param name="StartAt">The start of its step, which may lie a few minutes in the past.</param>
/// <param name="Until">The start of the next change, or the end of the outlook.</param>
internal sealed record SizeChange(DateTimeOffset StartAt, DateTimeOffset Until, int From, int To);

/// <summary>
/// Plans the sizes of a whole outlook together, by dynamic programming: the fewest server-hours that meet every need, with a price on
/// each resize. Only the first change is carried out, and the rest is planned again with the next forecast.
/// </summary>
/// <param name="Sizes">The primaries that are paid for in each step.</param>
internal sealed record SizeSchedule(IReadOnlyList<StepDemand> Steps, IReadOnlyList<Need> Needs, IReadOnlyList<int> Sizes, SizeRules Rules)
{
    /// <summary>A resize has to save as much as the whole cluster costs in this time, so large clusters resize no more often.</summary>
    private const double PriceHours = 0.1;

    public IEnumerable<SizeChange> Changes
    {
        get
        {
            int Before(int step) => step == 0 ? Rules.Present : Sizes[step - 1];
            int[] steps = [.. Enumerable.Range(0, Sizes.Count).Where(step => Sizes[step] != Before(step))];
            return steps.Select((step, i) => new SizeChange(
                Steps[step].Start, i + 1 < steps.Length ? Steps[steps[i + 1]].Start : Steps[^1].End, Before(step), Sizes[step]));
        }
    }

    public double ServerHours => Steps.Zip(Sizes, (step, size) => size * step.Span.TotalHours).Sum();

    /// <param name="steps">At least one.</param>
    public static SizeSchedule Of(IReadOnlyList<StepDemand> steps, SizeRules rules)
    {
        Need[] needs = [.. steps.Select(step => step.Need(rules.Minimum))];
        var tolerated = steps.Select(step => rules.Present >= rules.Minimum && step.Tolerates(rules.Present)).ToArray();

        // The maximum stops growth. It does not force a larger cluster below its need.
        var ceiling = Math.Max(rules.Maximum, rules.Present);
        int[] sizes = [.. needs.Select(need => Math.Min(ceiling, need.Primaries)).Append(rules.Present).Distinct().Order()];
        var costs = Array.ConvertAll(sizes, size => size == rules.Present ? 0 : double.PositiveInfinity);
        var origins = new int[steps.Count][];
        for (var k = 0; k < steps.Count; k++)
        {
            // A size has to carry what comes before a later scale-out could.
            int[] covered = [.. Enumerable.Range(k, steps.Count - k).TakeWhile(j => steps[j].Start < steps[k].End + rules.Lead)];
            bool Holds(int size) => Array.TrueForAll(
                covered, j => size >= Math.Min(ceiling, needs[j].Primaries) || (size == rules.Present && tolerated[j]));

            (costs, origins[k]) = Advance(sizes, costs, Array.ConvertAll(sizes, Holds), steps[k], rules);
        }

        var (path, state) = (new int[steps.Count], Array.IndexOf(costs, costs.Min()));
        for (var k = steps.Count - 1; k >= 0; k--)
        {
            (path[k], state) = (sizes[state], origins[k][state]);
        }

        return new SizeSchedule(steps, needs, path, rules);
    }

    /// <summary>The first step up to a time that a size does not tolerate; -1 if there is none.</summary>
    public int FirstShort(int size, DateTimeOffset until) =>
        Enumerable.Range(0, Steps.Count).FirstOrDefault(k => Steps[k].Start < until && !Steps[k].Tolerates(size), -1);

    private static (double[] Costs, int[] Origins) Advance(int[] sizes, double[] before, bool[] holds, StepDemand step, SizeRules rules)
    {
        var (costs, origins) = (new double[sizes.Length], new int[sizes.Length]);
        for (var to = 0; to < sizes.Length; to++)
        {
            (costs[to], origins[to]) = (holds[to] ? before[to] : double.PositiveInfinity, to);
            for (var from = 0; holds[to] && from < sizes.Length; from++)
            {
                // Leaving primaries are paid for while they drain.
                var drain = Math.Max(0, sizes[from] - sizes[to]) * rules.Lead.TotalHours / 2;
                var cost = before[from] + Math.Max(1, PriceHours * Math.Max(sizes[from], sizes[to])) + drain;
                if (cost < costs[to] && (from < to || step.End > rules.ShrinksFrom))
                {
                    (costs[to], origins[to]) = (cost, from);
                }
            }

            costs[to] += sizes[to] * step.Span.TotalHours;
        }

        return (costs, origins);
    }
}
