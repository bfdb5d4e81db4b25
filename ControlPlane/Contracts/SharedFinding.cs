namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A problem that the doctor found on several nodes, so that it is shown once.</summary>
/// <param name="Finding">Its fix has the lines of all those nodes.</param>
internal sealed record SharedFinding(Finding Finding, IReadOnlyList<string> Nodes)
{
    /// <summary>The worst first.</summary>
    public static IReadOnlyList<SharedFinding> Of(IEnumerable<NodeDiagnosis> nodes) =>
    [
        .. nodes.SelectMany(node => node.Findings, (node, finding) => (node.Node, Finding: finding))
            .GroupBy(found => found.Finding with { Fix = null }).Where(same => same.DistinctBy(found => found.Node).Count() > 1)
            .Select(same => new SharedFinding(
                same.Key with
                {
                    Fix = string.Join('\n', same.Select(f => f.Finding.Fix).OfType<string>().Distinct()) is { Length: > 0 } fix ? fix
                        : null,
                },
                [.. same.Select(found => found.Node).Distinct()]))
            .OrderByDescending(shared => shared.Finding.Level),
    ];

    /// <summary>The findings that only this node has.</summary>
    public static IEnumerable<Finding> Own(NodeDiagnosis node, IReadOnlyList<SharedFinding> shared) =>
        node.Findings.Where(own => !shared.Any(s => (s.Finding.Level, s.Finding.Problem) == (own.Level, own.Problem)));
}
