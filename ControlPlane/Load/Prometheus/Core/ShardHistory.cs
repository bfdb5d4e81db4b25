using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;

namespace ShardConsole.ControlPlane.Load.Prometheus.Core;

/// <summary>The cluster's load in one step.</summary>
/// <param name="At">The start of the step, in Unix seconds.</param>
/// <param name="Values">For each metric, the value of each shard; or one value, the cluster's total.</param>
internal sealed record ShardStep(long At, IReadOnlyDictionary<LoadMetric, double[]> Values);

/// <summary>The history of each shard, through failovers, restarts and replaced servers.</summary>
/// <param name="Steps">Ascending, without the gaps.</param>
/// <param name="LayoutSince">The steps before this time have only totals, because the slots were placed differently then.</param>
internal sealed record ShardHistory(IReadOnlyList<ShardStep> Steps, long LayoutSince, PrometheusPreview Preview)
{
    private const int Step = ExporterHistory.StepSeconds, HourSteps = 3600 / Step;

    /// <exception cref="PrometheusException">The series do not fit the cluster, or have too many gaps.</exception>
    public static ShardHistory Of(ExporterHistory history, WatchedCluster cluster, string selector)
    {
        var match = new ServerMatch(history.Current, cluster, selector);
        var servers = new ServerTimelines(history, match, cluster);
        var (shards, steps, since) = (new Dictionary<string, int>(match.Shards), new List<ShardStep>(), 0L);
        var (former, crowded) = (new SortedSet<string>(StringComparer.Ordinal), 0);

        // Backwards, so that a replaced server inherits the shard that has no other primary.
        for (var step = history.Steps - 1; step >= 0; step--)
        {
            var (at, primaries) = (history.From + ((long)step * Step), servers.Primaries(step));
            var size = servers.ClusterSize(step) ?? cluster.Primaries.Count;
            since = since == 0 && size != cluster.Primaries.Count ? at + Step : since;
            Inherit(primaries, shards, cluster.Primaries.Count, since == 0);
            var holders = primaries.FindAll(
                name => servers.Value(Signal.Keys, name, step) is not 0 || shards.GetValueOrDefault(name, -1) >= 0);
            var groups = holders.GroupBy(name => shards.GetValueOrDefault(name, -1) is >= 0 and var shard ? (shard, "") : (-1, name))
                .ToList();
            var isToday = since == 0 && groups.Count == size && groups.TrueForAll(group => group.Key.Item1 >= 0);
            crowded = groups.Count > size && holders.Count(name => !shards.ContainsKey(name)) >= size ? crowded + 1 : 0;
            if (crowded > HourSteps)
            {
                throw new PrometheusException(
                    $"{selector} matches a second cluster before {Time(at + (crowded * Step))}. Narrow the selector, or read fewer days.");
            }

            if (isToday)
            {
                var values = servers.Values([.. groups.OrderBy(group => group.Key.Item1).Select(group => group.ToList())], step);
                values[LoadMetric.FollowerCpu] = [.. cluster.Primaries.Select((_, shard) => servers.ReplicaCpu(shards, shard, step))];
                since = steps is [.., var later] && HaveKeysMoved(values[LoadMetric.Keys], later.Values[LoadMetric.Keys]) ? later.At : 0;
                steps.Add(new ShardStep(at, since == 0 ? values : Totals(values)));
            }
            else if (holders.Count >= size && size > 0)
            {
                // During a failover a shard has two primaries. A server that once had another shard makes only the total known.
                List<List<string>> parts = groups.Count >= size ? [.. groups.Select(g => g.ToList())]
                    : [.. holders.Select(name => new[] { name }.ToList())];
                former.UnionWith(holders.Where(name => !shards.ContainsKey(name)));
                steps.Add(new ShardStep(at, Totals(servers.Values(parts, step))));
            }
        }

        steps.Reverse();
        List<string> doubts = [.. HistoryDoubt.Warnings(servers.Doubts, cluster.CapacityMillicores)];
        return new ShardHistory(steps, since, PreviewOf(steps, since, history, cluster, shards, doubts) with { Former = [.. former] });
    }

