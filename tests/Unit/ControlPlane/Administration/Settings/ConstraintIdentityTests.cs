using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Api.Webhooks;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Dashboard.Pages.Settings;
using ShardConsole.ControlPlane.Sharding.Incidents.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Api.Configuration;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Administration.Settings;

public sealed class ConstraintIdentityTests : IDisposable
{
    private const string Old = "10.0.0.2:7002", New = "10.0.0.9:7002";
    private static readonly NodeId First = Reports.N1, Original = Reports.N2, Newcomer = new(0x99);

    private PlanWorld world = new();

    public ConstraintIdentityTests() => Serve((Original, Old));

    private IEnumerable<NodeId> Excluded => world.Inputs.ConstraintsOf(null).SelectMany(constraint => constraint.Nodes).Order();

    private string Alert => string.Concat(
        AdvisoryConditions.OfConstraints(world.Settings.Now.Values.Constraints, world.Fleet.State).Select(alert => alert.Evidence));

    private ConfigApplier Applier => ConfigApplierTests.DeskOf(world, new WebhookVault(new EphemeralDataProtectionProvider()));

    public void Dispose() => world.Dispose();

    [Fact]
    public void One_of_our_nodes_can_be_named_by_its_client_address()
    {
        var node = Reports.State().Nodes[0];
        node = node with { Member = node.Member with { Addresses = new NodeAddresses("10.0.0.7", 7001, 7101, 7201, 7301) } };

        Assert.Equal([node], NodeNames.Match("10.0.0.7:7001", Reports.State() with { Nodes = [node] }));
    }

    [Theory]
    [InlineData(Old)]
    [InlineData("CACHE.example:7002")]
    [InlineData("server-id")]
    [InlineData("node-id")]
    public async Task An_exclusion_follows_its_server_to_a_new_address(string name)
    {
        name = name switch { "server-id" => Original.ToRedisId(), "node-id" => Original.ToString(), _ => name };
        await ApplyAsync(name);

        Serve((Original, "10.0.0.9:7009"));

        Assert.Equal([Original], Excluded);
        Assert.Equal("", Alert);
    }

    [Fact]
    public async Task A_server_that_takes_the_old_address_is_excluded_too_until_the_operator_chooses()
    {
        await ApplyAsync(Old);

        Serve((Original, New), (Newcomer, Old));

        Assert.Empty((await ApplyAsync(Old)).Changes);
        Assert.Equal(new[] { Original, Newcomer }.Order(), Excluded);
        Assert.StartsWith($"Node {Old} is now {New}, and another node has its former name. Both are excluded.", Alert);

        await ApplyAsync(Newcomer.ToRedisId());

        Assert.Equal([Newcomer], Excluded);
        Assert.Equal("", Alert);
    }

    [Fact]
    public async Task A_lost_server_raises_an_alert_blocks_no_change_and_is_excluded_when_it_returns()
    {
        await ApplyAsync(Old);
        Serve();

        await world.SetAsync(values => values with { ComfortZone = 0.6 });
        await world.SetAsync(values => values with { Constraints = [Exclusion(Old)] });
        Assert.Empty((await ApplyAsync(Old)).Changes);
        Assert.Empty((await Applier.ApplyAsync(new(await Applier.ExportAsync(default), Prune: true), "ann", default)).Changes);
        Assert.True((await ApplyAsync($"{Old}\", \"10.0.0.1:7001")).Applied);
        Assert.StartsWith($"Node {Old} is no longer in the cluster.", Alert);

        Serve((Original, New));

        Assert.Equal(new[] { First, Original }.Order(), Excluded);
        Assert.Equal("", Alert);
    }

    [Fact]
    public async Task The_successor_of_a_lost_server_is_excluded_and_is_confirmed_by_selecting_it()
    {
        await ApplyAsync(Old);
        Serve((Newcomer, Old));

        Assert.Equal([Newcomer], Excluded);
        Assert.Contains($"write its id, {Newcomer.ToRedisId()}", Alert);

        var confirmed = NodeChoice.Apply(Exclusion(), [new(Old, Original, $"{Old} (not in the cluster)"), new(Old, Newcomer, Old)]);
        await world.SetAsync(values => values with { Constraints = [confirmed] });

        Assert.Equal([new NodeBinding(Old, Newcomer)], world.Settings.Now.Values.Constraints[0].Bindings);
        Assert.Equal("", Alert);
    }

