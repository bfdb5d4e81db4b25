using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class MoveCommandTests : IAsyncLifetime
{
    private readonly ApiServer server = new();

    public async ValueTask InitializeAsync()
    {
        await server.InitializeAsync();
        await ManualPlanTests.MeasureAsync(server.World);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    // CLUSTER KEYSLOT foo is 12182.
    [Fact]
    public async Task A_slot_a_key_and_a_tag_select_their_segment_and_name_the_other_slots()
    {
        foreach (var selection in new[] { "--slot 12182", "--key foo", "--key cart:{foo}:1", "--tag foo", "--tag {foo}" })
        {
            var preview = (await RunAsync($"move {selection} --dry-run --json")).Json;

            Assert.Equal("12032-12181 12183-12287", preview.GetProperty("otherSlots").GetString());
            Assert.Equal(
                "Moves segment 47 (1.0 kB) to s-01 on n1. 255 other slots come along (12032–12181, 12183–12287).",
                preview.GetProperty("detail").GetString());
        }

        Assert.Empty(await server.World.Plans.ListAsync(default));
    }

    [Fact]
    public async Task A_key_that_looks_like_a_pattern_gets_a_warning()
    {
        Assert.Contains("\"feed:*\" is taken as the name of one key", (await RunAsync("move --key feed:* --dry-run")).Output);
        Assert.DoesNotContain("pattern", (await RunAsync("move --key feed:1 --dry-run")).Output);
    }

    [Fact]
    public async Task A_move_is_scheduled_retimed_and_started()
    {
        var (first, second) = (TestClock.Start.AddDays(2), TestClock.Start.AddDays(3));
        async Task<StoredPlan> AfterAsync(string line)
        {
            Assert.Equal(ExitCodes.Ok, (await RunAsync(line)).ExitCode);
            return Assert.Single(await server.World.Plans.ListAsync(default));
        }

        var plan = await AfterAsync($"move --segment 2,4 --segment 8 --to n2 --at {first:O}");

        Assert.Equal((3, first), (plan.Plan.Moves.Length, plan.StartAt));
        Assert.Equal(second, (await AfterAsync($"plans schedule {plan.Id} --at {second:O}")).StartAt);
        Assert.Equal(PlanState.Approved, (await AfterAsync($"plans approve {plan.Id}")).State);
    }

    [Fact]
    public async Task Bad_input_gets_the_remedy_and_leaves_no_open_plan()
    {
        (string Flags, string Remedy)[] cases =
        [
            ("--to n2", "Give --segment"), ("--segment 64", "Use 0 to 63."), ("--slot 9-3", "Write it as 7"), ("--tag {}", "{tenant-3}"),
            ("--segment 2 --to n9", "a node (n1, n2)"), ("--segment 2 --to s-01", "Choose another target."),
            ("--segment 2-3", "Name a target"), ("--segment 2 --at 2001-01-01T00:00Z", "Give a later time"),
            ("--segment 2 --at soon", "lowest-load"), ("--segment 2 --dry-run", "cannot be combined"),
        ];
        foreach (var (flags, remedy) in cases)
        {
            var result = await RunAsync($"move {flags} --approve");

            Assert.NotEqual(ExitCodes.Ok, result.ExitCode);
            Assert.Contains(remedy, result.Error, StringComparison.Ordinal);
            Assert.Empty(await server.World.Plans.InAsync(PlanStates.Open, default));
        }
    }

    [Theory]
    [InlineData(900, ExitCodes.Ok, PlanState.Approved)]
    [InlineData(1100, ExitCodes.Failed, PlanState.Proposed)]
    internal async Task A_long_stall_is_not_approved_before_its_warning_is_read(double ms, int exitCode, PlanState state)
    {
        var fleet = server.World.Fleet;
        fleet.State = fleet.State with { Stalls = new Dictionary<SegmentId, MoveStall> { [new(2)] = new("n1", 9, 1, ms, 15_000) } };

        var result = await RunAsync("move --segment 2 --approve");

        Assert.Equal((exitCode, state), (result.ExitCode, Assert.Single(await server.World.Plans.InAsync(PlanStates.Open, default)).State));
    }

    private Task<CommandResult> RunAsync(string line) => new CommandRun(server).RunAsync(line.Split(' '));
}
