using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Nodes;

/// <summary>Filling and emptying a primary. Both only propose a plan.</summary>
public sealed partial class FleetPage
{
    private const string NothingMovesYet = "No impact: no slot moves until the plan is approved.";

    [Inject]
    private IPlanBench Bench { get; set; } = null!;

    private bool MayPlanFor(NodeRow node) =>
        CanOperate && node is { IsPrimary: true, State: NodeHealth.Alive } && Queries.Summary().Controls.DrainsNodes;

    private async Task ProposeAsync(NodeRow node)
    {
        var outcome = await Bench.ForMemberAsync(node.Id, replicas: false, UserName, Gone);
        if (outcome is { Done: true, Id: { } plan })
        {
            Navigation.NavigateTo(Urls.Plan(Labels.ShortId(plan)));
        }
        else
        {
            Snackbar.Tell(outcome.Detail, Severity.Info);
        }
    }

    private async Task EmptyAsync(NodeRow node)
    {
        string[] happens =
        [
            $"{node.Name} receives no further slots.",
            $"A plan is proposed that moves its {Show.Of(node.SlotCount, "slot")} to other primaries, by predicted load and memory.",
            "The node stays in the cluster, by default as a replica. Remove it with the cluster's own tools.",
        ];
        var call = new ApiCall("POST", DrainPath(node), JsonSerializer.Serialize(new { reason = "…" }));
        var undo = "Cancel the drain at any time. Slots that have moved return only with a new plan.";
        if (await ConfirmAsync($"Drain {node.Name}", happens, undo, call, why => Desk.DrainAsync(node.Id, false, UserName, why, Gone)))
        {
            await ProposeAsync(node);
        }
    }

    private async Task StopEmptyingAsync(NodeRow node)
    {
        string[] happens = [$"{node.Name} can receive slots again.", "Slots that have moved stay where they are."];
        var call = new ApiCall("DELETE", $"{DrainPath(node)}?reason=why");
        await ConfirmAsync($"Cancel the drain of {node.Name}", happens, "Drain the node again.", call, Stop);
        await ReloadAsync();

        Task<Outcome> Stop(string why) => Desk.CancelDrainAsync(node.Id, UserName, why, Gone);
    }

    private async Task<bool> ConfirmAsync(string verb, string[] happens, string undo, ApiCall call, Func<string, Task<Outcome>> act)
    {
        var parameters = new DialogParameters<ReasonDialog>
        {
            { x => x.Verb, verb },
            { x => x.IsDestructive, false },
            { x => x.Happens, happens },
            { x => x.Clients, NothingMovesYet },
            { x => x.Undo, undo },
            { x => x.Call, call },
            { x => x.Do, async reason => await act(reason) is { Done: false } refused ? refused.Detail : null },
        };
        var dialog = await Dialogs.ShowAsync<ReasonDialog>(verb, parameters, DialogLook.Form);
        return await dialog.Result is { Canceled: false };
    }

    private static string DrainPath(NodeRow node) => $"/api/v1/members/{Uri.EscapeDataString(node.Name)}/drain";
}
