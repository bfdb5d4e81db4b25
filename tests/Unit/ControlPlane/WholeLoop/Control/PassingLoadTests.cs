using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Three equal primaries at about half of their CPU.</summary>
[Trait("Tier", "Slow")]
[Trait("Job", "Long")]
public sealed class PassingLoadTests
{
    [Theory]
    [InlineData(1, RiseOn.Key, 1.15, 60, 300)]
    [InlineData(2, RiseOn.Key, 1.15, 60, 300)]
    [InlineData(3, RiseOn.Key, 1.15, 35, 420)]
    [InlineData(4, RiseOn.Server, 0.95, 150, 450)]
    internal async Task Load_that_wanders_is_not_chased_even_across_a_restart(int seed, RiseOn on, double height, int stay, int seconds)
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-control-");
        var rise = new Rise(on, height, seconds, seed) { StaySeconds = stay };
        await using (var run = new ProductRun(new(seed, Cluster(seed), Foresight.NoHistory, [rise]), folder.FullName))
        {
            await run.PrepareAsync();

            await run.PlayAsync(() => run.World.Second == 100 ? run.RestartAsync() : Task.CompletedTask);

            var plans = (await run.Plane.Get<IPlanDesk>().ListAsync(default)).Where(plan => plan.State == PlanState.Done)
                .Select(plan => $"{plan.MadeAt:mm:ss} {plan.Reason}").ToList();
            Assert.True(plans.Count is >= 1 and <= 3, string.Join('\n', plans));
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(1, Foresight.Unforeseen, 150, false)]
    [InlineData(2, Foresight.Unforeseen, 270, false)]
    [InlineData(3, Foresight.NoHistory, 200, false)]
    [InlineData(4, Foresight.Unforeseen, 480, true)]
    [InlineData(5, Foresight.NoHistory, 480, true)]
    internal async Task Slots_leave_work_without_a_key_only_after_five_minutes(int seed, Foresight foresight, int seconds, bool moves)
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-control-");
        await using (var run = new ProductRun(new(seed, Cluster(seed), foresight, [new(RiseOn.NoKey, 1, seconds, seed)]), folder.FullName))
        {
            await run.PrepareAsync();

            await run.PlayAsync(() => Task.CompletedTask);

            var plans = (await run.Plane.Get<IPlanDesk>().ListAsync(default)).Where(plan => plan.State == PlanState.Done)
                .Select(plan => $"{plan.MadeAt:mm:ss} {plan.Reason}").ToList();
            Assert.True(plans.Count > 0 == moves, string.Join('\n', plans));
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(1, 1.6)]
    [InlineData(2, 1.15)]
    public async Task Load_that_stays_is_relieved_soon_although_earlier_plans_came_too_late(int seed, double height)
    {
        const int Start = 200;
        var folder = Directory.CreateTempSubdirectory("shardconsole-control-");
        Rise[] rises =
        [
            new(RiseOn.Server, 1.3, 25, Place: 0), new(RiseOn.Server, 1.3, 100, Place: 1) { Start = 60 },
            new(RiseOn.Tenants, height, 600, seed) { Start = Start },
        ];
        await using (var run = new ProductRun(new(seed, Cluster(seed), Foresight.NoHistory, rises), folder.FullName))
        {
            await run.PrepareAsync();

            var reasonWhileWaiting = "";
            await run.PlayAsync(async () =>
            {
                if (run.World.Second == Start + 60)
                {
                    reasonWhileWaiting = (await run.Plane.Get<IPlanDesk>().ListAsync(default))[0].Reason;
                }
            });

            var plans = (await run.Plane.Get<IPlanDesk>().ListAsync(default)).Where(plan => plan.State == PlanState.Done)
                .Select(plan => (plan.MadeAt - ControlCase.Zero).TotalSeconds).Order().ToList();
            Assert.True(plans.Exists(second => second is > Start and <= Start + 150), $"Plans after {string.Join(", ", plans)} s");
            if (!plans.Exists(second => second is > Start and <= Start + 60))
            {
                Assert.Matches("costs more than it would have saved so far|is overloaded", reasonWhileWaiting);
            }
        }

        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(RiseOn.NoKey, 1.3)]
    [InlineData(RiseOn.Key, 2.5)]
    [InlineData(RiseOn.Cluster, 1.2)]
    internal async Task The_newest_run_never_denies_a_saturation(RiseOn on, double height)
    {
        var folder = Directory.CreateTempSubdirectory("shardconsole-control-");
        await using (var run = new ProductRun(new(1, Cluster(1), Foresight.NoHistory, [new(on, height, 200, 1)]), folder.FullName))
        {
            await run.PrepareAsync();

            var reasons = new List<string>();
            await run.PlayAsync(async () =>
            {
                if (run.World.Second is >= 20 and <= 200)
                {
                    reasons.Add((await run.Plane.Get<IPlanDesk>().ListAsync(default))[0].Reason);
                }
            });

            Assert.NotEmpty(reasons);
            Assert.All(reasons, reason => Assert.DoesNotMatch("^No (overload|limit) is", reason));
        }

        folder.Delete(recursive: true);
    }

    private static DrawnCluster Cluster(int seed)
    {
        var drawn = new DrawnCluster(seed % 2);
        double[] usual = [.. drawn.Owners.Select(server => 450.0 / drawn.SegmentsOf(server).Length)];
        return new(seed % 2) { Capacities = [1000, 1000, 1000], Usual = usual };
    }
}
