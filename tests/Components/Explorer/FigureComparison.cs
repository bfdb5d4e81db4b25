using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Components.Explorer;

/// <summary>Compares the figures of the pages with those of REST, while the clock stands still.</summary>
internal sealed class FigureComparison(ConsoleTab tab, RestCrawler rest, FaultLog faults)
{
    public async Task CompareAsync(int segment)
    {
        var (nodes, shards, slots) = (await ListAsync("nodes"), await ListAsync("shards"), await ListAsync("key-groups/slots?limit=3"));
        var (plans, detail) = (await ListAsync("plans?limit=2"), (await rest.GetAsync($"segments/{segment}"))!.Value);
        var capacity = nodes.Max(node => Number(node.GetProperty("capacity"), "cpuMillicores"));

        // A page that is already open shows an earlier moment.
        await tab.OpenAsync(Urls.Instances);
        await tab.OpenAsync(Urls.Shards);
        foreach (var shard in shards.Take(8))
        {
            // A primary's row has its server's CPU, which is compared below.
            string[] loads = nodes.Any(node => node.GetProperty("role").ValueKind == JsonValueKind.String) ? []
                : [Show.FinePercent(Number(shard, "now") / capacity), Show.FinePercent(Number(shard, "peak") / capacity)];
            string[] sizes = [Show.Count((long)Number(shard, "keys")), Show.Bytes(Number(shard, "dataBytes"))];
            Expect("tbody tr", [$"{shard.GetProperty("id")}", .. sizes, .. loads]);
        }

        await tab.OpenAsync($"?segment={segment}");
        Expect(".figure", "Keys", Show.Compact(shards.Sum(shard => Number(shard, "keys"))));
        Expect(
            ".segment-drawer .factrow", Show.FinePercent(Number(detail, "scoreNow") / capacity), Show.Bytes(Number(detail, "dataBytes")));
        foreach (var slot in slots)
        {
            Expect("main .hot-slots tr", $"{slot.GetProperty("name")}", Show.FinePercent(Number(slot, "utilisation")));
        }

        foreach (var node in nodes.Where(node => node.GetProperty("state").ValueEquals("alive")))
        {
            var name = node.GetProperty("name").GetString()!;
            var cpu = node.GetProperty("dimensions").EnumerateArray().Single(use => use.GetProperty("name").ValueEquals("cpu"));
            if (tab.All("table.bars a").Any(link => link.TextContent.Trim() == name))
            {
                Expect("table.bars tr", name, Show.Percent(Number(cpu, "now")), Show.Percent(Number(cpu, "peak")));
            }
        }

        foreach (var plan in plans.Where(plan => Number(plan, "moves") > 0))
        {
            await tab.OpenAsync(Urls.Plan($"{plan.GetProperty("id")}"));
            Expect("main .factrow", Show.Count((long)Number(plan, "moves")), Show.Bytes(Number(plan, "bytes")));
        }
    }

    private static double Number(JsonElement owner, string name) =>
        owner.GetProperty(name) is { ValueKind: JsonValueKind.Number } value ? value.GetDouble() : double.NaN;

    private async Task<List<JsonElement>> ListAsync(string route)
    {
        var body = (await rest.GetAsync(route))!.Value;
        return [.. (body.ValueKind == JsonValueKind.Array ? body : body.GetProperty("items")).EnumerateArray()];
    }

    private void Expect(string selector, params string[] figures)
    {
        var rows = tab.All(selector).Select(row => row.QuerySelectorAll("*").Select(cell => cell.TextContent.Trim(' ', '≈')).ToList());
        if (!rows.Any(cells => figures.All(figure => figure.Length == 0 || cells.Contains(figure.Trim()))))
        {
            faults.Add($"REST has {string.Join(" | ", figures)}, which no “{selector}” shows");
        }
    }
}
