using Microsoft.Extensions.Configuration;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class HostSettingsTests
{
    [Theory]
    [InlineData("data")]
    [InlineData("data/demo", "ControlPlane:Demo", "True")]
    [InlineData("data/game-day", "Fleet:Kind", "simulated")]
    [InlineData("mine", "Fleet:Kind", "simulated", "ControlPlane:Data", "mine")]
    public void A_demo_and_a_game_day_keep_their_data_beside_one_s_own_unless_a_folder_is_named(string expected, params string[] flags)
    {
        using var configuration = new ConfigurationManager();
        HostSettings.AddConfiguration(configuration, flags.Chunk(2).ToDictionary(f => f[0], f => (string?)f[1]));

        Assert.Equal(expected.Replace('/', Path.DirectorySeparatorChar), HostSettings.Read(configuration).ControlPlane.Data);
    }

    [Theory]
    [InlineData]
    [InlineData("Fleet:Kind", "redis")]
    public void The_demo_plans_with_the_default_settings(params string[] flags)
    {
        using var configuration = new ConfigurationManager();
        string[] all = [.. flags, "ControlPlane:Demo", "true"];
        HostSettings.AddConfiguration(configuration, all.Chunk(2).ToDictionary(f => f[0], f => (string?)f[1]));

        var settings = HostSettings.Read(configuration);

        // How long a forecast is current follows from the clock's speed.
        Assert.Equal(new ScoringOptions { ForecastMaxAgeMinutes = settings.Scoring.ForecastMaxAgeMinutes }, settings.Scoring);
        Assert.Equal(new PlanningOptions(), settings.Planning);
    }

    [Fact]
    public void Options_of_a_simulated_fleet_are_refused_without_one()
    {
        var given = new Dictionary<string, string?> { ["Simulated:Nodes"] = "5" };

        Assert.Contains("--fleet simulated", RunOptions.Idle(given, isSimulated: false), StringComparison.Ordinal);
        Assert.Null(RunOptions.Idle(given, isSimulated: true));
        Assert.Null(RunOptions.Idle(new Dictionary<string, string?> { ["LocalCluster:Nodes"] = "5" }, isSimulated: false));
    }
}
