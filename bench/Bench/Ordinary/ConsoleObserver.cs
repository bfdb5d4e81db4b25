using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace ShardConsole.Bench;

/// <summary>Records what an operator would see: plans, the items under "Action required", and the size advice.</summary>
internal sealed partial class ConsoleObserver(CacheConsole console, CacheCluster cluster, CacheLoad load, Journal journal)
{
    private const int PollMs = 3000;
    private const int MaxFailures = 10;

    private readonly Dictionary<string, (PhaseRecord Phase, string Status)> plans = [];
    private HashSet<string> items = [];
    private (int Needed, int Advised) size = (CacheCluster.Shards, CacheCluster.Shards);
    private bool wasViral;

    public async Task RunAsync(CancellationToken cancellation)
    {
        var failures = 0;
        while (true)
        {
            await Task.Delay(PollMs, cancellation);
            try
            {
                RecordPlans((await console.GetAsync("plans?limit=50"))["items"]!.AsArray());
                RecordItems((await console.GetAsync("overview"))["needs"]!.AsArray());
                RecordAdvice(await console.GetAsync("capacity"));
                failures = 0;
            }
            catch (Exception e) when (e is HttpRequestException or InvalidOperationException && failures < MaxFailures)
            {
                if (!console.IsRestarting && !cancellation.IsCancellationRequested)
                {
                    failures++;
                    journal.Note($"warning: {e.Message}");
                }
            }
        }
    }

    private void RecordPlans(JsonArray listed)
    {
        // Only viral keys are load that a move relieves. A new plan may be as old as the previous poll.
        var isViral = load.Traffic.ViralLevel > 0;
        var isNeeded = isViral || wasViral;
        wasViral = isViral;
        foreach (var plan in listed.OfType<JsonNode>().Reverse().Where(plan => $"{plan["state"]}" != "NothingToDo"))
        {
            var id = $"{plan["id"]}";
            if (!plans.TryGetValue(id, out var known))
            {
                known = (journal.Current, "");
                known.Phase.NeedlessPlans += isNeeded ? 0 : 1;
                journal.Note(
                    $"{(isNeeded ? "plan" : "NEEDLESS plan")} {id[..4]} ({plan["kind"]}, {plan["moves"]} moves, {plan["bytes"]} bytes): "
                    + $"{plan["reason"]} | policy: {plan["policyVerdict"]}");
            }

            var status = $"{plan["state"]}, {plan["movesDone"]} moved, promise {plan["promise"]?["verdict"] ?? "none"} {plan["held"]}";
            if (status != known.Status)
            {
                journal.Note($"plan {id[..4]}: {status}");
            }

            known.Phase.Plans[id] = (int)plan["movesDone"]!;
            plans[id] = (known.Phase, status);
        }
    }

    private void RecordItems(JsonArray listed)
    {
        var present = new HashSet<string>();
        foreach (var item in listed.OfType<JsonNode>())
        {
            // An item whose figures change is still the same item.
            var key = item["incident"]?.ToString() ?? Number().Replace(cluster.WithNames($"{item["title"]}"), "");
            if (present.Add(key) && !items.Contains(key))
            {
                journal.Current.ActionItems++;
                journal.Note($"action required ({item["kind"]}): {item["title"]} | {item["detail"]}");
            }
        }

        items = present;
    }

    private void RecordAdvice(JsonNode report)
    {
        int Highest(string field) => report["needed"]!.AsArray().Max(hour => (int)hour![field]!);
        var latest = (Highest("primaries"), Highest("advised"));
        if (latest != size)
        {
            size = latest;
            journal.Current.AdviceChanges++;
            journal.Note($"size advice: {size.Needed} needed, {size.Advised} advised | {report["summary"]}");
        }
    }

    [GeneratedRegex(@"\b\d[\d.,:]*")]
    private static partial Regex Number();
}