    private static void Inherit(List<string> primaries, Dictionary<string, int> shards, int count, bool isSameLayout)
    {
        if (isSameLayout && primaries.Where(name => !shards.ContainsKey(name)).ToList() is [var unknown]
            && Enumerable.Range(0, count).Except(primaries.Select(name => shards.GetValueOrDefault(name, -1))).ToList() is [var vacant])
        {
            shards[unknown] = vacant;
        }
    }

    // One shard lost a twentieth of its keys at once, and the others gained about as many.
    private static bool HaveKeysMoved(double[] before, double[] after)
    {
        if (before.Length != after.Length)
        {
            return false;
        }

        var lost = before.Zip(after, (was, now) => was - now > Math.Max(100, was / 20) ? was - now : 0).Sum();
        var gained = before.Zip(after, (was, now) => now > was ? now - was : 0).Sum();
        return lost > 0 && Math.Abs(gained - lost) < lost / 4;
    }

    private static Dictionary<LoadMetric, double[]> Totals(Dictionary<LoadMetric, double[]> values) =>
        values.ToDictionary(metric => metric.Key, metric => new[] { metric.Value.Sum() });

    private static PrometheusPreview PreviewOf(
        List<ShardStep> steps, long since, ExporterHistory history, WatchedCluster cluster, Dictionary<string, int> shards,
        List<string> doubts)
    {
        // Steps that were skipped as implausible may be the cause of the gaps.
        PrometheusException Refusal(string reason) => new(string.Join(' ', doubts.Prepend(reason)));

        if (steps.Count < HourSteps)
        {
            throw Refusal(
                $"Only {steps.Count * Step / 60} minutes have the CPU of every primary, and an import needs 60. "
                + "Check that every primary is scraped, or import later.");
        }

        var end = history.From + ((long)history.Steps * Step);
        var missing = 1 - (steps.Count * (double)Step / (end - steps[0].At));
        var (gapAt, gapSeconds) = steps.Zip(
            steps.Skip(1).Select(s => s.At).Append(end), (s, next) => (At: s.At + Step, Length: next - s.At - Step))
            .MaxBy(gap => gap.Length);
        var gaps = $"{Show.Percent(missing)} of the history lacks a primary's series, at most for {Show.Number(gapSeconds / 3600.0)} h "
            + $"from {Time(gapAt)}.";
        if (missing > 0.5)
        {
            throw Refusal($"{gaps} Check that every primary was scraped, or read only the days after the gap.");
        }

        string?[] warnings =
        [
            gapSeconds >= 3 * Step || missing > 0.02 ? $"{gaps} The forecast skips those times; check the scrape targets if they recur."
                : null,
            since > steps[0].At ? $"Slots moved at about {Time(since)}, so only the cluster's total is used before then." : null,
            end - steps[0].At < 2 * 86_400 ? "A daily pattern needs two days of history or more." : null,
        ];
        var split = steps.Select(step => step.Values[LoadMetric.Cpu]).Where(cpu => cpu.Length == cluster.Primaries.Count).ToList();
        return new PrometheusPreview(
            DateTimeOffset.FromUnixTimeSeconds(steps[0].At), DateTimeOffset.FromUnixTimeSeconds(steps[^1].At + Step),
            [
                .. cluster.Primaries.Select((primary, shard) => new PrometheusShard(
                    primary, [.. shards.Where(s => s.Value == shard).Select(s => s.Key).Order(StringComparer.Ordinal)],
                    split.Average(cpu => (double?)cpu[shard]) ?? double.NaN, split.Max(cpu => (double?)cpu[shard]) ?? double.NaN)),
            ],
            [], [.. doubts, .. warnings.OfType<string>()])
        {
            CapacityMillicores = cluster.CapacityMillicores,
        };
    }

    private static string Time(long seconds) =>
        FormattableString.Invariant($"{DateTimeOffset.FromUnixTimeSeconds(seconds):yyyy-MM-dd HH:mm} UTC");
}
