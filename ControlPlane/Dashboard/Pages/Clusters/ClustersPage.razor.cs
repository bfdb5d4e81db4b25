using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Clusters;

/// <summary>This cluster and its peers, the worst first.</summary>
public sealed partial class ClustersPage
{
    private ClusterList list = new([], null);

    [Inject]
    private IClusterDirectory Source { get; set; } = null!;

    private string Answer
    {
        get
        {
            (string What, Func<ClusterBrief?, bool> Applies)[] kinds =
            [
                ("down", brief => brief?.Status == ClusterStatus.Down),
                ("unknown", brief => brief is null),
                ("degraded", brief => brief?.Status == ClusterStatus.Degraded),
                ("with an overload ahead", brief => brief?.NextOverloadAt is not null),
                ("with a plan waiting", brief => brief?.PlansWaiting > 0),
            ];
            var counts = kinds.Select(kind => (kind.What, Count: list.Items.Count(entry => kind.Applies(entry.Brief))))
                .Where(kind => kind.Count > 0).Select(kind => $"{kind.Count} {kind.What}").DefaultIfEmpty("none needs attention");
            return $"{Show.Of(list.Items.Count, "cluster")}: {string.Join(", ", counts)}.";
        }
    }

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        // Peers raise no event, so each load schedules the next.
        OnChanged();
        list = Source.All();
        return Task.CompletedTask;
    }

    private static string Count(int? count) => count is null ? Show.Nothing : $"{count}";

    private string Details(ClusterEntry entry)
    {
        var lastSeen = entry is { Brief: null, SeenAt: { } seen } ? $"Last response {Show.Duration(Time.GetUtcNow() - seen)} ago." : "";
        return $"{entry.Brief?.StatusReason} {entry.Problem} {lastSeen}".Trim();
    }
}
