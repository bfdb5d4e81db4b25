using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

public sealed class ScenarioTests
{
    private const int MostPolls = 40;

    public static TheoryData<string, string> Cases => new(
        from rule in ConditionTable.All
        from engine in Enum.GetValues<ServerKinds>()
        where rule.Scope.Engines.HasFlag(engine)
        select (rule.Kind, $"{engine}"));

    [Theory]
    [InlineData(ServerKinds.Nodes)]
    [InlineData(ServerKinds.Valkey)]
    internal async Task A_server_whose_keys_mostly_expire_is_a_cache_before_it_evicts_and_so_is_its_replica(ServerKinds engine)
    {
        using var scene = new ConditionScene(engine) { First = new() { Policy = "volatile-lru", Keys = 1100 } };

        await scene.PollAsync();

        Assert.Equal(engine == ServerKinds.Nodes ? 1 : 2, scene.World.Fleet.State.Nodes.Count(node => node.Evicts));
    }

    [Theory]
    [InlineData(ServerKinds.Nodes)]
    [InlineData(ServerKinds.Valkey)]
    internal async Task A_few_new_counters_are_not_blamed_for_the_growth_of_a_cache(ServerKinds engine)
    {
        using var scene = new ConditionScene(engine);
        for (var poll = 0; poll < 20; poll++)
        {
            scene.First = new() { Policy = "volatile-lru", Keys = scene.First.Keys + 4, Memory = scene.First.Memory + 1_000_000 };
            Assert.Empty(await scene.PollAsync());
        }
    }

    [Fact]
    public void Every_row_has_a_scenario() =>
        Assert.Equal(ConditionTable.All.Select(rule => rule.Kind).Order(), Scenarios.All.Keys.Order());

    [Theory]
    [Trait("Tier", "Slow")]
    [MemberData(nameof(Cases))]
    public async Task A_condition_holds_and_clears(string kind, string engine)
    {
        using var scene = new ConditionScene(Enum.Parse<ServerKinds>(engine));
        await scene.PollAsync();
        var held = await scene.PollAsync();
        Assert.Empty(held);

        for (var poll = 0; poll < MostPolls && !held.Contains(kind); poll++)
        {
            await Scenarios.All[kind](scene);
            held = await scene.PollAsync();
        }

        Assert.Contains(kind, held);

        scene.Cure();
        await scene.World.Settings.HoldPoliciesAsync([], default);
        await scene.World.SetAsync(values => values with { Constraints = [] });
        for (var poll = 0; poll < MostPolls && held.Count > 0; poll++)
        {
            held = await scene.PollAsync();
        }

        Assert.Empty(held);
    }

    [Theory]
    [InlineData(ServerKinds.Nodes)]
    [InlineData(ServerKinds.Valkey)]
    internal async Task A_server_at_its_maxmemory_is_full_and_down(ServerKinds engine)
    {
        using var scene = new ConditionScene(engine) { First = new() { Memory = Readings.MaxMemory } };

        await scene.PollAsync();

        var node = scene.World.Fleet.State.Nodes[0];
        Assert.Equal((Readings.MaxMemory, Readings.MaxMemory), (node.Use.MemoryBytes, node.Member.Capacity.MemoryBytes));
        Assert.Equal(ClusterStatus.Down, scene.Health.Status);
        Assert.Contains("Memory full", scene.Health.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ServerKinds.Nodes, "MISCONF", true)]
    [InlineData(ServerKinds.Nodes, "CLUSTERDOWN", false)]
    [InlineData(ServerKinds.Valkey, "NOREPLICAS", true)]
    [InlineData(ServerKinds.Valkey, "CLUSTERDOWN", false)]
    internal async Task The_code_of_an_error_says_whether_another_shard_can_have_caused_it(ServerKinds engine, string code, bool isLocal)
    {
        using var scene = new ConditionScene(engine);
        await scene.PollAsync();
        scene.First = new() { Error = code };
        await scene.PollAsync();
        await scene.PollAsync();

        var problems = scene.World.Fleet.State.Nodes.SelectMany(node => node.Problems);
        Assert.Equal(isLocal, problems.Single(problem => problem.Kind == "client-errors").IsLocal);
    }

    [Fact]
    public async Task The_refusals_of_one_election_raise_nothing()
    {
        using var scene = new ConditionScene(ServerKinds.Nodes);
        await scene.PollAsync();
        scene.First = new() { Error = "CLUSTERDOWN" };

        Assert.DoesNotContain("client-errors", await scene.PollAsync());
    }
}
