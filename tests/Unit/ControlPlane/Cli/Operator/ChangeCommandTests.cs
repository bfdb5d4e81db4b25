using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Load.Intake;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class ChangeCommandTests : IAsyncLifetime
{
    private static readonly Plan Plan = PlanWorld.Of("s-01 will be hot", 2, 4);
    private readonly ApiServer server = new();

    private ScriptedFleet Fleet => server.World.Fleet;

    public ValueTask InitializeAsync() => server.InitializeAsync();

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Theory]
    [InlineData((int)PlanState.Done, ExitCodes.Ok)]
    [InlineData((int)PlanState.Failed, ExitCodes.Failed)]
    public async Task Approve_waits_for_the_end_of_the_plan_and_prints_only_that_as_JSON(int end, int exitCode)
    {
        await server.World.ProposeAsync(Plan);
        var run = new CommandRun(server) { BetweenPolls = [() => EnterAsync(PlanState.Running), () => EnterAsync((PlanState)end)] };

        var result = await run.RunAsync("plans", "approve", Plan.Hash[..4], "--wait", "--json");

        Assert.Equal(
            (exitCode, $"{(PlanState)end}"), (result.ExitCode, result.Json.GetProperty("summary").GetProperty("state").GetString()));
        Assert.Contains($"Plan {Plan.Hash[..8]}: 0 of 2 done, running\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missed_promise_is_shown_and_can_be_acknowledged_once()
    {
        await server.World.ProposeAsync(Plan);
        var promise = new PlanPromise(PromiseVerdict.Missed) { Nodes = [new(default, "n1", 0.71, 0.7, 0.93, PromiseMiss.NotRelieved)] };
        await server.World.Plans.UpdateFindingsAsync(Plan.Hash, findings => findings with { Promise = new(promise, []) }, null, default);
        Task<CommandResult> RunAsync(params string[] words) => new CommandRun(server).RunAsync(["plans", .. words, Plan.Hash[..4]]);

        Assert.Matches(@"n1\s+71\s%\s+70\s%\s+93\s%\s+not relieved", (await RunAsync("show")).Output);
        Assert.Equal(ExitCodes.Ok, (await RunAsync("acknowledge", "--reason", "seen")).ExitCode);
        Assert.Contains("no missed promise", (await RunAsync("acknowledge", "--reason", "seen")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_scheduled_plan_stays_scheduled_when_the_wait_times_out()
    {
        await server.World.ProposeAsync(Plan);

        var result = await RunAsync("plans", "schedule", Plan.Hash, "--at", "2026-03-02 15:00+01:00", "--timeout", "2s");
        var list = await RunAsync("plans", "list", "--state", "going");

        Assert.Equal(ExitCodes.Unknown, result.ExitCode);
        Assert.EndsWith(
            "scheduled for 2026-03-02T14:00Z\nTimed out after 2 s. Nothing was cancelled.\n", result.Error, StringComparison.Ordinal);
        Assert.StartsWith($"{Plan.Hash[..8]}\tscheduled\t", list.Lines[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Reject_halt_and_resume_record_their_reasons()
    {
        await server.World.ProposeAsync(Plan);

        CommandResult[] results =
        [
            await RunAsync("plans", "reject", Plan.Hash, "--reason", "not today"),
            await RunAsync("halt", "--reason", "incident"),
            await RunAsync("resume", "--reason", "a&b=#1"),
        ];

        Assert.All(results, result => Assert.Equal((0, ""), (result.ExitCode, result.Error)));
        var last = (await server.World.FindAsync(Plan)).Log[^1];
        Assert.Equal((PlanState.Rejected, "not today"), (last.State, last.Reason));
        Assert.Equal([(true, "incident"), (false, "a&b=#1")], Fleet.Halts.Select(halt => (halt.Halted, halt.Reason)));
    }

    [Fact]
    public async Task Each_migration_verb_reaches_the_cluster_and_a_refusal_fails()
    {
        Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        foreach (var verb in new[] { "pause", "resume", "cancel", "rollback" })
        {
            Assert.Equal(0, (await RunAsync("migrations", verb, "1001", "--reason", "r")).ExitCode);
        }

        Assert.Equal(["Pause 1001", "Resume 1001", "Cancel 1001", "Rollback 1001"], Fleet.Steered.Select(line => line.Split(" by ")[0]));
        Assert.StartsWith(
            $"1001\t{Plan.Hash[..8]}\t2\ts-01\ts-02\tshadowing", (await RunAsync("migrations")).Lines[1], StringComparison.Ordinal);
        Fleet.Refusal = "too-late";
        Assert.Equal(new CommandResult(1, "", "refused with too-late\n"), await RunAsync("migrations", "pause", "1001", "--reason", "r"));
    }

    [Theory]
    [InlineData("watch 1001", MigrationPhase.Retaining, ExitCodes.Ok)]
    [InlineData("watch 1001", MigrationPhase.Aborted, ExitCodes.Failed)]
    [InlineData("watch", MigrationPhase.Retaining, ExitCodes.Ok)]
    [InlineData("watch", MigrationPhase.Aborted, ExitCodes.Failed)]
    [InlineData("cancel 1001 --reason r --wait", MigrationPhase.Aborted, ExitCodes.Ok)]
    [InlineData("cancel 1001 --reason r --wait", MigrationPhase.Retaining, ExitCodes.Failed)]
    public async Task A_wait_for_a_migration_draws_a_bar_and_ends_with_its_result(string arguments, MigrationPhase end, int exitCode)
    {
        Fleet.Show(Plan, 2, MigrationPhase.Aborted);
        Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        var run = new CommandRun(server) { IsTerminal = true, BetweenPolls = [Step(() => Fleet.Show(Plan, 1, end))] };

        var result = await run.RunAsync(["migrations", .. arguments.Split(' ')]);

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Matches(@"\d+% +Migration 1001 \(segment 2, s-01 -> s-02\): shadowing", result.Error);
    }

    [Fact]
    public async Task Watch_follows_the_retry_of_a_cut_over_that_took_too_long()
    {
        Fleet.Show(Plan, 1, MigrationPhase.Aborted);
        Fleet.Show(Plan, 2, MigrationPhase.Retaining);
        Fleet.State = Fleet.State with { Migrations = [Fleet.State.Migrations[0] with { RetriedBy = 1002 }, Fleet.State.Migrations[1]] };

        var result = await RunAsync("migrations", "watch", "1001", "--json");

        Assert.Equal((0, 1002), (result.ExitCode, result.Json.GetProperty("status").GetProperty("id").GetInt32()));
    }

    [Fact]
    public async Task A_drain_is_awaited_until_the_node_has_left_or_someone_cancels_it()
    {
        var before = Fleet.State;
        var begin = Step(() => Fleet.State = before with { Draining = [Reports.N2] });
        var leave = Step(() => Fleet.State = before with { Nodes = [before.Nodes[0]] });

        var cancelled = await new CommandRun(server) { BetweenPolls = [begin, Step(() => Fleet.State = before)] }
            .RunAsync("drain", "n2", "--reason", "old", "--wait");
        var left = await new CommandRun(server) { BetweenPolls = [begin, leave] }
            .RunAsync("drain", "n2", "--reason", "old", "--then-leave", "--wait");

        Assert.Equal((ExitCodes.Failed, "The drain of n2 was cancelled.\n"), (cancelled.ExitCode, cancelled.Output));
        Assert.Equal((ExitCodes.Ok, "n2 has left the cluster.\n"), (left.ExitCode, left.Output));
        Assert.Contains("n2: 0 of 2 groups moved", left.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_Valkey_cluster_is_listed_despite_its_null_fields_and_names_the_actions_that_it_lacks()
    {
        var servers = new FakeServers { State = FleetState.Unknown with { AdviceOnly = "Watch only." } };
        await using var valkey = new ApiServer { Servers = servers };
        await valkey.InitializeAsync();
        await valkey.World.ProposeAsync(Plan);
        valkey.World.Fleet.Show(Plan, 1, MigrationPhase.Shadowing);
        var run = new CommandRun(valkey);

        foreach (var verb in new[] { "status", "nodes", "shards", "top", "plans", "migrations" })
        {
            Assert.Equal((verb, 0), (verb, (await run.RunAsync(verb)).ExitCode));
        }

        Assert.Equal(
            new CommandResult(ExitCodes.Unsupported, "", "ShardConsole does not execute plans in this cluster. Watch only.\n"),
            await run.RunAsync("plans", "approve", Plan.Hash));
        Assert.Equal(
            new CommandResult(ExitCodes.Unsupported, "", Unsupported.Membership + "\n"),
            await run.RunAsync("drain", "n2", "--then-leave", "--reason", "r"));
    }

    private static Func<Task> Step(Action action) => () =>
    {
        action();
        return Task.CompletedTask;
    };

    private Task<CommandResult> RunAsync(params string[] arguments) => new CommandRun(server).RunAsync(arguments);

    private async Task EnterAsync(PlanState state) =>
        await server.World.Plans.ChangeAsync(await server.World.FindAsync(Plan), state, TestClock.Start, "rollout", "test", null, default);
}
