using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;

namespace ShardConsole.ControlPlane.Core.Planning.Goals;

/// <summary>Brings hot spots under their limits, with headroom; where that is impossible, lowers the worst.</summary>
internal static class OverloadGoal
{
    /// <param name="steps">The steps that are planned for.</param>
    public static void Pursue(LocalSearch search, int steps)
    {
        var over = search.Model.Input.IsUrgent ? search.Current.FullNodes() : search.Current.HotSpots(steps);
        Subject[] hot = [.. over.Where(search.Model.MayOffload)];
        var objective = ObjectiveOf(search, steps);
        var offloading = new Offloading(search, objective);

        // Where time counts, a small hot segment that takes its target over the limit beats copying many large ones.
        if (search.Model.Input.ExpectedSeconds is not null)
        {
            foreach (var cpu in hot.Where(source => source is { IsNode: true, Resource: null }))
            {
                Overflow(search, objective, cpu, null);
            }
        }

        // Only moves help a shard. They relieve its node too, which may then need no leader transfer.
        offloading.Move([.. hot.Where(source => !source.IsNode)], _ => 1);
        offloading.Transfer(hot, _ => 1);
        offloading.Move(hot, _ => 1);

        // Headroom comes last, so that it takes no room which an overloaded source needs.
        Subject[] relieved = [.. hot.Where(source => search.Current.Peak(source, steps) <= source.Limit + 1e-6)];
        offloading.Transfer(relieved, objective.Aim);
        offloading.Move(relieved, objective.Aim);
        foreach (var source in hot.Where(source => source.Resource != NodeResource.Memory && search.Current.IsHot(source, steps)))
        {
            Overflow(search, objective, source, null);
        }

        // A forecast that leaves a node saturated whatever the targets take is often too high. Spreading it evenly carries the highest
        // real peak, whereas sparing the targets gives up the source for sure.
        foreach (var source in hot.Where(source => source is { IsNode: true, Resource: null } && IsPredictedSaturated(source)))
        {
            var worst = search.Model.Subjects.Where(subject => subject.IsLimited).GroupBy(subject => (subject.IsNode, subject.Resource))
                .ToDictionary(kind => kind.Key, kind => kind.Max(subject => search.Current.Peak(subject, steps) / subject.Capacity));
            Overflow(search, objective, source, subject =>
                subject is { IsLimited: true, Resource: not NodeResource.Memory }
                    && worst[(subject.IsNode, subject.Resource)] is > 1 and var peak
                    ? (peak - PlanLimits.Margin) * subject.Capacity / subject.Limit
                    : 1);
        }

        search.Prune(objective);

        // Spreading for every burst that is only possible would double the copying on irregular load. An hourly step has
        // the mean error of its hour, which makes a short burst look certain.
        bool IsPredictedSaturated(Subject cpu) => Enumerable.Range(1, steps - 1).Any(k => search.Current.Likely(cpu, k) > cpu.Capacity
            && cpu.Field.SpanMinutes[k] < 60 && search.Current.SumOf(cpu) is var load && load.Sd(k) <= PlanLimits.Far * load.Mean(k));
    }

    /// <summary>
    /// Brings under its limit each hot spot that the plan's copies leave just over it. Those have paid at the mean, and the little
    /// that remains has to pay at the score only. With a wider margin, plans copy about a quarter more.
    /// </summary>
    public static void Finish(LocalSearch search, int steps)
    {
        var (model, planned) = (search.Model, search.Current);
        var sources = planned.Changes.Where(change => !change.IsTransfer).SelectMany(model.SourcesOf).Distinct()
            .Where(source => model.CopiesCanWait(source) && model.MayOffload(source) && planned.Baseline.IsHot(source, steps))
            .Where(source => planned.Peak(source, steps) <= (1 + PlanLimits.Margin) * source.Limit);
        new Offloading(search, Objective.ForOverload(steps, search.Options)).Move([.. sources], _ => 1);
    }

    private static Objective ObjectiveOf(LocalSearch search, int steps)
    {
        var (input, objective) = (search.Model.Input, Objective.ForOverload(steps, search.Options) with { GainsAtMean = true });
        if (input.ExpectedSeconds is null || !search.Model.Members.Any(node => node.IsSaturated))
        {
            return objective;
        }

        // The demand on a saturated node is a guess, and even load leaves the most room for its error.
        var aim = PlanLimits.Aim(search.Options);
        var even = double.MinNumber(aim, (Benefit.Utilisation(search.Current, 1).Mean + PlanLimits.Margin) / input.Scores.ComfortZone);
        return objective with { Aim = subject => subject is { IsNode: true, Resource: null } ? even : aim };
    }

    // Lets targets of the source's kind exceed their limit too, as long as they stay clearly below the source's present peak.
    private static void Overflow(LocalSearch search, Objective objective, Subject source, Func<Subject, double>? predicted)
    {
        var (start, input) = (search.Current, search.Model.Input);
        var peak = start.Peak(source, objective.Steps) / source.Capacity;
        var highest = Math.Min(peak - PlanLimits.Margin, source.IsNode ? PlanLimits.Full : double.MaxValue);
        double Ceiling(Subject subject) =>
            !subject.IsLimited || (subject.IsNode && (!source.IsNode || subject.Resource != source.Resource))
                ? 1
                : Math.Max(1, highest * subject.Capacity / subject.Limit);

        if (Ceiling(source) > 1)
        {
            var offloading = new Offloading(search, objective with
            {
                // Only an overload that is measured justifies one on a target now.
                Ceiling = source.Resource is not null || input.Scores.MeasuredOverloads.Any(over => over.Subject == source.Name)
                    || input.Scores.Reactive is not null ? Ceiling : _ => 1,
                ForecastCeiling = subject => Math.Max(Ceiling(subject), predicted?.Invoke(subject) ?? 1),
            });
            offloading.Transfer([source], _ => 1);
            offloading.Move([source], _ => 1);
            var relief = peak - (search.Current.Peak(source, objective.Steps) / source.Capacity);
            search.Current = relief >= (predicted is null ? PlanLimits.Margin : PlanLimits.Far) ? search.Current : start;
        }
    }
}
