using System.Collections.Concurrent;

namespace ShardConsole.Unit.Tidy;

/// <summary>Enforces the layers of ARCHITECTURE.md on the compiled assemblies: a folder may use only the folders before it.</summary>
public sealed class LayerTests
{
    private static readonly ConcurrentDictionary<(string Program, string Type), string?> LayersOfTypes = [];

    /// <summary>One row per top-level folder, lowest layer first. A subfolder belongs to the longest entry that contains it.</summary>
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        ["ControlPlane"] =
        [
            "Platform.Runtime", "Platform.Data", "Platform.Election", "Platform.Tables", "Platform.QueryLogs",
            "Core.Forecasting", "Core.Scoring", "Core.Episodes", "Core.Planning", "Core.Capacity", "Core.Patterns",
            "Contracts", "Contracts.Fleet",
            "Administration.Audit", "Administration.Identity", "Administration.Settings",
            "Load.History", "Load.Intake", "Load.KeyGroups", "Load.Clients", "Load.AccessLog", "Load.Import", "Load.Prometheus",
            "Prediction.Calendar", "Prediction.Forecasts", "Prediction.Scores", "Prediction.Backtesting",
            "Sharding.Health", "Sharding.Members", "Sharding.Capacity", "Sharding.Approval", "Sharding.Rollout", "Sharding.Scaling",
            "Sharding.WhatIf", "Sharding.Incidents", "Sharding.Timeline", "Sharding.Queries",
            "Fleets.Provisioning", "Fleets.LocalCluster", "Fleets.Demo",
            "Fleets.Accounts", "Fleets.Agents", "Fleets.Redis", "Fleets.Simulated",
            "Backup",
            "Peers",
            "Api.Webhooks", "Api",
            "Dashboard",
            "Cli",
            "Hosting",
        ],
        ["NodeAgent"] =
        [
            "Platform.Primitives", "Platform.Probes", "Platform.Options", "Platform.Peers",
            "Raft",
            "State.Tables", "State.Machines",
            "Store", "Store.Failpoints",
            "Membership",
            "Load",
            "Coordination.Migration", "Coordination.Replicas", "Coordination.AntiEntropy", "Coordination.Clocks", "Coordination.Recovery",
            "Replication.Groups", "Replication.Drivers",
            "Redis.ClientSockets", "Redis.Resp", "Redis.Lua", "Redis.Routing", "Redis.PubSub", "Redis.Commands",
            "Redis.Clients", "Redis.Eviction",
            "Hosting.Admin", "Hosting.Inspection", "Hosting.Recovery", "Hosting.Node",
        ],
    };

    private static readonly Dictionary<string, List<(string From, string To)>> References = Layers.Keys.ToDictionary(
        program => program,
        program => Directory.GetFiles(AppContext.BaseDirectory, $"ShardConsole.{program}*.dll").SelectMany(TypeReferences.In).ToList());

    public static TheoryData<string> Programs => [.. Layers.Keys];

    [Theory]
    [MemberData(nameof(Programs))]
    public void A_folder_uses_only_the_folders_before_it(string program) =>
        AssertNone(program, (from, to) => Array.IndexOf(Layers[program], to) > Array.IndexOf(Layers[program], from));

    [Theory]
    [MemberData(nameof(Programs))]
    public void Top_level_folders_form_no_cycle(string program)
    {
        var groups = Layers[program].Select(layer => layer.Split('.')[0]).ToList();
        var runs = groups.Where((group, i) => i == 0 || groups[i - 1] != group);

        Assert.Equal(groups.Distinct(), runs);
    }

    [Theory]
    [MemberData(nameof(Programs))]
    public void Every_type_is_in_a_listed_folder_and_every_listed_folder_has_types(string program)
    {
        var types = References[program].Select(r => r.From).Where(t => t.StartsWith("ShardConsole.", StringComparison.Ordinal)).ToList();

        Assert.Equal([], types.Where(type => LayerOf(program, type) is null).Distinct());
        Assert.Equal([], Layers[program].Except(types.Select(type => LayerOf(program, type))));
    }

    [Theory]
    [MemberData(nameof(Programs))]
    public void Namespaces_match_folders(string program)
    {
        static string Expected(string file) => $"namespace ShardConsole.{Path.GetDirectoryName(file)!.Replace('/', '.')};";

        Assert.Equal([], Repository.SourceFiles(program).Select(Repository.Relative)
            .Where(file => file.EndsWith(".cs", StringComparison.Ordinal) && file != $"{program}/Program.cs")
            .Where(file => !file.Contains("/Data/Migrations/", StringComparison.Ordinal))
            .Where(file => !File.ReadLines(Path.Combine(Repository.Root, file)).Contains(Expected(file))));
    }

    [Fact]
    public void Only_the_composition_root_names_a_fleet() =>
        AssertNone("ControlPlane", (from, to) =>
            to is "Fleets.Agents" or "Fleets.Redis" or "Fleets.Simulated" && from != to && from != "Hosting");

    [Fact]
    public void Forecasting_and_planning_use_no_database_clock_or_file() =>
        AssertNone("ControlPlane", (from, to) => IsIn(from, "Core") && !IsIn(to, "Core"));

    [Fact]
    public void The_pure_protocols_use_no_store_socket_or_gossip() => AssertNone("NodeAgent", (from, to) =>
        (from is "Raft" || IsIn(from, "State") || IsIn(from, "Coordination"))
        && to is "Platform.Options" or "Platform.Peers" or "Store" or "Store.Failpoints" or "Membership" or "Load");

    [Fact]
    public void A_use_inside_an_async_lambda_is_seen() => Assert.Contains(
        (typeof(Sample).FullName!, typeof(Repository).FullName!), TypeReferences.In(typeof(Sample).Assembly.Location));

    private static void AssertNone(string program, Func<string, string, bool> isForbidden)
    {
        var found = References[program]
            .Where(r => LayerOf(program, r.From) is { } from && LayerOf(program, r.To) is { } to && isForbidden(from, to))
            .Select(r => $"{r.From} uses {r.To}").ToList();

        Assert.True(found.Count == 0, string.Join('\n', found));
    }

    private static bool IsIn(string name, string folder) => name == folder || name.StartsWith(folder + ".", StringComparison.Ordinal);

    private static string? LayerOf(string program, string type) => LayersOfTypes.GetOrAdd(
        (program, type), _ => Layers[program].Where(layer => IsIn(type, $"ShardConsole.{program}.{layer}")).MaxBy(layer => layer.Length));
}

internal static class Sample
{
    public static Func<Task<string>> Lambda() => async () =>
    {
        await Task.Yield();
        return Repository.Root;
    };
}
