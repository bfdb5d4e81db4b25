using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Patterns;

/// <summary>What an operator does about a clump: keeps one that is in one shard together, by a constraint that every plan respects, or asks for a plan that brings one together that is cut.</summary>
public sealed partial class PatternsPage
{
    [Inject]
    private ISettingsDesk Settings { get; set; } = null!;

    [Inject]
    private IPlanDesk Plans { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private List<NamedCall> Calls => !CanOperate || together.Count == 0 ? [] :
    [
        new("Keep together", new ApiCall("PUT", $"/api/v1/constraints/{Uri.EscapeDataString(NameOf(together[0]))}", JsonSerializer.Serialize(new { kind = "together", segments = together[0].Segments.Select(s => (int)s.Value) }))),
        new("Remove constraint", new ApiCall("DELETE", $"/api/v1/constraints/{Uri.EscapeDataString(NameOf(together[0]))}")),
        new("Co-locate", new ApiCall("POST", "/api/v1/plans", JsonSerializer.Serialize(new { segments = together[0].Segments.Select(s => (int)s.Value), together = true }))),
    ];

    // The clump's busiest segments may change from day to day; its first one names it well enough for a person.
    private static string NameOf(UsedTogether clump) => $"co-access group of segment {clump.Segments.Min()}";

    private ConstraintRule? KeptBy(UsedTogether clump) =>
        Settings.Current().Values.Constraints.FirstOrDefault(c => c is { Enabled: true, Kind: ConstraintKind.Pin or ConstraintKind.Together } && clump.Segments.All(s => c.Segments.Contains(s.Value)));

    private async Task KeepAsync(UsedTogether clump)
    {
        var (name, view) = (NameOf(clump), Settings.Current());

        // Groups can overlap, so a constraint of this name may hold other segments. They stay in it.
        var held = view.Values.Constraints.Where(c => c.Name == name).SelectMany(c => c.Segments);
        var rule = new ConstraintRule(name, ConstraintKind.Together, true, [.. held.Union(clump.Segments.Select(s => (int)s.Value))], [], "accessed together");
        await SaveAsync(view, [.. view.Values.Constraints.Where(c => c.Name != name), rule], "co-access group kept together", $"Constraint added: plans move these {Show.Of(clump.Segments.Count, "segment")} together or not at all");
    }

    private async Task ReleaseAsync(ConstraintRule rule)
    {
        var view = Settings.Current();
        await SaveAsync(view, [.. view.Values.Constraints.Where(c => c.Name != rule.Name)], "co-access constraint removed", $"Constraint “{rule.Name}” removed: plans may separate its segments");
    }

    private async Task SaveAsync(SettingsView view, IReadOnlyList<ConstraintRule> constraints, string reason, string said)
    {
        var outcome = await Settings.SaveAsync(view.Values with { Constraints = constraints }, view.Etag, UserName, reason, Gone);
        Snackbar.Tell(outcome.Done ? said : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
    }

    private async Task GatherAsync(IReadOnlyList<SegmentId> segments)
    {
        var outcome = await Plans.GatherAsync(UserName, segments, Gone);
        Snackbar.Tell(outcome.Done ? "Plan created" : outcome.Detail, outcome.Done ? Severity.Normal : Severity.Warning);
        if (outcome is { Done: true, Id: { } id })
        {
            Navigation.NavigateTo(Urls.Plan(Labels.ShortId(id)));
        }
    }
}
