namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>The patterns of a cluster, each kind with the most frequent first.</summary>
internal sealed record FoundPatterns(IReadOnlyList<AccessLink> Links, IReadOnlyList<Clump> Clumps, IReadOnlyList<AccessChain> Chains);

/// <summary>
/// Searches live samples and imported logs. A live connection reaches one node, whose segments thus meet more often by chance. A log's
/// clients usually reach all nodes, so what the logs saw most of is judged by the logs alone.
/// </summary>
internal static class PatternSearch
{
    /// <summary>A log whose clients keep to one node in this share of their steps was recorded on the nodes.</summary>
    private const double BoundShare = 0.9;

    /// <param name="all">The live samples together with the logs.</param>
    /// <param name="imported">The logs alone; null if there are none.</param>
    /// <param name="hosts">The node that serves each segment; null if that is unknown.</param>
    public static FoundPatterns Run(AccessSketch all, AccessSketch? imported, IReadOnlyList<int>? hosts, PatternOptions options)
    {
        var logHosts = imported is not null && hosts is not null && KeepsToNodes(imported, hosts) ? hosts : null;
        var loggedLinks = imported is null ? [] : Clumps.Links(imported, options, logHosts);
        var sampledLinks = Clumps.Links(all, options, hosts).Where(link => !(imported?.Pair(link.One, link.Other).Sure > link.Weight / 2));
        var links = sampledLinks.UnionBy(loggedLinks, link => (link.One, link.Other))
            .OrderByDescending(link => link.Weight).Take(options.MaxLinks).ToList();

        var logged = imported is null ? [] : ChainFinder.Find(imported, options, logHosts);
        var isSpread = hosts?.Distinct().Skip(1).Any() == true;
        var sampled = ChainFinder.Find(all, options, hosts)
            .Where(chain => !(imported?.Chain([.. chain.Segments]).Sure > chain.Count / 2))
            .Where(chain => !logged.Any(whole => chain.Segments.All(whole.Segments.Contains)))
            .Select(chain => chain with { MayBeIncomplete = isSpread && chain.Segments.DistinctBy(s => hosts![s]).Count() == 1 });
        var chains = logged.Concat(sampled).OrderByDescending(chain => chain.Count).Take(options.MaxFound);
        return new(links, Clumps.Find(all, links, options), [.. chains]);
    }

    private static bool KeepsToNodes(AccessSketch log, IReadOnlyList<int> hosts)
    {
        var steps = log.Chains().Where(chain => chain.Segments.Length == 2).ToList();
        var within = steps.Where(step => hosts[step.Segments[0]] == hosts[step.Segments[1]]);
        return within.Sum(step => step.Entry.Count) >= BoundShare * steps.Sum(step => step.Entry.Count);
    }
}
