using System.Security.Claims;
using System.Text.Json;
using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using MudBlazor.Services;
using ShardConsole.ControlPlane.Dashboard;
using ShardConsole.ControlPlane.Dashboard.Controls;
using ShardConsole.ControlPlane.Dashboard.Live;
using ShardConsole.ControlPlane.Dashboard.Text;

namespace ShardConsole.Components.Explorer;

/// <summary>The whole console with its router, layout and dialogs, rendered from a control plane's services.</summary>
internal sealed class ConsoleTab : BunitContext
{
    private readonly IRenderedComponent<Routes> root;
    private readonly FaultLog faults;
    private readonly Recorder created = new();
    private readonly HashSet<object?> serialized = new(ReferenceEqualityComparer.Instance);
    private int rendered;

    public ConsoleTab(IServiceProvider scope, Exploration viewer, FaultLog faults)
    {
        this.faults = faults;
        JSInterop.Mode = JSRuntimeMode.Loose;
        Services.AddLogging(logging => logging.AddProvider(faults)).AddMudServices().AddSingleton<IComponentActivator>(created)
            .AddSingleton(scope.GetRequiredService<TimeProvider>())
            .AddSingleton(scope.GetRequiredService<IAuthorizationService>())
            .AddSingleton(scope.GetRequiredService<IAuthorizationPolicyProvider>());
        Services.AddFallbackServiceProvider(scope);
        Assert.True(scope.GetRequiredService<DisplayZone>().TrySet(viewer.Zone));
        var user = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, "ops-1"), new(ClaimTypes.Role, viewer.Role)], "test"));
        root = Render<Routes>(parameters => parameters.AddCascadingValue(Task.FromResult(new AuthenticationState(user))));
    }

    public string Url => Navigation.ToBaseRelativePath(Navigation.Uri);

    private NavigationManager Navigation => Services.GetRequiredService<NavigationManager>();

    public IReadOnlyList<IElement> All(string selector) => [.. root.Nodes.QuerySelectorAll(selector)];

    public async Task OpenAsync(string url)
    {
        faults.Place = url;
        await root.InvokeAsync(() => Navigation.NavigateTo(Navigation.ToAbsoluteUri(url).AbsoluteUri));
        await CheckAsync();
    }

    /// <summary>Acts on the first match, without waiting for the dialog that this may open. False if there is no match.</summary>
    public Task<bool> TryAsync(string selector, Func<IElement, bool> isMeant, Action<IElement> act) => root.InvokeAsync(() =>
    {
        if (All(selector).FirstOrDefault(isMeant) is not { } element)
        {
            return false;
        }

        faults.Place = $"{Url} [{element.TextContent.Trim()}]";
        act(element);
        return true;
    });

    /// <summary>Waits for the data, renders them once more, and reads every text.</summary>
    public async Task CheckAsync()
    {
        await root.WaitForStateAsync(() => !created.Parts.Exists(part => part.IsLoading));
        await root.InvokeAsync(() =>
        {
            // Blazor notices two rows with the same key only when it compares two renders. It skips the parts that are gone.
            foreach (var part in created.Parts.Skip(rendered).ToList<IHandleEvent>())
            {
                _ = part.HandleEventAsync(EventCallbackWorkItem.Empty, null);
                rendered++;
            }

            foreach (var chart in created.Charts.Select(chart => chart.Model).Where(serialized.Add))
            {
                // As in the call to the browser, a NaN throws.
                JsonSerializer.Serialize(Stream.Null, chart);
            }

            ReadTexts();
        });
        if (Renderer.UnhandledException.IsCompleted)
        {
            throw new InvalidOperationException("The console has stopped.", await Renderer.UnhandledException);
        }
    }

    private void ReadTexts()
    {
        foreach (var element in All("*"))
        {
            var hasOwnText = element.ChildNodes.Any(node => node is IText text && !string.IsNullOrWhiteSpace(text.Data));
            faults.Read(hasOwnText ? element.TextContent : null);
            foreach (var attribute in element.Attributes.Where(attribute => !attribute.Name.Contains(':', StringComparison.Ordinal)))
            {
                faults.Read(attribute.Value);
            }
        }
    }

    // bUnit's own search would keep a copy of the markup of each component that it finds.
    private sealed class Recorder : IComponentActivator
    {
        public List<LiveComponent> Parts { get; } = [];

        public List<Chart> Charts { get; } = [];

        public IComponent CreateInstance(Type componentType)
        {
            var component = (IComponent)Activator.CreateInstance(componentType)!;
            Parts.AddRange(component is LiveComponent part ? [part] : []);
            Charts.AddRange(component is Chart chart ? [chart] : []);
            return component;
        }
    }
}