    [Fact]
    public async Task A_name_of_an_earlier_release_is_bound_once_when_its_server_is_seen()
    {
        world.Dispose();
        world = new PlanWorld(stored: values => values with { Constraints = [Exclusion(Old)] });
        Serve();
        await BindAsync();
        Assert.StartsWith($"There is no node \"{Old}\".", Alert);
        Assert.Equal(1, world.Settings.Now.Version);

        Serve((Original, Old));
        await BindAsync();
        await BindAsync();
        Serve((Original, New));

        Assert.Equal([Original], Excluded);
        Assert.Equal((2, "system", ""), (world.Settings.Now.Version, world.Settings.Now.By, Alert));
    }

    [Fact]
    public async Task A_file_is_stored_before_the_cluster_responds_and_checked_afterwards()
    {
        world.Fleet.State = FleetState.Unknown;
        var file = $"constraints:\n- {{name: a, kind: exclude, nodes: [\"{Old}\", typo]}}\n- {{name: b, kind: pin, segments: [64]}}";
        await Applier.ApplyAsync(new(file), "ann", default);
        Assert.Equal("", Alert);

        Serve((Original, Old));
        await BindAsync();

        Assert.Equal([new NodeBinding(Old, Original)], world.Settings.Now.Values.Constraints[0].Bindings);
        Assert.Matches("^There is no node \"typo\".*Segment 64 is outside 0..63", Alert);
        Assert.True((await world.SettingsDesk.UndoAsync(1, null, "ann", "", default)).Done);
        Assert.Empty(world.Settings.Now.Values.Constraints);
    }

    [Fact]
    public async Task An_undo_restores_the_identity_and_is_refused_while_the_server_is_gone()
    {
        await ApplyAsync(Old);
        await world.SetAsync(values => values with { Constraints = [] });

        Serve();
        Assert.Contains($"There is no node \"{Old}\"", (await world.SettingsDesk.UndoAsync(2, null, "ann", "", default)).Detail);

        Serve((Original, New));
        Assert.True((await world.SettingsDesk.UndoAsync(2, null, "ann", "", default)).Done);
        Assert.Equal([Original], Excluded);
    }

    [Fact]
    public async Task An_address_of_two_servers_is_refused_with_their_ids()
    {
        Serve((Original, Old), (Newcomer, New));

        var outcome = await world.SettingsDesk.SaveAsync(
            world.Settings.Now.Values with { Constraints = [Exclusion("cache.example:7002")] }, null, "ann", "", default);

        Assert.Contains($"Use one of their ids: {Original.ToRedisId()}, {Newcomer.ToRedisId()}.", outcome.Detail);
    }

    private static ConstraintRule Exclusion(params string[] nodes) => new("repair", ConstraintKind.Exclude, true, [], nodes);

    private Task<ConfigurationResult> ApplyAsync(string node) =>
        Applier.ApplyAsync(new($"constraints:\n  - {{name: repair, kind: exclude, nodes: [\"{node}\"]}}"), "ann", default);

    private async Task BindAsync()
    {
        using var binder = new ConstraintBinder(world.Fleet, world.Settings, world.Real, NullLogger<ConstraintBinder>.Instance);
        await binder.BindAsync(default);
    }

    /// <summary>Makes the cluster consist of the first server and these.</summary>
    private void Serve(params (NodeId Id, string Address)[] others)
    {
        var state = Reports.State();
        var nodes = others.Prepend((Id: First, Address: "10.0.0.1:7001")).Select(server => state.Nodes[0] with
        {
            Member = state.Nodes[0].Member with { Id = server.Id, Name = server.Address },
            ServerId = server.Id.ToRedisId(),
            Aliases = [server.Address, $"cache.example:{server.Address.Split(':')[1]}"],
        });
        world.Fleet.State = state with { Nodes = [.. nodes] };
    }
}
