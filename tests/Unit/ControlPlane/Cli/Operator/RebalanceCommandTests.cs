using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Api;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Cli.Operator;

public sealed class RebalanceCommandTests : IAsyncLifetime
{
    private readonly ApiServer server = new();

    public async ValueTask InitializeAsync()
    {
        await server.InitializeAsync();
        await BalancePlanTests.MeasureAsync(server.World);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    [Fact]
    public async Task A_dry_run_shows_each_server_before_and_after()
    {
        var result = await RunAsync("rebalance --dry-run");

        Assert.Matches(@"SERVER\tCPU\tCPU AFTER\tMEMORY\tMEMORY AFTER\s+n1\t.*\s+n2\t.*\s+Dry run\. Rebalancing takes the", result.Output);
        Assert.Empty(await server.World.Plans.ListAsync(default));
    }

    [Theory]
    [InlineData("CPU,memory", 1)]
    [InlineData("memory", 0)]
    public async Task Approving_succeeds_also_if_nothing_needs_to_move(string by, int approved)
    {
        var result = await RunAsync($"rebalance --by {by} --approve");

        Assert.Equal((0, approved), (result.ExitCode, (await server.World.Plans.InAsync([PlanState.Approved], default)).Count));
    }

    [Fact]
    public async Task An_unknown_resource_is_named() =>
        Assert.Contains("--by \"disk\" is not a resource", (await RunAsync("rebalance --by cpu,disk")).Error, StringComparison.Ordinal);

    private Task<CommandResult> RunAsync(string line) => new CommandRun(server).RunAsync(line.Split(' '));
}
