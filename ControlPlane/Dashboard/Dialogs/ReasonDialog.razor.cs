using Microsoft.AspNetCore.Components;
using MudBlazor;
using ShardConsole.ControlPlane.Dashboard.Calls;

namespace ShardConsole.ControlPlane.Dashboard.Dialogs;

/// <summary>Says what a destructive action does and asks for the reason. Focus starts on Back; Enter confirms nothing.</summary>
public sealed partial class ReasonDialog
{
    private string reason = "";
    private readonly Deed deed = new();

    /// <summary>The verb and its object, repeated on the button.</summary>
    [Parameter]
    public string Verb { get; set; } = "";

    /// <summary>What happens, in order.</summary>
    [Parameter]
    public IReadOnlyList<string> Happens { get; set; } = [];

    /// <summary>What speaks against the action; null if nothing does.</summary>
    [Parameter]
    public string? Warning { get; set; }

    /// <summary>What clients notice.</summary>
    [Parameter]
    public string Clients { get; set; } = "";

    /// <summary>How to undo it, and until when.</summary>
    [Parameter]
    public string Undo { get; set; } = "";

    /// <summary>Whether the button warns: for what takes something away.</summary>
    [Parameter]
    public bool IsDestructive { get; set; } = true;

    /// <summary>Whether a reason is needed; without one the audit tells what was done and by whom.</summary>
    [Parameter]
    public bool AsksReason { get; set; } = true;

    /// <summary>The call that does the same.</summary>
    [Parameter]
    public ApiCall? Call { get; set; }

    /// <summary>Does it, with the reason; answers why it failed, or null.</summary>
    [Parameter]
    public Func<string, Task<string?>>? Do { get; set; }

    [CascadingParameter]
    private IMudDialogInstance Dialog { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    private async Task DoAsync()
    {
        if (await deed.DoAsync(async () => Do is null ? null : await Do(reason.Trim())))
        {
            Dialog.Close(DialogResult.Ok(reason.Trim()));
        }
    }
}
