using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.JSInterop;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Calls;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Layout;
using ShardConsole.ControlPlane.Dashboard.Live;

namespace ShardConsole.ControlPlane.Dashboard.Controls;

/// <summary>Head of a page: title, answer line, Show call, Copy link, and the page's own buttons.</summary>
public sealed partial class PageHead : IDisposable
{
    private IDisposable? listening;
    private bool isAdministrator;

    /// <summary>The one h1.</summary>
    [Parameter]
    [EditorRequired]
    public string Title { get; set; } = "";

    /// <summary>The answer line.</summary>
    [Parameter]
    public RenderFragment? ChildContent { get; set; }

    /// <summary>Before the title, as a path.</summary>
    [Parameter]
    public RenderFragment? Before { get; set; }

    /// <summary>After the title: state, hash, age.</summary>
    [Parameter]
    public RenderFragment? Beside { get; set; }

    /// <summary>The page's own buttons.</summary>
    [Parameter]
    public RenderFragment? Actions { get; set; }

    /// <summary>The call that reads what the page shows.</summary>
    [Parameter]
    public ApiCall? Call { get; set; }

    /// <summary>The calls of the page's buttons that act without a dialog: a dialog shows its own.</summary>
    [Parameter]
    public IReadOnlyList<NamedCall> Calls { get; set; } = [];

    /// <summary>Whether the page offers its link; always true, except where its buttons need the room.</summary>
    [Parameter]
    public bool CopyLink { get; set; } = true;

    [CascadingParameter]
    private MainLayout? Shell { get; set; }

    [CascadingParameter]
    private Task<AuthenticationState>? Authentication { get; set; }

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    [Inject]
    private IJSRuntime Js { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private ISnackbar Snackbar { get; set; } = null!;

    [Inject]
    private IClusterQueries Queries { get; set; } = null!;

    [Inject]
    private Attention Attention { get; set; } = null!;

    // A page below another one has a path instead.
    private IEnumerable<SitePage> Siblings => SiteMap.Sections
        .Where(section => Before is null && section.Pages.Any(page => page.Title == Title)).SelectMany(section => section.Pages)
        .Where(page => page.Title == Title || page.IsShown(isAdministrator, Queries.Summary().Controls));

    private string TabTitle
    {
        get
        {
            var name = Queries.Summary().Name;
            return (Attention.Count > 0 ? $"({Attention.Count}) " : "") + Title + (name.Length > 0 ? " · " + name : "");
        }
    }

    /// <inheritdoc/>
    protected override void OnInitialized()
    {
        Attention.Changed += StateHasChanged;
        listening = Shell?.Listen(key =>
        {
            if (key == "c" && Call is not null)
            {
                _ = ShowCallAsync();
                return true;
            }

            if (key == "y")
            {
                _ = CopyAsync();
                return true;
            }

            return false;
        });
    }

    /// <inheritdoc/>
    protected override async Task OnParametersSetAsync() =>
        isAdministrator = Authentication is not null && (await Authentication).User.IsInRole(Roles.Administrator);

    private Task ShowCallAsync() => ShowCallDialog.OpenAsync(Dialogs, Call!, Calls);

    private async Task CopyAsync()
    {
        var copied = await Js.InvokeAsync<bool>("shardConsole.copy", Navigation.Uri);
        Snackbar.Tell(copied ? "Link copied" : "The browser blocked copying. The link is " + Navigation.Uri, copied ? Severity.Normal : Severity.Warning);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Attention.Changed -= StateHasChanged;
        listening?.Dispose();
    }
}
