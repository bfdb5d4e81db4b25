using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;

namespace ShardConsole.Unit.ControlPlane.Prediction.Scores;

/// <summary>The cluster has two nodes of 500 millicores with one shard each.</summary>
public sealed class ThresholdDriverTests : IDisposable
{
    private readonly PlanWorld world = new();
    private readonly ThresholdDriver driver;

    public ThresholdDriverTests() => driver = new(world.Fleet, world.Settings, world.Real, NullLogger<ThresholdDriver>.Instance);

    private (double Millicores, string? DerivedFrom) InForce => (
        world.Settings.Now.Scoring.ThresholdMillicores,
        world.SettingsDesk.Current().Fields.Single(f => f.Name == "thresholdMillicores").DerivedFrom);

    public void Dispose()
    {
        driver.Dispose();
        world.Dispose();
    }

    [Theory]
    [InlineData(105.0, 12, 500, 500, 500)]
    [InlineData(1680.0, 12, 8000, 8000, 250)]
    [InlineData(840.0, 3, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000)]
    [InlineData(1.0, 64, 1)]
    [InlineData(null, 0, 500)]
    [InlineData(null, 4, 0)]
    public void The_threshold_follows_from_the_median_node_and_its_shards(double? expected, int shards, params int[] nodes) =>
        Assert.Equal(expected, DerivedThreshold.Of(nodes, shards)?.Millicores);

    [Theory]
    [InlineData(true)]
    [InlineData(true, "Fleet:Kind", "simulated")]
    [InlineData(true, "Fleet:Kind", "redis", "Redis:Seeds", "127.0.0.1:1")]
    [InlineData(false, "Scoring:ThresholdMillicores", "250")]
    [InlineData(true, "ControlPlane:Demo", "true")]
    [InlineData(true, "ControlPlane:Demo", "true", "Fleet:Kind", "redis")]
    public void It_is_derived_unless_the_configuration_sets_it(bool derived, params string[] flags)
    {
        using var configuration = new ConfigurationManager();
        HostSettings.AddConfiguration(configuration, flags.Chunk(2).ToDictionary(f => f[0], f => (string?)f[1]));

        Assert.Equal(derived, HostSettings.Read(configuration).DerivesThreshold);
    }

    [Fact]
    public async Task It_applies_at_once_and_a_change_only_after_it_has_lasted()
    {
        await driver.UpdateAsync(default);
        Assert.Equal((420, "84 % of a node's 500 millicores"), InForce);

        foreach (var millicores in new[] { 1000, 500, 1000 })
        {
            await ResizeAsync(millicores, ThresholdSettler.SettleTime * 0.9);
            Assert.Equal(420, InForce.Millicores);
        }

        await ResizeAsync(1000, ThresholdSettler.SettleTime * 0.1);
        Assert.Equal((840, 0), (InForce.Millicores, world.Settings.Now.Version));
    }

    [Fact]
    public async Task Failures_and_measured_limits_do_not_change_it()
    {
        var state = world.Fleet.State;
        var nodes = state.Nodes.Select(n => n with
        {
            Health = NodeHealth.Dead,
            ConfiguredCapacity = n.Member.Capacity,
            Member = n.Member with { Capacity = new NodeCapacity(100, 0, 0, 0) },
        });
        world.Fleet.State = state with { Nodes = [.. nodes] };

        await driver.UpdateAsync(default);

        Assert.Equal(420, InForce.Millicores);
    }

    [Fact]
    public async Task Saving_another_setting_does_not_fix_it()
    {
        await driver.UpdateAsync(default);
        await world.SetAsync(v => v with { ComfortZone = 0.5 });
        await ResizeAsync(1000, ThresholdSettler.SettleTime);

        Assert.Equal((840, 0.5), (InForce.Millicores, world.Settings.Now.Scoring.ComfortZone));
    }

    [Fact]
    public async Task A_saved_threshold_stays_until_the_default_is_saved()
    {
        await world.SetAsync(v => v with { ThresholdMillicores = 420 });
        await driver.UpdateAsync(default);
        await world.SetAsync(v => v with { ComfortZone = 0.5 });
        await ResizeAsync(1000, ThresholdSettler.SettleTime);
        Assert.Equal((420, null), InForce);

        await world.SetAsync(v => v with { ThresholdMillicores = 840 });
        Assert.Equal((840, "84 % of a node's 1000 millicores"), InForce);
    }

    private async Task ResizeAsync(int millicores, TimeSpan lasting)
    {
        var (state, capacity) = (world.Fleet.State, new NodeCapacity(millicores, 0, 0, 0));
        world.Fleet.State = state with { Nodes = [.. state.Nodes.Select(n => n with { Member = n.Member with { Capacity = capacity } })] };
        await driver.UpdateAsync(default);
        world.Real.Advance(lasting);
        await driver.UpdateAsync(default);
    }
}
