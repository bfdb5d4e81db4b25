using Microsoft.AspNetCore.Components;
using Microsoft.JSInterop;
using MudBlazor;
using ShardConsole.ControlPlane.Dashboard.Calls;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>Shows the REST call behind a page or an action, ready to copy.</summary>
public sealed partial class ShowCallDialog
{
    private static readonly string[] Languages = ["curl", "Python"];
    private string language = "curl";
    private bool copied;
    private int chosen;

    /// <summary>The call that reads what is shown, or that the dialog makes.</summary>
    [Parameter]
    [EditorRequired]
    public ApiCall Call { get; set; } = null!;

    /// <summary>Calls of the buttons beside it that act without asking first.</summary>
    [Parameter]
    public IReadOnlyList<NamedCall> Others { get; set; } = [];

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [Inject]
    private IJSRuntime Js { get; set; } = null!;

    private ApiCall Shown => chosen == 0 ? Call : Others[chosen - 1].Call;

    private string Text => language == "curl" ? Shown.ToCurl() : Shown.ToPython();

    /// <summary>Opens it.</summary>
    public static Task<IDialogReference> OpenAsync(IDialogService dialogs, ApiCall call, params IReadOnlyList<NamedCall> others) =>
        dialogs.ShowAsync<ShowCallDialog>(
            "API request", new DialogParameters<ShowCallDialog> { { x => x.Call, call }, { x => x.Others, others } },
            new DialogOptions { CloseOnEscapeKey = true, CloseButton = true, MaxWidth = MaxWidth.Small, FullWidth = true });

    private void Choose(int number) => (chosen, copied) = (number, false);

    private async Task CopyAsync() => copied = await Js.InvokeAsync<bool>("shardConsole.copy", Text);
}
