using System.Runtime.CompilerServices;
using ShardConsole.ControlPlane.Contracts.Maps;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary>The moves and leader changes during one column. GET /map/changes lists them one by one.</summary>
/// <param name="Column">Changes since the end of the last measured column count for that column.</param>
/// <param name="At">When the first one was observed, in Unix milliseconds.</param>
/// <param name="Segments">The number of segments that moved.</param>
/// <param name="Slots">The number of slots that moved.</param>
/// <param name="Unplanned">The number of changes without a plan: failovers, leader balancing and other tools' moves.</param>
/// <param name="Plans">The ids of their plans; at most four.</param>
/// <param name="FromRows">The rows that lost load. Empty if the column has too many changes to show them.</param>
/// <param name="ToRows">The rows that gained it.</param>
internal sealed record ChangeMark(
    int Column, long At, int Segments, int Slots, int LeaderChanges, int Unplanned, IReadOnlyList<string> Plans,
    IReadOnlyList<int> FromRows, IReadOnlyList<int> ToRows);

/// <summary>Marks the changes of the map. There is at most one mark per column, so a frame's size does not grow with the moves.</summary>
internal static class ChangeMarks
{
    private const int MaxPlans = 4;

    /// <summary>The changes of one frame whose rows are marked, the latest first. More would hide the load.</summary>
    private const int MaxRowMarks = 256;

    public static IReadOnlyList<ChangeMark> Of(HeatmapInput input, HeatmapOwners owners, IHeatmapGrid grid)
    {
        var (marks, changes, room) = (new List<ChangeMark>(), new List<MapChange>(), MaxRowMarks);
        var end = input.View.To < input.Now ? input.View.To.Value : input.Now;
        for (var column = input.FirstForecastColumn - 1; column >= 0; column--)
        {
            var start = input.Columns[column].Start.AddTicks(-1);
            if (Summarize(column, owners.Timeline.Between(start, end), owners, changes) is { } mark)
            {
                var count = input.View.Rows == HeatmapRows.Segments ? mark.Segments : changes.Count;
                if (count <= room)
                {
                    var rows = changes.SelectMany(grid.RowsOf).ToList();
                    mark = mark with { FromRows = Shown(rows.Select(r => r.From)), ToRows = Shown(rows.Select(r => r.To)) };
                    room -= count;
                }

                marks.Add(mark);
            }

            end = start;
        }

        marks.Reverse();
        return marks;
    }

    private static int[] Shown(IEnumerable<int> rows) => [.. rows.Where(row => row >= 0).Distinct().Order()];

    /// <param name="changes">Receives the changes that concern the view.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static ChangeMark? Summarize(int column, ReadOnlySpan<MapVersion> versions, HeatmapOwners owners, List<MapChange> changes)
    {
        changes.Clear();
        var (segments, slots, leaders, unplanned, plans) = (0, 0, 0, 0, new List<string>());
        long? at = null;
        foreach (var version in versions)
        {
            foreach (var change in version.Changes)
            {
                if (owners.IsPartial && !owners.Includes(change))
                {
                    continue;
                }

                changes.Add(change);
                at ??= version.At.ToUnixTimeMilliseconds();
                segments += change.Segments.Length;
                slots += change.Slots.Count;
                leaders += change.Kind == MapChangeKind.Leader ? 1 : 0;
                unplanned += change.Plan is null ? 1 : 0;
                if (change.Plan is { } plan && plans.Count < MaxPlans && !plans.Contains(plan))
                {
                    plans.Add(plan);
                }
            }
        }

        return at is null ? null : new ChangeMark(column, at.Value, segments, slots, leaders, unplanned, plans, [], []);
    }
}
