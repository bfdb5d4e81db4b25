using MudBlazor;

namespace ShardConsole.ControlPlane.Contracts;

/// <summary>A page of the console.</summary>
/// <param name="Group">Its heading in the menu; empty for a page that the top bar links to.</param>
/// <param name="Key">Second key of its sequence: "h" in "g h"; empty for none.</param>
/// <param name="Role">The least role that sees it.</param>
internal sealed record SitePage(string Group, string Title, string Url, string Icon, string Key, string Role = Roles.Viewer)
{
    /// <summary>Other names by which the search finds it.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Whether the title or an alias contains <paramref name="text"/> from the start of a word.</summary>
    public bool Matches(string text) => Aliases.Prepend(Title).Any(name => $" {name}".Contains($" {text}", StringComparison.OrdinalIgnoreCase));
}

/// <summary>The pages, in the order of the menu: one table for the menu, the search, the keys and the help.</summary>
internal static class SiteMap
{
    /// <summary>The pages of the menu.</summary>
    public static readonly IReadOnlyList<SitePage> Pages =
    [
        new("Monitor", "Overview", Urls.Overview, Icons.Material.Outlined.Home, "o") { Aliases = ["health", "alerts", "hot spots"] },
        new("Monitor", "Heatmap", Urls.Heatmap, Icons.Material.Outlined.GridOn, "h"),
        new("Monitor", "Shards and nodes", Urls.Fleet, Icons.Material.Outlined.Dns, "f") { Aliases = ["members", "zones", "replicas"] },
        new("Monitor", "Hot keys", Urls.Patterns, Icons.Material.Outlined.LocalFireDepartment, "t") { Aliases = ["hotkeys", "access patterns", "co-access groups", "key groups", "hash tags"] },
        new("Monitor", "Clients", Urls.Clients, Icons.Material.Outlined.Speed, "l") { Aliases = ["latency", "errors", "evictions"] },
        new("Monitor", "Timeline", Urls.Timeline, Icons.Material.Outlined.History, "w") { Aliases = ["incidents", "silences"] },
        new("Rebalance", "Plans", Urls.Plans, Icons.Material.Outlined.ListAlt, "p"),
        new("Rebalance", "Migrations", Urls.Migrations, Icons.Material.Outlined.SwapHoriz, "m") { Aliases = ["moves"] },
        new("Forecast", "Capacity", Urls.Capacity, Icons.Material.Outlined.StackedLineChart, "k") { Aliases = ["scaling", "sizing"] },
        new("Forecast", "Forecast quality", Urls.Quality, Icons.Material.Outlined.ShowChart, "q"),
        new("Forecast", "Events", Urls.Events, Icons.Material.Outlined.CalendarMonth, "e") { Aliases = ["calendar"] },
        new("Forecast", "Import", Urls.Import, Icons.Material.Outlined.FileDownload, "i") { Aliases = ["query log", "query-log import", "Prometheus"] },
        new("Verify", "Integrity", Urls.Integrity, Icons.Material.Outlined.VerifiedUser, "y") { Aliases = ["consistency checks"] },
        new("Verify", "Doctor", Urls.Doctor, Icons.Material.Outlined.MedicalServices, "d"),
        new("Verify", "Audit", Urls.Audit, Icons.Material.Outlined.Assignment, "a"),
        new("Manage", "Settings and policies", Urls.Settings, Icons.Material.Outlined.Tune, "s") { Aliases = ["webhooks"] },
        new("Manage", "Users and API keys", Urls.Access, Icons.Material.Outlined.VpnKey, "u", Roles.Administrator),
        new("Manage", "Control plane", Urls.Instances, Icons.Material.Outlined.Hub, "n") { Aliases = ["instances", "standby"] },
        new("Manage", "API", Urls.Calls, Icons.Material.Outlined.Code, "c") { Aliases = ["REST", "Swagger UI"] },
    ];

    /// <summary>Behind the help button.</summary>
    public static readonly SitePage Concepts = new("", "Concepts", Urls.Concepts, "", "") { Aliases = ["help", "glossary"] };

    /// <summary>In an administrator's account menu.</summary>
    public static readonly SitePage Jobs = new("", "Background jobs", Urls.Jobs, "", "", Roles.Administrator);

    /// <summary>The page of a sequence's second key; null where no page has it.</summary>
    public static SitePage? OfKey(string key) => Pages.FirstOrDefault(p => p.Key == key);

    /// <summary>The pages that a role sees, without those that do not apply to the cluster.</summary>
    public static IEnumerable<SitePage> For(bool administrator, FleetControls controls) => Pages
        .Where(p => administrator || p.Role != Roles.Administrator)
        .Where(p => p.Url switch { Urls.Integrity => controls.ChecksIntegrity, Urls.Doctor => controls.Diagnoses, _ => true });
}
