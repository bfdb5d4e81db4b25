using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>Replica changes, which an operator may cancel, and round-trip times.</summary>
public sealed partial class MembershipCards
{
    private const int Most = 30;
    private const int MostTrips = 12;

    /// <summary>So many times the median is far.</summary>
    private const int FarFactor = 3;

    private List<MemberRow> members = [];
    private IReadOnlyList<ReplicaChangeRow> changes = [];

    [Inject]
    private IMemberQueries MemberQueries { get; set; } = null!;

    [Inject]
    private IMemberDesk Desk { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    private List<ReplicaChangeRow> Running => [.. changes.Where(c => c.EndedAt is null)];

    private List<MemberRow> Measured => [.. members.Where(m => m.RoundTrips.Count > 0).Take(MostTrips)];

    private int Far => members.Select(m => m.RoundTripMicros).Where(t => t > 0).Order().ToList() is { Count: > 0 } trips
        ? FarFactor * trips[trips.Count / 2] : int.MaxValue;

    private protected override Task LoadAsync(CancellationToken cancellation)
    {
        TakeFleet();
        members = [.. MemberQueries.Members()];
        changes = MemberQueries.ReplicaChanges();
        return Task.CompletedTask;
    }

    private async Task CancelAsync(ReplicaChangeRow change)
    {
        var title = $"Cancel the replica change of {change.Group}";
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, title },
            { x => x.Happens, (string[])[$"{change.Group} returns to its previous replicas.", "The new replica's data is deleted."] },
            { x => x.Clients, "If leadership has already moved, commands wait a few milliseconds. Otherwise no impact." },
            { x => x.Undo, "Request the change again. A running drain restarts it automatically, so cancel the drain instead." },
            { x => x.Call, new ApiCall("POST", $"/api/v1/replicas/{change.Id}/cancel", JsonSerializer.Serialize(new { reason = "…" })) },
            {
                x => x.Do,
                async reason => await Desk.CancelReplicasAsync(change.Id, UserName, reason, Gone) is { Done: false } no ? no.Detail : null
            },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(title, parameters, DialogLook.Form);
        if (await dialog.Result is { Canceled: false })
        {
            Snackbar.Tell($"Cancelled the replica change of {change.Group}");
        }

        await ReloadAsync();
    }

    private Task ShowChangesCallAsync() => ShowCallDialog.OpenAsync(Dialogs, new ApiCall("GET", "/api/v1/replicas"));
}
