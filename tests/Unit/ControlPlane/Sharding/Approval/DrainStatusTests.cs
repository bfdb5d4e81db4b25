using ShardConsole.ControlPlane.Sharding.Members;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using static ShardConsole.Unit.ControlPlane.Sharding.Members.MemberWorld;

namespace ShardConsole.Unit.ControlPlane.Sharding.Approval;

public sealed class DrainStatusTests
{
    [Fact]
    public async Task A_drain_asks_for_approval_only_while_a_plan_awaits_it()
    {
        using var world = new PlanWorld();
        var (drains, membership) = (world.Get<DrainPlans>(), world.Membership);
        MigrationStatus[] fill =
        [
            .. Enumerable.Range(1, 16).Select(n => new MigrationStatus(
                (ulong)n, "fill", n, new((ushort)((4 * n) - 1)), S(1), S(4), MigrationPhase.Retaining, false, 0, 0, 0, 0, 0, 0, 0, [])),
        ];
        world.Fleet.State = Of(["", "", "", ""], founders: 4, shards: 4) with { Draining = [N(4)], Retiring = [S(4)], Migrations = fill };
        string Waiting() => MemberRows.Of(world.Fleet.State, [], plans: drains)[3].Progress!.Waiting;
        Assert.EndsWith("There is no plan for that yet.", Waiting());

        await membership.LookAsync(default);
        Assert.Contains("No segment can leave n4 now (segment 3 stays: in its rollback window", Waiting());

        world.Fleet.State = world.Fleet.State with { Migrations = fill[10..] };
        await membership.LookAsync(default);
        var part = Assert.Single(await world.Plans.ListAsync(default)).Id;
        Assert.EndsWith($"Approve drain plan {part[..4]}, which moves 10 of them.", Waiting());

        await world.Desk.RejectAsync(part, null, "ann", "later", default);
        await membership.LookAsync(default);
        Assert.Contains($"Drain plan {part[..4]} was rejected.", Waiting());

        world.Fleet.State = world.Fleet.State with { Migrations = [] };
        var whole = (await membership.MakeAsync(N(4), false, "ann", default)).Id!;
        await membership.LookAsync(default);
        Assert.EndsWith($"Approve drain plan {whole[..4]}.", Waiting());

        await world.Desk.ApproveAsync(whole, null, null, "ann", "", default);
        await membership.LookAsync(default);
        Assert.EndsWith($"Drain plan {whole[..4]} is approved.", Waiting());
    }
}
