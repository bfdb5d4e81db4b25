using System.Globalization;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Components.Explorer;

/// <summary>Compares the pages with each other, while the clock stands still: a subject has one verdict and one figure.</summary>
internal sealed partial class PageComparison(ConsoleTab tab, IClusterQueries queries, FaultLog faults)
{
    /// <summary>In percentage points. Pages round differently.</summary>
    private const double Rounding = 1;

    public async Task CompareAsync()
    {
        await CompareVerdictsAsync();
        await CompareLimitsAsync();
        await CompareSharesAsync();
        await CompareMigrationsAsync();
    }

    [GeneratedRegex(@"(?<!may )exceeds? its (CPU|sharding|load|memory|disk|network)")]
    private static partial Regex Overload();

    [GeneratedRegex(@"\d+ (active )?hot spots?")]
    private static partial Regex HotCount();

    [GeneratedRegex(@"(?:limit|comfort zone|threshold)(?: of [^ ]+ is)? (\d+) %", RegexOptions.IgnoreCase)]
    private static partial Regex Limit();

    [GeneratedRegex(@"(?<!to )\b(\d+(?:\.\d+)?) % of")]
    private static partial Regex Share();

    [GeneratedRegex(@"(\d+) running|Running ?(\d+)")]
    private static partial Regex Running();

    private async Task CompareVerdictsAsync()
    {
        var verdicts = new Dictionary<string, bool>
        {
            ["overview"] = Overload().IsMatch(await ReadAsync(Urls.Overview, ".hot-spot-title")),
            ["heatmap"] = Overload().IsMatch(await ReadAsync(Urls.Heatmap, "main .answer")),
            ["nodes"] = Overload().IsMatch(await ReadAsync(Urls.Fleet, "main .answer")),
            ["top bar"] = HotCount().IsMatch(Read(".bar")),
        };
        if (verdicts.Values.Distinct().Count() > 1)
        {
            faults.Add($"The pages disagree on whether there is a hot spot: {string.Join(", ", verdicts)}");
        }
    }

    private async Task CompareLimitsAsync()
    {
        if (!queries.Summary().Capabilities.HasPrimaries)
        {
            return;
        }

        var text = await ReadAsync(Urls.Overview, ".hot-spot dl div") + await ReadAsync(Urls.Heatmap, "main .answer, .pattern")
            + await ReadAsync(Urls.Shards, "thead th") + await ReadAsync($"{Urls.Fleet}?segment=0", ".segment-drawer .answer");
        var limits = Limit().Matches(text).Select(match => match.Groups[1].Value).Distinct().ToList();
        if (limits.Count > 1)
        {
            faults.Add($"A primary has the limits {string.Join(" and ", limits)} %");
        }
    }

    private async Task CompareSharesAsync()
    {
        if (queries.KeyGroups().HotSlots is not [{ IsHot: true, Slot: { } number } slot, ..])
        {
            return;
        }

        (string Url, string Selector)[] places =
        [
            (Urls.Patterns, "main .answer b"), (Urls.Heatmap, "main .answer b, .pattern"),
            ($"{Urls.Fleet}?segment={slot.Segment}", ".segment-drawer .cause"),
        ];
        foreach (var (url, selector) in places)
        {
            var lines = (await ReadAsync(url, selector)).Split('\n').Where(line => Regex.IsMatch(line, $@"slot {number}\b"));
            foreach (var share in lines.SelectMany(line => Share().Matches(line)))
            {
                if (Math.Abs(double.Parse(share.Groups[1].Value, CultureInfo.InvariantCulture) - (100 * slot.Utilisation)) > Rounding)
                {
                    faults.Add($"Slot {number} takes {Show.Percent(slot.Utilisation)} of its node's CPU, but this page says “{share}”");
                }
            }
        }
    }

    private async Task CompareMigrationsAsync()
    {
        var text = await ReadAsync(Urls.Migrations, ".bar, main .answer, main .factrow > div");
        var counts = Running().Matches(text).Select(match => match.Groups[1].Value + match.Groups[2].Value).Distinct().ToList();
        if (counts.Count > 1)
        {
            faults.Add($"{string.Join(" and ", counts)} migrations are running");
        }
    }

    private async Task<string> ReadAsync(string url, string selector)
    {
        // A page that is already open shows an earlier moment.
        await tab.OpenAsync(Urls.Instances);
        await tab.OpenAsync(url);
        return Read(selector);
    }

    private string Read(string selector) =>
        string.Concat(tab.All(selector).Select(element => Regex.Replace(element.TextContent, @"\s+", " ") + "\n"));
}
