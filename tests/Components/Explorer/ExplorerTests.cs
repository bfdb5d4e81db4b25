using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Components.Explorer;

public sealed class ExplorerTests
{
    private static readonly DateTimeOffset Epoch = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(Given("SHARDCONSOLE_SOAK_FIRST", 1), Given("SHARDCONSOLE_SOAK_CASES", 8))
            .Select(seed => new TheoryDataRow<int>(seed)).Select(row => row.Data > 4 ? row.WithTrait("Job", "Long") : row)];

    [Fact]
    public Task Untagged_keys_on_our_nodes() => ExploreAsync(
        new Exploration(1, Engine.Nodes, 3, KeyStyle.Untagged, 400, 1, 0.1, 0.3) { Steps = [Step.Move], Thoroughness = 0 });

    [Fact]
    public Task Odd_keys_on_Valkey_with_a_server_down() => ExploreAsync(
        new Exploration(2, Engine.Valkey, 3, KeyStyle.Mixed, 200, 8, 0.9, 0.3) { Steps = [Step.Move, Step.StopNode], Thoroughness = 0 });

    [Fact]
    public Task A_primary_between_its_comfort_zone_and_the_sharding_threshold() => ExploreAsync(
        new Exploration(3, Engine.Valkey, 3, KeyStyle.Tenants, 200, 1, 0.64, 0.3) { Steps = [Step.Wait, Step.Forecast], Thoroughness = 0 });

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Seeds))]
    public Task A_drawn_cluster(int seed) => ExploreAsync(Exploration.Of(seed));

    private static int Given(string name, int usual) => int.TryParse(Environment.GetEnvironmentVariable(name), out var n) ? n : usual;

    private static async Task ExploreAsync(Exploration shape)
    {
        using var faults = new FaultLog();
        if (await Record.ExceptionAsync(() => RunAsync(shape, faults)) is { } stop)
        {
            faults.Add(stop.ToString());
        }

        Assert.False(faults.All.Any(), $"{shape}: {string.Join(", ", shape.Steps)}\n{string.Join('\n', faults.All)}");
    }

    private static async Task RunAsync(Exploration shape, FaultLog faults)
    {
        var random = new Random(shape.Seed);
        var keys = new ModelKeys(shape, random);
        await using var plane = new ExploredPlane(shape, keys, Epoch.AddSeconds(random.Next(365 * 86_400)), faults);
        await plane.StartAsync();
        using var admin = await plane.ClientAsync("root", Roles.Administrator);
        using var viewer = await plane.ClientAsync("ops-1", shape.Role);
        await using var scope = plane.Services.CreateAsyncScope();
        await using var tab = new ConsoleTab(scope.ServiceProvider, shape, faults);
        var rest = new RestCrawler(plane, viewer, faults, random);
        var actions = new ClusterActions(plane, keys, new RestCrawler(plane, admin, faults, random), random);
        List<string> urls = [.. ConsoleCrawler.Pages, Urls.Shards];

        // Without a step, no node has responded yet.
        if (shape.Steps.Count > 0)
        {
            await plane.TickAsync(3);
            await (shape.HistoryHours > 0 ? actions.WriteHistoryAsync(shape.HistoryHours) : Task.CompletedTask);
            var segment = plane.Cluster.State.Layout.SegmentOf(keys.Hot is [var hot, ..] ? hot.Slot : 0);
            urls.AddRange(Urls.Segment(segment), Urls.Node(plane.Cluster.State.Nodes[0].Member.Name));
            foreach (var step in shape.Steps)
            {
                await tab.OpenAsync(urls[random.Next(urls.Count)]);
                await actions.TakeAsync(step);
                plane.Time.Advance(TimeSpan.FromSeconds(1));
                await tab.CheckAsync();
            }

            await new FigureComparison(tab, rest, faults).CompareAsync(segment.Value);
            await new PageComparison(tab, plane.Get<IClusterQueries>(), faults).CompareAsync();
            urls.AddRange((await plane.Get<IPlanDesk>().ListAsync(default)).Take(3).Select(plan => Urls.Plan(plan.Id)));
            urls.Add(Urls.OverviewAt(plane.Time.GetUtcNow().AddSeconds(-random.Next(1, 60))));
        }

        await rest.CrawlAsync();
        await new ConsoleCrawler(tab, rest, faults, random, shape.Thoroughness).CrawlAsync([.. urls.OrderBy(_ => random.Next())]);
    }
}
