using Microsoft.Extensions.Configuration;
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

    [Fact]
    public void Options_of_a_simulated_fleet_are_refused_without_one()
    {
        var given = new Dictionary<string, string?> { ["Simulated:Nodes"] = "5" };

        Assert.Contains("--fleet simulated", RunOptions.Idle(given, isSimulated: false), StringComparison.Ordinal);
        Assert.Null(RunOptions.Idle(given, isSimulated: true));
        Assert.Null(RunOptions.Idle(new Dictionary<string, string?> { ["LocalCluster:Nodes"] = "5" }, isSimulated: false));
    }
}
