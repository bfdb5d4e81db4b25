using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class PlanCommandTests : IAsyncLifetime
{
    private readonly ApiServer server = new();

    private PlanWorld World => server.World;

    public async ValueTask InitializeAsync()
    {
        await server.InitializeAsync();
        await ManualPlanTests.MeasureAsync(World);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Fact]
    public async Task Create_prints_the_new_plan_and_approves_it_on_request()
    {
        var created = await RunAsync("plans create --segment 2,3 --together");
        var plan = Assert.Single(await World.Plans.InAsync(PlanStates.Open, default));

        Assert.StartsWith($"Proposed plan {plan.Id[..8]}: 1 move", created.Output);
        Assert.Contains($"plans approve {plan.Id[..8]}", created.Error);
        Assert.Equal(PlanState.Approved, (await PlanOfAsync("plans create --segment 2,3 --together --approve")).State);
    }

    [Fact]
    public async Task Create_succeeds_without_an_id_when_the_planner_proposes_nothing()
    {
        await World.SetAsync(values => values with { ThresholdMillicores = 1e6 });

        var result = await RunAsync("plans create --segment 1 --approve --wait --json");

        Assert.Equal((ExitCodes.Ok, null), (result.ExitCode, result.Json.GetProperty("id").GetString()));
        Assert.StartsWith("No plan was proposed. ", (await RunAsync("plans create --segment 1")).Output);
    }

    [Theory]
    [InlineData("--drop 1,3", 1)]
    [InlineData("--keep 1 --keep 3", 2)]
    public async Task Edit_replaces_a_plan_with_the_chosen_actions(string flags, int count)
    {
        var first = await PlanOfAsync("move --segment 2,4,8 --to n2");

        var edited = await PlanOfAsync($"plans edit {first.Id} {flags}");

        var expected = first.Plan.Moves.Where(move => (move.Number == 2) == (count == 1)).Select(move => move.Segment);
        Assert.Equal(expected.Order(), edited.Plan.Moves.Select(move => move.Segment).Order());
        Assert.Equal(edited.Id, Assert.Single(await World.Plans.InAsync(PlanStates.Open, default)).Id);
    }

    [Fact]
    public async Task A_plan_is_recomputed_for_a_later_start_and_unscheduled()
    {
        var (first, start) = (await PlanOfAsync("move --segment 2 --to n2"), TestClock.Start.AddDays(2));
        World.Real.Advance(TimeSpan.FromSeconds(1));

        var second = await PlanOfAsync($"plans recompute {first.Id} --at {start:O}");

        Assert.NotEqual(first.Id, second.Id);
        Assert.Equal((PlanState.Scheduled, start), (second.State, second.StartAt));
        Assert.Equal(PlanState.Proposed, (await PlanOfAsync($"plans unschedule {second.Id}")).State);
    }

    [Fact]
    public async Task A_running_plan_is_stopped_with_its_reason()
    {
        var plan = await PlanOfAsync("move --segment 2 --to n2 --approve");
        await World.Plans.ChangeAsync(plan, PlanState.Running, TestClock.Start, "rollout", "", null, default);

        var stopped = await PlanOfAsync($"plans stop {plan.Id} --reason latency");

        Assert.Equal((PlanState.Halted, "latency"), (stopped.State, stopped.Log[^1].Reason));
    }

    [Fact]
    public async Task What_a_plan_moved_is_pinned_unpinned_and_reverted()
    {
        var plan = await PlanOfAsync("move --segment 2 --to n2 --approve");
        using var driver = World.Driver();
        await driver.TurnAsync(default);
        await driver.TurnAsync(default);
        World.Fleet.Show(plan.Plan, 1, MigrationPhase.Done);
        await driver.TurnAsync(default);
        await World.Scores.RefreshAsync(default);

        await PlanOfAsync($"plans pin {plan.Id}");
        Assert.Equal([2], Assert.Single(World.Settings.Now.Values.Constraints).Segments);
        Assert.Equal(ExitCodes.Failed, (await RunAsync($"plans revert {plan.Id}")).ExitCode);

        await PlanOfAsync($"plans unpin {plan.Id}");
        Assert.Contains("has no pin", (await RunAsync($"plans unpin {plan.Id}")).Output);
        var revert = await PlanOfAsync($"plans revert {plan.Id}");

        Assert.Equal((new SegmentId(2), Reports.S1), Assert.Single(revert.Plan.Moves.Select(move => (move.Segment, move.To))));
    }

    [Fact]
    public async Task The_slots_of_a_plan_are_exported_as_a_table_as_json_and_as_csv()
    {
        var plan = await PlanOfAsync("move --segment 2 --to n2");

        Assert.StartsWith("1\t512-767\t", (await RunAsync($"plans slots {plan.Id}")).Lines[1]);
        Assert.Equal(256, (await RunAsync($"plans slots {plan.Id} --json")).Json[0].GetProperty("slotCount").GetInt32());
        Assert.StartsWith("1,2,512-767,256,", (await RunAsync($"plans slots {plan.Id} --csv")).Lines[1]);
    }

    [Fact]
    public async Task Advice_and_a_long_stall_are_not_approved_by_a_flag()
    {
        var (plan, fleet) = (await PlanOfAsync("move --segment 2,4 --to n2"), World.Fleet);
        var stall = new MoveStall("n1", 9, 1, 1100, 15_000);

        fleet.State = fleet.State with { AdviceOnly = "Start with --allow-moves." };
        server.Cluster.Shape = summary => summary with { AdviceOnly = fleet.State.AdviceOnly };
        Assert.Equal(ExitCodes.Unsupported, (await RunAsync($"plans edit {plan.Id} --drop 1 --approve")).ExitCode);
        Assert.Equal(plan.Id, Assert.Single(await World.Plans.InAsync(PlanStates.Open, default)).Id);

        fleet.State = fleet.State with { AdviceOnly = null, Stalls = plan.Plan.Moves.ToDictionary(move => move.Segment, _ => stall) };
        Assert.Equal(ExitCodes.Failed, (await RunAsync($"plans edit {plan.Id} --drop 1 --approve")).ExitCode);
        var edited = Assert.Single(await World.Plans.InAsync(PlanStates.Open, default));
        Assert.Equal((PlanState.Proposed, 1), (edited.State, edited.Plan.Moves.Length));
    }

    [Fact]
    public async Task Bad_input_gets_its_exit_code_and_the_remedy_and_changes_nothing()
    {
        var plan = await PlanOfAsync("move --segment 2,4 --to n2");
        (string Line, int ExitCode, string Remedy)[] cases =
        [
            ("edit ID", ExitCodes.Usage, "either --drop or --keep"), ("edit ID --drop 1 --keep 2", ExitCodes.Usage, "either --drop"),
            ("edit ID --drop 0,1", ExitCodes.Usage, "numbers from 1"), ("edit ID --keep 3", ExitCodes.Usage, "its moves are 1..2"),
            ("edit ID --drop 1 --at soon", ExitCodes.Usage, "lowest-load"), ("create --together", ExitCodes.Usage, "two segments"),
            ("create --segment 64", ExitCodes.Usage, "outside 0..63"), ("slots ID --csv --json", ExitCodes.Usage, "cannot be combined"),
            ("revert ID", ExitCodes.Failed, "only a plan that has run"), ("stop ID --reason x", ExitCodes.Failed, "can be rejected"),
            ("pin ID", ExitCodes.Failed, "when it has ended"), ("unpin 0000", ExitCodes.Failed, "There is no plan 0000"),
            ("slots 0000 --csv", ExitCodes.Failed, "There is no plan 0000"), ("recompute xyz", ExitCodes.Usage, "not a plan's id"),
        ];
        foreach (var (line, exitCode, remedy) in cases)
        {
            var result = await RunAsync($"plans {line.Replace("ID", plan.Id, StringComparison.Ordinal)}");

            Assert.Contains(remedy, result.Error, StringComparison.Ordinal);
            Assert.Equal((line, exitCode), (line, result.ExitCode));
            Assert.Equal(plan.Etag, Assert.Single(await World.Plans.ListAsync(default)).Etag);
        }
    }

    /// <summary>Runs a command that succeeds, and returns the plan whose id it prints.</summary>
    private async Task<StoredPlan> PlanOfAsync(string line)
    {
        var result = await RunAsync($"{line} --json");
        Assert.True(result.ExitCode == ExitCodes.Ok, result.Error);
        return (await World.Plans.FindAsync(result.Json.GetProperty("id").GetString()!, default))!;
    }

    private Task<CommandResult> RunAsync(string line) => new CommandRun(server).RunAsync(line.Split(' '));
}
