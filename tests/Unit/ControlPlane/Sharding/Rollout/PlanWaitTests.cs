using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.ControlPlane.Sharding.Rollout;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;
using CliViews = ShardConsole.ControlPlane.Cli.Operator.PlanViews;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

/// <summary>A plan that makes no progress says why, and no refusal holds it for good.</summary>
public sealed class PlanWaitTests : RolloutCase
{
    public static TheoryData<string> Refusals =>
        Tiers.Rows(Enum.GetValues<FleetRefusal>().Select(FleetAnswer.CodeOf), "limit", "unavailable", "from-a-newer-node");

    [Theory]
    [MemberData(nameof(Refusals))]
    public async Task Every_refusal_is_shown_while_it_is_retried_and_ends_the_move_if_it_lasts(string code)
    {
        await ApproveAsync();
        World.Fleet.Refusal = code;
        var driver = World.Driver(new RolloutOptions { MaxStartTries = 2 });

        await TurnsAsync(driver, 2);
        if (FleetAnswer.Refuse(code, null).Retry != Retry.Never)
        {
            var waiting = await SummaryAsync();
            Assert.Equal((PlanWaitKind.Refused, code), (waiting.Wait?.Kind, waiting.Wait?.Refusal));
            Assert.Contains($"refused with {code}", waiting.Held, StringComparison.Ordinal);
            Assert.EndsWith($"({code})", CliViews.Progress(waiting).State, StringComparison.Ordinal);
            await TurnsAsync(driver, 2 * StartRetries.QueuedFactor);
        }

        await TurnsAsync(driver, 1);
        var ended = await SummaryAsync();
        Assert.Equal((PlanState.Failed, 3, null), (ended.State, ended.MovesFailed, ended.Wait));
        Assert.Contains($"refused with {code}", ended.Drift, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_that_passes_is_no_longer_shown()
    {
        await ApproveAsync();
        World.Fleet.Refusal = "over-comfort";
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        Assert.Equal(PlanWaitKind.Refused, await KindAsync());

        World.Fleet.Refusal = null;
        await TurnsAsync(driver, 1);

        Assert.Null(await KindAsync());
    }

    [Fact]
    public async Task Each_wait_from_the_schedule_to_the_copy_has_its_kind()
    {
        var (driver, start, other) = (World.Driver(), TestClock.Start.AddMinutes(5), PlanWorld.Of("other", 8));
        await ApproveAsync(start, limit: 1);
        Assert.Equal(PlanWait.ForStart("the plan", start), (await SummaryAsync()).Wait);

        World.Real.Advance(TimeSpan.FromMinutes(5));
        var state = World.Fleet.State;
        World.Fleet.State = FleetState.Unknown;
        await ExpectAsync(PlanWaitKind.ClusterUnreachable);

        World.Fleet.State = state with { Halted = true };
        await ExpectAsync(PlanWaitKind.RebalancingPaused);

        World.Fleet.State = state;
        World.Fleet.Show(other, 1, MigrationPhase.Shadowing);
        await ExpectAsync(PlanWaitKind.ConcurrencyLimit);

        World.Fleet.State = state;
        World.Fleet.Show(Plan, 1, MigrationPhase.Preparing);
        await ExpectAsync(PlanWaitKind.MigrationQueued);

        ChangeMigrations(m => m with { WaitingFor = "a replica lags" });
        await ExpectAsync(PlanWaitKind.MigrationBlocked);

        ChangeMigrations(m => m with { Paused = true });
        await ExpectAsync(PlanWaitKind.MigrationPaused);

        World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        await ExpectAsync(null);

        async Task ExpectAsync(PlanWaitKind? kind)
        {
            await TurnsAsync(driver, 2);
            Assert.Equal(kind, await KindAsync());
        }
    }

    [Fact]
    public async Task Moves_carry_the_comfort_zone_of_the_settings()
    {
        await World.SetAsync(values => values with { ComfortZone = 0.85 });
        await ApproveAsync();

        await TurnsAsync(World.Driver(), 2);

        Assert.Equal([new TargetLimits(0.85, 0.9)], World.Fleet.Started.Select(start => start.Limits).Distinct());
    }

    [Fact]
    public void A_plan_beyond_the_meta_leaders_own_limit_warns()
    {
        var following = Reports.State();
        var limited = following with { Nodes = [.. following.Nodes.Select(node => node with { OwnComfortPercent = 70 })] };
        static NodeFinding[] Target(double after) => [new(Reports.N2.ToString(), 0.3, after)];

        Assert.Contains("exceeds 70 %", Assert.Single(NodeLimits.Warnings(Plan, Target(0.74), limited)), StringComparison.Ordinal);
        Assert.Empty(NodeLimits.Warnings(Plan, Target(0.66), limited));
        Assert.Empty(NodeLimits.Warnings(Plan, Target(0.74), following));
    }

    [Theory]
    [InlineData("ann", 1, "Done", 0, "2 done, 1 cancelled")]
    [InlineData("ann", 3, "Halted", 0, "3 cancelled")]
    [InlineData("cluster", 1, "Failed", 1, "2 done, 1 failed")]
    [InlineData("s-01", 1, "Failed", 1, "2 done, 1 failed")]
    [InlineData(ShardConsole.ControlPlane.Fleets.Redis.Core.Moves.SlotMove.System, 1, "Failed", 1, "2 done, 1 failed")]
    public async Task An_aborted_move_fails_unless_an_operator_cancelled_it(string by, int aborted, string state, int failed, string tally)
    {
        await ApproveAsync();
        var driver = World.Driver();
        await TurnsAsync(driver, 2);
        foreach (var move in Plan.Moves)
        {
            World.Fleet.Show(Plan, move.Number, move.Number <= aborted ? MigrationPhase.Aborted : MigrationPhase.Done);
        }

        ChangeMigrations(m => m.MoveNumber <= aborted ? m with { Log = [new PhaseEntry(MigrationPhase.Aborting, 0, by, 1, "why")] } : m);
        await TurnsAsync(driver, 1);

        var ended = await SummaryAsync();
        Assert.Equal((state, failed, aborted - failed), (ended.State.ToString(), ended.MovesFailed, ended.MovesCancelled));
        Assert.StartsWith(tally, (await World.FindAsync(Plan)).Log[^1].Reason, StringComparison.Ordinal);
    }

    private void ChangeMigrations(Func<MigrationStatus, MigrationStatus> change) =>
        World.Fleet.State = World.Fleet.State with { Migrations = [.. World.Fleet.State.Migrations.Select(change)] };

    private async Task<PlanWaitKind?> KindAsync() => (await SummaryAsync()).Wait?.Kind;

    private async Task<PlanSummary> SummaryAsync() =>
        PlanViews.Summary(await World.FindAsync(Plan), World.Fleet.State, World.Settings.Now, World.Clock.GetUtcNow());
}
