using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class UnfinishedRestoreTests : IDisposable
{
    private readonly DirectoryInfo data = Directory.CreateTempSubdirectory("shardconsole-unit-");

    public void Dispose() => data.Delete(recursive: true);

    [Fact]
    public void A_killed_restore_starts_only_if_its_database_has_arrived()
    {
        using var configuration = HostSettings.Load(new Dictionary<string, string?> { ["ControlPlane:Data"] = data.FullName });
        var settings = HostSettings.Read(configuration);
        data.CreateSubdirectory(StateRestore.Staging);

        var error = Assert.Throws<StartupException>(() => StateOpening.Open(settings, null));
        File.WriteAllBytes(Path.Combine(data.FullName, DataFolder.DatabaseName), Support.EmptyDatabase.Bytes);
        using var folder = StateOpening.Open(settings, null);

        Assert.Contains("empty the folder and restore again", error.Message, StringComparison.Ordinal);
        Assert.Equal(data.FullName, folder.Path);
    }
}
