using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Prediction.Forecasts;
using ShardConsole.Unit.ControlPlane.WholeLoop;

namespace ShardConsole.Components.Explorer;

/// <summary>What happens to an explored cluster. An administrator acts over REST, and may be refused.</summary>
internal sealed class ClusterActions(ExploredPlane plane, ModelKeys keys, RestCrawler admin, Random random)
{
    private const string OddName = "a b&c=<ü>";

    private FleetState State => plane.Cluster.State;

    private string AnyNode => State.Nodes[random.Next(State.Nodes.Count)].Member.Name;

    /// <summary>A daily cycle with noise, in which a tenth of the three-hour periods are missing.</summary>
    public async Task WriteHistoryAsync(int hours)
    {
        var loads = keys.LoadBySegment(State.Layout);
        double[] Rates(DateTimeOffset at) => Array.ConvertAll(loads, load =>
            1e6 * load / SimulatedLoad.MicrosPerRequest(1) * (1 + Math.Sin(at.TimeOfDay.TotalDays * Math.Tau) + (random.NextDouble() / 5)));

        var to = DateTimeOffset.FromUnixTimeSeconds(HistoryTier.FiveMinutes.StartOf(plane.Time.GetUtcNow().ToUnixTimeSeconds()));
        var periods = SimulatedHistory.Of(Rates, to.AddHours(-hours), to, hasFollowers: false).GroupBy(row => row.Start / (3 * 3600));
        await plane.Get<HistoryStore>().WriteSourceAsync([.. periods.Where(_ => random.Next(10) > 0).SelectMany(rows => rows)], default);
        await TakeAsync(Step.Forecast);
    }

    public async Task TakeAsync(Step step)
    {
        switch (step)
        {
            case Step.Wait:
                await plane.TickAsync(12);
                break;
            case Step.Forecast:
                await plane.Get<ForecastJob>().RunTurnAsync(default);
                break;
            case Step.Plan:
                await PostAsync("plans", new { });
                break;
            case Step.Approve:
                await ApproveAsync();
                break;
            case Step.Move:
                await PostAsync("plans/move", new { slots = keys.Hot.Take(random.Next(3)).Select(key => key.Slot).Append(0), to = "best" });
                await ApproveAsync();
                break;
            case Step.StopNode:
                plane.Cluster.Stopped.Add(AnyNode);
                break;
            case Step.StopAll:
                plane.Cluster.Stopped.UnionWith(State.Nodes.Select(node => node.Member.Name));
                break;
            case Step.Recover:
                plane.Cluster.Stopped.Clear();
                break;
            case Step.Grow:
                await plane.Cluster.GrowAsync();
                break;
            case Step.Drain:
                await PostAsync($"members/{AnyNode}/drain", new { reason = OddName });
                break;
            case Step.Pause:
                await PostAsync("halt", new { reason = OddName });
                break;
            case Step.ShiftLoad:
                keys.ShiftLoad();
                break;
            case Step.Flush:
                keys.Flush();
                break;
            case Step.Configure:
                await ConfigureAsync();
                break;
            case Step.Gap:
                plane.Time.Advance(TimeSpan.FromMinutes(Math.Pow(3000, random.NextDouble())));
                break;
        }

        await plane.TickAsync(random.Next(1, 4));
    }

    private async Task ApproveAsync()
    {
        if ((await plane.Get<IPlanDesk>().ListAsync(default)).FirstOrDefault(plan => plan.State == PlanState.Proposed) is { } waiting)
        {
            await PostAsync($"plans/{waiting.Id}/approve", new { reason = OddName });
        }
    }

    private async Task ConfigureAsync()
    {
        await PostAsync("events", new { name = OddName, rule = "0 9 * * *", minutes = 90, zone = "Asia/Kathmandu", factor = 3 });
        await PostAsync("silences", new { server = AnyNode, minutes = 30, reason = OddName });
        await PostAsync("webhooks", new { name = OddName, url = "https://hooks.invalid/a" });
        await PostAsync("integrity/comparisons", new { reason = OddName });
        await admin.SendAsync(HttpMethod.Patch, "limits", JsonContent.Create(new { maxConcurrentMoves = random.Next(1, 9) }));
        await admin.SendAsync(HttpMethod.Put, "policies/small", JsonContent.Create(new { enabled = true, maxMoves = 20 }));
        await admin.SendAsync(HttpMethod.Put, "constraints/pin", JsonContent.Create(new { kind = "pin", segments = (int[])[1, 2] }));
    }

    private async Task PostAsync(string route, object body) => await admin.SendAsync(HttpMethod.Post, route, JsonContent.Create(body));
}
