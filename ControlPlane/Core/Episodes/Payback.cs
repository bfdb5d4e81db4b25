using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Episodes;

/// <summary>
/// Decides whether a plan for a measured overload is worth its price. The end of that load is unknown, so this is ski rental: the plan
/// runs once it would have paid for itself, had it run when the episode began.
/// </summary>
internal static class Payback
{
    /// <summary>Overloads that have lasted tend to last longer still, so a plan has to have earned only this share of its moves.</summary>
    private const double EarnedShare = 0.25;

    /// <summary>At most this much of an episode is replayed, since its load may have changed its keys.</summary>
    private const double ReplayedSeconds = 60;

    /// <summary>The time for which each single move has to pay.</summary>
    public static double ExpectedSeconds(Episode episode) => ReplayedSeconds + (episode.Seconds / EarnedShare);

    /// <param name="harms">By node: its harm so far, plus the forecast harm.</param>
    public static bool Pays(
        Plan plan, IReadOnlyDictionary<string, double> harms, EpisodeLog log, PlanningInput input, PlanningOptions options)
    {
        var (load, shift) = (ClusterLoad.Of(input.Scores), Shift.Of(plan));
        List<LoadSample> Samples(string node) =>
            load.Measured.Window?.Last(TimeSpan.FromSeconds(Math.Min(ReplayedSeconds, log.Of(node)!.Seconds) / load.Pace)) ?? [load.Newest];
        var replays = harms.Keys.SelectMany(Samples).Distinct()
            .ToDictionary(sample => sample, sample => (Without: load.Under(Shift.None, sample), With: load.Under(shift, sample)));

        // The share of a node's harm that the plan would have avoided, net of what it adds elsewhere.
        double Avoided(int node, List<LoadSample> samples)
        {
            double harm = 0, own = 0, net = 0;
            foreach (var (without, with) in samples.Select(sample => replays[sample]))
            {
                harm += load.HarmAt(without[node]);
                own += load.HarmAt(without[node]) - load.HarmAt(with[node]);
                net += without.Sum(load.HarmAt) - with.Sum(load.HarmAt);
            }

            return harm > 0 ? Math.Max(0, Math.Min(own, net)) / harm : 0;
        }

        // An earlier load that no plan helped must not count against the present one, which may pay by itself.
        double Saved(int node, string name)
        {
            var (all, most) = (Samples(name), Avoided(node, [load.Newest]));
            var present = all[(all.FindLastIndex(sample => replays[sample].Without[node] <= load.ComfortZone) + 1)..];
            var harm = Math.Min(harms[name], log.Of(name)!.Rate * load.Pace * present.Sum(sample => sample.Span.TotalSeconds));
            return Math.Max(harms[name] * Math.Min(most, Avoided(node, all)), harm * Math.Min(most, Avoided(node, present)));
        }

        var saved = load.Members.Select((node, i) => harms.ContainsKey(node.Member.Name) ? Saved(i, node.Member.Name) : 0).Sum();
        var others = load.Members.Where(node => node is { Alive: true, TakesLoad: true })
            .Select(node => Math.Min(1, Math.Sqrt(log.Of(node.Member.Name)?.Rate ?? 0))).Order().SkipLast(1).DefaultIfEmpty().Average();
        return saved >= SlowSeconds.PerPlan + (EarnedShare * SlowSeconds.Of(plan, input.Stalls, options))
            + (others * SlowSeconds.InFullCluster) + log.SurchargeOn(log.Of(harms.MaxBy(node => node.Value).Key)!);
    }
}
