using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>Of a segment's drawer: what its load score is made of, and which segments it is asked together with.</summary>
public sealed partial class SegmentParts
{
    /// <summary>Neighbours shown, those asked most often with it first, and moves, the newest first.</summary>
    private const int Neighbours = 5;

    [Inject]
    private IScoreQueries Scores { get; set; } = null!;

    [Inject]
    private IPatternQueries Patterns { get; set; } = null!;

    [Inject]
    private IClusterQueries Queries { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private Text.DisplayZone Zone { get; set; } = null!;

    /// <summary>The segment's number.</summary>
    [Parameter]
    [EditorRequired]
    public int Segment { get; set; }

    /// <summary>The load score that the drawer shows above. The breakdown is read later, and has to add up to the same figure.</summary>
    [Parameter]
    [EditorRequired]
    public double ScoreNow { get; set; }

    private ScoreBreakdown? Score => Scores.Breakdown(new SegmentId((ushort)Segment));

    private List<MigrationRow> Moves => [.. Queries.Migrations().Where(m => m.Status.Segment.Value == Segment).OrderByDescending(m => m.Status.Id).Take(Neighbours)];

    // Share: of all its pairs that were seen.
    private List<(int Other, ShardId Shard, double Share, double Lift)> Together
    {
        get
        {
            var links = Patterns.LinkViews(Segment).Where(l => l.One.Value == Segment || l.Other.Value == Segment).ToList();
            var (all, owners) = (links.Sum(l => l.Count), Queries.Map().Owners);
            return
            [
                .. links.Select(l => (Other: l.One.Value == Segment ? l.Other.Value : l.One.Value, Link: l)).Where(l => l.Other < owners.Length)
                    .OrderByDescending(l => l.Link.Count).ThenBy(l => l.Other).Take(Neighbours).Select(l => ((int)l.Other, owners[l.Other], l.Link.Count / all, l.Link.Lift)),
            ];
        }
    }
}
