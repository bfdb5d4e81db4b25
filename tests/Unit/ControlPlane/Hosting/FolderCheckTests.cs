using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class FolderCheckTests : IDisposable
{
    private readonly TestDatabase database = new();

    public void Dispose() => database.Dispose();

    [Fact]
    public void A_new_folder_takes_any_fleet()
    {
        FolderCheck.Check(database.Folder, null);
        FolderCheck.Check(database.Folder, new SimulatedOptions());
    }

    [Fact]
    public void A_game_day_does_not_begin_in_a_real_cluster_s_folder()
    {
        database.Folder.Bind("01285f57c1c514eb", 1024);

        FolderCheck.Check(database.Folder, null);
        Assert.Contains("Name another folder for the simulation with --data", Refusal(new SimulatedOptions()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_game_day_s_folder_is_taken_by_the_same_fleet_alone()
    {
        database.Folder.Bind(new SimulatedOptions { Nodes = 25 }.ClusterId, 1024);

        FolderCheck.Check(database.Folder, new SimulatedOptions { Nodes = 25 });
        Assert.Contains("the same --nodes", Refusal(new SimulatedOptions()), StringComparison.Ordinal);
        Assert.Contains("Start it with --fleet simulated", Refusal(null), StringComparison.Ordinal);
    }

    private string Refusal(SimulatedOptions? simulated) => Assert.Throws<StartupException>(() => FolderCheck.Check(database.Folder, simulated)).Message;
}
