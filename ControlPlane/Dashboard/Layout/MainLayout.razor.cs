using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.JSInterop;
using MudBlazor;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard.Dialogs;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.ControlPlane.Dashboard.Layout;

/// <summary>Bar, menu and page. Shows nothing before it knows the browser's time zone, so that no time jumps.</summary>
public sealed partial class MainLayout
{
    private readonly List<Func<string, bool>> listeners = [];
    private readonly List<IJSObjectReference> modules = [];
    private IJSObjectReference? charts;
    private DotNetObjectReference<MainLayout>? self;
    private bool ready;
    private bool isOver;
    private bool menuOpen = true;

    /// <summary>Who looks; null in tests that do not care.</summary>
    [CascadingParameter]
    private Task<AuthenticationState>? Authentication { get; set; }

    [Inject]
    private IJSRuntime Js { get; set; } = null!;

    [Inject]
    private NavigationManager Navigation { get; set; } = null!;

    [Inject]
    private DisplayZone Zone { get; set; } = null!;

    [Inject]
    private LiveState Live { get; set; } = null!;

    [Inject]
    private IClusterQueries Queries { get; set; } = null!;

    [Inject]
    private IDialogService Dialogs { get; set; } = null!;

    /// <summary>"system", "dark" or "light".</summary>
    public string ThemeMode { get; private set; } = "system";

    /// <summary>How high the rows of tables are: "compact", "normal" or "comfortable".</summary>
    public string Rows { get; private set; } = "normal";

    private string SkipLink => new Uri(Navigation.Uri).PathAndQuery + "#content";

    /// <summary>Lets a component answer single keys ("A", "c", "/"); it says whether it took the key. Dispose what this returns.</summary>
    public IDisposable Listen(Func<string, bool> listener)
    {
        listeners.Add(listener);
        return new Listening(() => listeners.Remove(listener));
    }

    /// <summary>Opens or closes the menu.</summary>
    public void ToggleMenu()
    {
        menuOpen = !menuOpen;
        StateHasChanged();
    }

    /// <summary>Chooses the theme and remembers it in the browser.</summary>
    public async Task SetThemeAsync(string mode)
    {
        ThemeMode = mode;
        await Js.InvokeVoidAsync("shardConsole.setTheme", mode);
        StateHasChanged();
    }

    /// <summary>Chooses how high rows are and remembers it in the browser.</summary>
    public async Task SetRowsAsync(string rows)
    {
        Rows = rows;
        await Js.InvokeVoidAsync("shardConsole.setRows", rows);
        StateHasChanged();
    }

    /// <summary>Called by js/keys.js for a key outside of inputs, or for a sequence such as "g h".</summary>
    [JSInvokable]
    public async Task OnKey(string key)
    {
        for (var i = listeners.Count - 1; i >= 0; i--)
        {
            if (listeners[i](key))
            {
                return;
            }
        }

        if (key.StartsWith("g ", StringComparison.Ordinal))
        {
            if (key.Length > 2 && SiteMap.OfKey(key[2..]) is { } page)
            {
                Navigation.NavigateTo(page.Url);
            }
        }
        else if (key == "l")
        {
            Live.Toggle(Queries.Summary().Now);
            StateHasChanged();
        }
        else if (key == "t")
        {
            charts ??= await Js.InvokeAsync<IJSObjectReference?>("import", "./js/chart-table.js");
            await (charts?.InvokeVoidAsync("toggleTables") ?? ValueTask.CompletedTask);
        }
        else if (key == "?")
        {
            await Dialogs.ShowAsync<KeysDialog>("Keyboard shortcuts", new DialogOptions { CloseOnEscapeKey = true, CloseButton = true });
        }
    }

    /// <summary>Called by js/press.js behind a press: the answer says that the server has taken it.</summary>
    [JSInvokable]
    public bool Echo() => ready;

    /// <summary>Called by js/theme.js when the tab is hidden or seen again.</summary>
    [JSInvokable]
    public void OnSeen(bool seen) => Live.Hide(!seen);

    /// <summary>Where the session has ended, all that was open goes at once, with whatever it could still do; then the browser is sent to sign in again.</summary>
    protected override async Task OnParametersSetAsync()
    {
        if (isOver || Authentication is null || (await Authentication).User.Identity is { IsAuthenticated: true })
        {
            return;
        }

        isOver = true;
        Navigation.NavigateTo($"{Urls.SignIn}?error=expired&return={Uri.EscapeDataString(new Uri(Navigation.Uri).PathAndQuery)}", forceLoad: true);
    }

    /// <inheritdoc/>
    protected override async Task OnAfterRenderAsync(bool firstRender)
    {
        if (!firstRender)
        {
            return;
        }

        self = DotNetObjectReference.Create(this);
        var browser = await Js.InvokeAsync<BrowserFacts?>("shardConsole.start", self);
        ThemeMode = browser?.Theme ?? "system";
        Rows = browser?.Rows ?? "normal";
        Zone.TrySet(browser?.Zone);
        menuOpen = browser?.Wide ?? true;
        Live.Hide(browser is { Seen: false });
        foreach (var name in new[] { "keys", "press" })
        {
            if (await Js.InvokeAsync<IJSObjectReference?>("import", $"./js/{name}.js") is { } module)
            {
                modules.Add(module);
                await module.InvokeVoidAsync("start", self);
            }
        }

        ready = true;
        StateHasChanged();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var module in modules)
            {
                await module.InvokeVoidAsync("stop");
                await module.DisposeAsync();
            }

            await (charts?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
        catch (JSDisconnectedException)
        {
            // The browser is gone and took the module with it.
        }

        self?.Dispose();
    }

    private sealed record BrowserFacts(string Theme, string Rows, string Zone, bool Wide, bool Seen);

    private sealed class Listening(Action stop) : IDisposable
    {
        public void Dispose() => stop();
    }
}
