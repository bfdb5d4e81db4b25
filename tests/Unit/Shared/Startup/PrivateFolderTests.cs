using System.Runtime.Versioning;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.Shared.Startup;

[UnsupportedOSPlatform("windows")]
public sealed class PrivateFolderTests : IDisposable
{
    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("shardconsole-modes-");

    public void Dispose() => root.Delete(recursive: true);

    [Fact]
    public void New_and_empty_folders_become_private_and_a_folder_in_use_keeps_its_mode()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no Unix file modes.");
        foreach (var name in new[] { "empty", "used" })
        {
            root.CreateSubdirectory(name).UnixFileMode = (UnixFileMode)Convert.ToInt32("755", 8);
        }

        File.WriteAllText(PathOf("used/file"), "");
        foreach (var name in new[] { "data/demo/", "empty", "used" })
        {
            PrivateFolder.Create(PathOf(name));
        }

        Assert.Equal(("700", "700", "700", "755"), (Mode("data"), Mode("data/demo"), Mode("empty"), Mode("used")));
    }

    private string PathOf(string name) => Path.Combine(root.FullName, name);

    private string Mode(string name) => Convert.ToString((int)File.GetUnixFileMode(PathOf(name)), 8);
}
