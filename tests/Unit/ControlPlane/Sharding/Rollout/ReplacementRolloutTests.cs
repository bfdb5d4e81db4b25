using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Sharding.Members.Core;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;
using static ShardConsole.Unit.ControlPlane.Sharding.Members.MemberWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>Replacements of replicas as a plan's rollout carries them out.</summary>
public sealed class ReplacementRolloutTests
{
    private static readonly ReplicaReplacement Third = new(1, S(1), N(3), N(4), false, 100, ReplacementCause.Dead, "because");

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_simulated_node_is_emptied_by_plan_a_few_replicas_at_a_time_and_the_plan_is_taken_back()
    {
        var fleet = new SimulatedFleet(new SimulatedOptions { Nodes = 6, Segments = 64 }, MigrationLimits.Default with { NodeBytesPerSecond = long.MaxValue / 100 }, TestClock.Real());
        fleet.Begin(null);
        using var world = new PlanWorld(fleet);
        var (node, before) = (fleet.Members[2].Id, Replicas(fleet));

        var made = await world.Desk.ForMemberAsync(node, true, "ann", default);
        var plan = (await world.Plans.FindAsync(made.Id!, default))!;
        Assert.Equal(before.Count(r => r.Value.Contains(node)), plan.Plan.Replacements.Length);
        Assert.True((await world.Desk.ApproveAsync(plan.Id, plan.Etag, null, "bob", "", default)).Done);
        var most = await CarryOutAsync(world, fleet, plan.Id);

        Assert.InRange(most, 1, new RolloutOptions().MaxReplicaChanges);
        var ended = (await world.Plans.FindAsync(plan.Id, default))!;
        Assert.Equal((PlanState.Done, $"{plan.Plan.Replacements.Length} replica replacements done"), (ended.State, ended.Log[^1].Reason));
        Assert.DoesNotContain(Replicas(fleet), r => r.Value.Contains(node));
        Assert.All(Replicas(fleet), r => Assert.Equal(before[r.Key].Count, r.Value.Distinct().Count()));
        Assert.Contains(fleet.State.ReplicaChanges[0].Log, l => l.By == "bob");

        world.Real.Advance(TimeSpan.FromSeconds(1));
        var undo = await world.Desk.UndoAsync(plan.Id, "ann", default);
        Assert.True(undo.Done, undo.Detail);
        Assert.True((await world.Desk.ApproveAsync(undo.Id!, null, null, "bob", "", default)).Done);
        await CarryOutAsync(world, fleet, undo.Id!);

        Assert.Equal(before, Replicas(fleet));
        Assert.Equal("conflict", (await world.Desk.UndoAsync(plan.Id, "ann", default)).Code);
    }

    [Theory]
    [InlineData(false, 0, null, ReplacementStep.Begin)]
    [InlineData(true, 0, null, ReplacementStep.Done)]
    [InlineData(false, 7, ReplicaPhase.CatchingUp, ReplacementStep.Wait)]
    [InlineData(true, 7, ReplicaPhase.Changing, ReplacementStep.Wait)]
    [InlineData(true, 7, ReplicaPhase.Done, ReplacementStep.Done)]
    [InlineData(false, 7, ReplicaPhase.Cancelled, ReplacementStep.Cancelled)]
    [InlineData(false, 7, null, ReplacementStep.Missing)]
    [InlineData(true, 7, null, ReplacementStep.Done)]
    internal void What_is_next_follows_from_the_cluster_s_snapshot(bool stands, int change, ReplicaPhase? phase, ReplacementStep step)
    {
        var state = Of(["", "", "", ""], founders: 3, shards: 3);
        state = stands ? state with { Map = state.Map.Apply(new ReplicasChanged(S(1), [N(1), N(2), N(4)], N(1))) } : state;
        state = phase is { } known ? state with { ReplicaChanges = [Change(7, GroupId.Of(S(1)), [1, 2, 3], [1, 2, 4], known)] } : state;

        Assert.Equal(step, ReplacementSteps.Next(state, Third, change));
    }

    [Theory]
    [InlineData("replicas-under-way", false)]
    [InlineData("replicas", true)]
    public async Task A_refusal_is_final_unless_it_only_says_not_yet(string error, bool ends)
    {
        using var world = new PlanWorld();
        world.Fleet.State = Of(["", "", "", ""], founders: 3, shards: 3);
        var plan = new Plan("membership", TestClock.Start, 1, "replace", [], new PlanPreconditions([S(1)], [N(4)], 1, []), Replacements: [Third with { Cause = ReplacementCause.Drain }]);
        await world.ProposeAsync(plan);
        Assert.True((await world.Desk.ApproveAsync(plan.Hash, null, null, "ann", "", default)).Done);
        world.Fleet.Refusal = error;
        var driver = world.Driver();

        await driver.TurnAsync(default);
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);

        Assert.Equal(ends ? $"refused: refused with {error}" : null, (await world.FindAsync(plan)).Moves[0].Outcome);
        Assert.Equal((ends ? 1 : 2, "s-01 from 3 to 4 by ann: because"), (world.Fleet.Asked.Count, world.Fleet.Asked[0]));
    }

    private static Dictionary<ShardId, IReadOnlyList<NodeId>> Replicas(SimulatedFleet fleet) => fleet.State.Map.Shards.ToDictionary(s => s.Id, s => (IReadOnlyList<NodeId>)[.. s.Replicas]);

    // As long as anything happens; the most changes that were under way at once.
    private static async Task<int> CarryOutAsync(PlanWorld world, SimulatedFleet fleet, string id)
    {
        var (driver, most) = (world.Driver(), 0);
        for (var turn = 0; turn < 1000 && (await world.Plans.FindAsync(id, default))!.State is PlanState.Approved or PlanState.Running; turn++)
        {
            await driver.TurnAsync(default);
            most = Math.Max(most, DrainBook.Open(fleet.State).Count());
            fleet.Advance(0.5);
        }

        return most;
    }
}
