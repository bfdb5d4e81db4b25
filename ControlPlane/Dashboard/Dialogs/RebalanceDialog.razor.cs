using System.Text.Json;
using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning.Balancing;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>"Rebalance…": previews a plan that evens out the cluster, proposes it, and opens it.</summary>
public sealed partial class RebalanceDialog
{
    private const string Both = "CPU and memory", CpuOnly = "CPU", MemoryOnly = "Memory";

    private static readonly string[] Choices = [Both, CpuOnly, MemoryOnly];

    private readonly Deed deed = new();
    private string choice = Both;
    private BalanceProposal? preview;
    private string? problem;

    /// <summary>The operator who proposes the plan.</summary>
    [Parameter]
    public string By { get; set; } = "";

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [Inject]
    private IPlanBench Bench { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    private BalancedResource[] Resources => choice switch
    {
        CpuOnly => [BalancedResource.Cpu],
        MemoryOnly => [BalancedResource.Memory],
        _ => [BalancedResource.Cpu, BalancedResource.Memory],
    };

    internal static Task OpenAsync(IDialogService dialogs, string by) =>
        dialogs.ShowAsync<RebalanceDialog>("Rebalance", new DialogParameters<RebalanceDialog> { { x => x.By, by } }, DialogLook.Form);

    /// <inheritdoc/>
    protected override Task OnInitializedAsync() => PickAsync(Both);

    private async Task PickAsync(string picked)
    {
        choice = picked;
        preview = null;
        problem = null;
        BalanceProposal? found = null;
        var attempt = new Deed();
        await attempt.DoAsync(async () =>
        {
            (var outcome, found) = await Bench.PreviewRebalanceAsync(Resources, CancellationToken.None);
            return outcome.Done ? null : outcome.Detail;
        });

        // A later choice has its own preview under way.
        if (choice == picked)
        {
            preview = found;
            problem = attempt.Failure;
        }
    }

    private async Task ProposeAsync()
    {
        await deed.DoAsync(async () =>
        {
            var (outcome, _) = await Bench.RebalanceAsync(Resources, By, "", CancellationToken.None);
            if (outcome is not { Done: true, Id: { } id })
            {
                return outcome.Detail;
            }

            Dialog.Close();
            Navigation.NavigateTo(Urls.Plan(Labels.ShortId(id)));
            return null;
        });
        problem = deed.Failure;
    }

    private Task ShowCallAsync() =>
        ShowCallDialog.OpenAsync(Dialogs, new ApiCall("POST", "/api/v1/plans/rebalance", JsonSerializer.Serialize(new { by = Resources })));
}
