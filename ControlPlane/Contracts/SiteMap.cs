using MudBlazor;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A page of the console.</summary>
/// <param name="Key">Second key of its sequence: "h" in "g h"; empty for none.</param>
/// <param name="Role">The least role that sees it.</param>
internal sealed record SitePage(string Title, string Url, string Key, string Role = Roles.Viewer)
{
    /// <summary>Other names by which the search finds it.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>A library serves it, so the browser has to load it instead of the router.</summary>
    public bool IsExternal { get; init; }

    /// <summary>Whether the title or an alias contains <paramref name="text"/> from the start of a word.</summary>
    public bool Matches(string text) =>
        Aliases.Prepend(Title).Any(name => $" {name}".Contains($" {text}", StringComparison.OrdinalIgnoreCase));

    public bool IsShown(bool administrator, FleetControls controls) => Url switch
    {
        Urls.Integrity => controls.ChecksIntegrity,
        Urls.Doctor => controls.Diagnoses,
        _ => administrator || Role != Roles.Administrator,
    };
}

/// <summary>An entry of the menu. It opens its first page, whose head links to the others.</summary>
internal sealed record SiteSection(string Title, string Icon, params SitePage[] Pages);

/// <summary>The pages, in the order of the menu: one table for the menu, the search, the keys and the help.</summary>
internal static class SiteMap
{
    public static readonly IReadOnlyList<SiteSection> Sections =
    [
        new("Overview", Icons.Material.Outlined.Home,
            new SitePage("Overview", Urls.Overview, "o") { Aliases = ["health", "alerts", "hot spots"] }),
        new("Heatmap", Icons.Material.Outlined.GridOn,
            new("Heatmap", Urls.Heatmap, "h"),
            new("Hot keys", Urls.Patterns, "t")
            {
                Aliases = ["hotkeys", "access patterns", "co-access groups", "key groups", "hash tags"],
            }),
        new("Nodes", Icons.Material.Outlined.Dns,
            new("Nodes", Urls.Fleet, "f") { Aliases = ["shards", "members", "zones", "replicas"] },
            new("Clients", Urls.Clients, "l") { Aliases = ["latency", "errors", "evictions"] },
            new("Integrity", Urls.Integrity, "y") { Aliases = ["consistency checks"] },
            new("Doctor", Urls.Doctor, "d")),
        new("Timeline", Icons.Material.Outlined.History,
            new("Timeline", Urls.Timeline, "w") { Aliases = ["incidents", "silences"] },
            new("Audit", Urls.Audit, "a")),
        new("Plans", Icons.Material.Outlined.ListAlt,
            new("Plans", Urls.Plans, "p"),
            new("Migrations", Urls.Migrations, "m") { Aliases = ["moves"] },
            new("What if", Urls.WhatIf, "")),
        new("Forecast", Icons.Material.Outlined.ShowChart,
            new("Forecast", Urls.Quality, "q") { Aliases = ["quality"] },
            new("Events", Urls.Events, "e") { Aliases = ["calendar"] },
            new("Import", Urls.Import, "i") { Aliases = ["query log", "query-log import", "Prometheus"] }),
        new("Capacity", Icons.Material.Outlined.StackedLineChart,
            new SitePage("Capacity", Urls.Capacity, "k") { Aliases = ["scaling", "sizing"] }),
        new("Settings", Icons.Material.Outlined.Tune,
            new("Settings", Urls.Settings, "s") { Aliases = ["policies", "webhooks"] },
            new("Users and API keys", Urls.Access, "u", Roles.Administrator),
            new("Control plane", Urls.Instances, "n") { Aliases = ["instances", "standby"] }),
        new("Help", Icons.Material.Outlined.HelpOutline,
            new("Concepts", Urls.Concepts, "") { Aliases = ["help", "glossary"] },
            new("API", Urls.Calls, "c") { Aliases = ["REST", "Swagger UI"] },
            new("Swagger UI", Urls.Swagger, "") { IsExternal = true },
            new("Background jobs", Urls.Jobs, "", Roles.Administrator) { IsExternal = true }),
    ];

    public static IEnumerable<SitePage> Pages => Sections.SelectMany(section => section.Pages);

    /// <summary>The page of a sequence's second key; null where no page has it.</summary>
    public static SitePage? OfKey(string key) => Pages.FirstOrDefault(page => page.Key == key);

    /// <summary>The section that a path belongs to; null if none does.</summary>
    /// <param name="path">Relative to the console's base, without a query.</param>
    public static SiteSection? SectionOf(string path) =>
        Sections.FirstOrDefault(section => section.Pages.Any(page => Urls.Rooted(page.Url) == $"/{path.Split('/')[0]}"));

    /// <summary>The pages that a role sees, without those that do not apply to the cluster.</summary>
    public static IEnumerable<SitePage> For(bool administrator, FleetControls controls) =>
        Pages.Where(page => page.IsShown(administrator, controls));
}
