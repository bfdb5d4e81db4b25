using System.Reflection;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using Bunit;
using Microsoft.AspNetCore.Components;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Dashboard;

namespace ShardConsole.Components.Explorer;

/// <summary>Opens every page, follows each kind of link, presses buttons, and confirms or cancels the dialogs that they open.</summary>
internal sealed partial class ConsoleCrawler(ConsoleTab tab, RestCrawler rest, FaultLog faults, Random random, double thoroughness)
{
    /// <summary>The pages that have no parameter in their route.</summary>
    public static readonly string[] Pages =
    [
        .. typeof(Routes).Assembly.ExportedTypes.Where(type => !type.IsDefined(typeof(ExcludeFromInteractiveRoutingAttribute)))
            .SelectMany(type => type.GetCustomAttributes<RouteAttribute>()).Select(route => route.Template[1..])
            .Where(url => !url.Contains('{', StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    private const string Buttons = ":is(main, .segment-drawer, .bar) button:enabled";
    private const int MaxPresses = 12;

    // Libraries serve these three.
    private readonly HashSet<string> seen = [Urls.Jobs, Urls.Swagger, "swagger/v#/swagger.json"];

    public async Task CrawlAsync(IEnumerable<string> urls)
    {
        foreach (var url in urls)
        {
            await tab.OpenAsync(url);
            await ExploreAsync();
        }
    }

    [GeneratedRegex(@"(?<=plans/)\w+|\d+")]
    private static partial Regex Ids();

    [GeneratedRegex("not found|Unknown scope|Access denied|Showing the default view", RegexOptions.IgnoreCase)]
    private static partial Regex Missing();

    private static bool IsPressable(IElement button) => button.HasAttribute("blazor:onclick")
        || (button.GetAttribute("type") == "submit" && button.Closest("form")?.HasAttribute("blazor:onsubmit") == true);

    private bool IsDrawn(string kind) => seen.Add(Ids().Replace(kind, "#")) && random.NextDouble() < thoroughness;

    private async Task ExploreAsync()
    {
        var page = tab.Url.Split('?')[0];
        bool IsNew(IElement button) => IsPressable(button) && IsDrawn($"{page} {button.GetAttribute("aria-label")} {button.TextContent}");

        await FollowLinksAsync();
        for (var presses = 0; presses < MaxPresses && await tab.TryAsync(Buttons, IsNew, button => button.Click()); presses++)
        {
            await tab.CheckAsync();
            await CloseDialogsAsync();
            await FollowLinksAsync();
        }
    }

    private async Task CloseDialogsAsync()
    {
        if (tab.All(".mud-dialog").Count > 0 && random.Next(2) == 0)
        {
            await tab.TryAsync(".mud-dialog textarea", field => field.HasAttribute("blazor:oninput"), field => field.Input("a <reason>"));
            await tab.TryAsync(".mud-dialog :is(.filled, .danger):enabled", IsPressable, button => button.Click());
            await tab.CheckAsync();
        }

        await tab.TryAsync(".mud-dialog .mud-button-close", IsPressable, button => button.Click());
    }

    private async Task FollowLinksAsync()
    {
        var here = tab.Url;
        var links = tab.All("a[href]").Select(a => a.GetAttribute("href")!.Replace("http://localhost/", "", StringComparison.Ordinal))
            .Where(url => !url.StartsWith("https:", StringComparison.Ordinal) && !url.Contains('#', StringComparison.Ordinal))
            .Except(Pages).OrderBy(_ => random.Next()).Where(IsDrawn).ToList();
        foreach (var link in links)
        {
            if (!await LeadsSomewhereAsync(link))
            {
                faults.Add($"a dead link on {here}");
            }
        }

        if (tab.Url != here)
        {
            await tab.OpenAsync(here);
        }
    }

    private async Task<bool> LeadsSomewhereAsync(string link)
    {
        if (link.StartsWith("api/", StringComparison.Ordinal))
        {
            return await rest.GetAsync($"/{link}") is not null;
        }

        await tab.OpenAsync(link);
        return tab.All(".unheard").Count == 0 && !tab.All("h1, .face-empty b, .mud-alert").Any(text => Missing().IsMatch(text.TextContent));
    }
}
