using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ShardConsole.EndToEnd.Install;

/// <summary>The ways to install from source.</summary>
public enum InstallKind
{
    /// <summary>dotnet pack, then dotnet tool install.</summary>
    Tool,

    /// <summary>dotnet publish.</summary>
    Published,

    /// <summary>The published folder plus the native node, as in a release archive. Without a native build, only the former.</summary>
    Archive,
}

/// <summary>
/// ShardConsole installed in each way from one Release build of a clone of HEAD. The clone is deleted before any test runs.
/// Uncommitted changes are not part of it. A clean checkout that is built at HEAD supplies the compiled assemblies.
/// </summary>
public sealed class Installation : IAsyncLifetime
{
    private readonly string root = Directory.CreateTempSubdirectory("shardconsole-").FullName;

    /// <summary>The commit that was built.</summary>
    public string Commit { get; private set; } = "";

    /// <summary>Output of dotnet publish.</summary>
    public string Published => Path.Combine(root, "published");

    private string Tool => Path.Combine(root, "tool");

    private string Archive => Path.Combine(root, "archive");

    public async ValueTask InitializeAsync()
    {
        if (!Checkout.HasGit)
        {
            return;
        }

        var (clone, packages) = (Path.Combine(root, "clone"), Path.Combine(root, "packages"));
        await RunningProgram.RunAsync(root, "git", "clone", "--quiet", "--depth=1", $"file://{Checkout.Root}", clone);
        Commit = await RunningProgram.RunAsync(clone, "git", "rev-parse", "HEAD");
        var isCompiled = await TryReuseAssembliesAsync(clone);
        string[] release = ["ControlPlane", "-c", "Release", $"-p:SkipCompilerExecution={isCompiled}", .. Checkout.QuickBuild];
        await RunningProgram.RunAsync(clone, [Checkout.Dotnet, "pack", .. release, "-p:PublishReadyToRun=false", "-o", packages]);
        await RunningProgram.RunAsync(clone, [Checkout.Dotnet, "publish", .. release, "--no-build", "-o", Published]);
        Directory.Delete(clone, recursive: true);
        await RunningProgram.RunAsync(root, Checkout.Dotnet, "tool", "install", "ShardConsole", "--tool-path", Tool, "--source", packages);
        string[] native = Harness.NodeProcess.Native is { } node ? [$"{Path.GetDirectoryName(node)}/."] : [];
        await RunningProgram.RunAsync(root, ["cp", "-r", $"{Published}/.", .. native, Directory.CreateDirectory(Archive).FullName]);
    }

    public async ValueTask DisposeAsync()
    {
        // CI starts its compatibility checks on this build as soon as the folder exists, so it has to appear whole.
        if (Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_PUBLISH_TO") is { } kept && Directory.Exists(Archive))
        {
            await RunningProgram.RunAsync(root, "mv", Archive, $"{kept}.part");
            Directory.Move($"{kept}.part", kept);
        }

        Directory.Delete(root, recursive: true);
    }

    /// <summary>An empty folder that is removed with the installation.</summary>
    internal string NewFolder() => Directory.CreateDirectory(Path.Combine(root, Path.GetRandomFileName())).FullName;

    /// <summary>Path of the shardconsole command.</summary>
    internal string Command(InstallKind kind)
    {
        Assert.SkipUnless(Checkout.HasGit, "This test builds a clone, so it needs git and a git checkout.");
        return Path.Combine(kind switch { InstallKind.Tool => Tool, InstallKind.Archive => Archive, _ => Published }, "shardconsole");
    }

    internal RunningProgram Start(InstallKind kind, string folder, params string[] arguments) =>
        Start(folder, [Command(kind), .. arguments], []);

    /// <summary>Starts a command without dotnet on PATH, as a service manager may.</summary>
    internal static RunningProgram Start(string folder, string[] command, Dictionary<string, string> environment) =>
        new(folder, command, new Dictionary<string, string>(environment)
        {
            ["PATH"] = folder,
            [Harness.QuickStart.LocalNodeVariable] = "",
            ["DOTNET_HOST_PATH"] = "",
            ["DOTNET_ROOT"] = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..")),
        });

    // Compiling beside the other tests can outlast the timeout. Both configurations are optimized, so the checkout's assemblies serve.
    private async Task<bool> TryReuseAssembliesAsync(string clone)
    {
        var built = FileVersionInfo.GetVersionInfo(Harness.ConsoleProcess.Program).ProductVersion ?? "";
        var changes = await RunningProgram.RunAsync(Checkout.Root, "git", "status", "--porcelain", "--untracked-files=no");
        if (changes.Length > 0 || !built.EndsWith(Commit, StringComparison.Ordinal))
        {
            return false;
        }

        foreach (var project in new[] { "Shared", "NodeAgent", "ControlPlane.Core", "ControlPlane" })
        {
            var from = Path.Combine(Checkout.Root, "artifacts", "obj", project, new DirectoryInfo(AppContext.BaseDirectory).Name);
            var (to, name) = (Path.Combine(clone, "artifacts", "obj", project, "release"), $"ShardConsole.{project}");
            Directory.CreateDirectory(Path.Combine(to, "refint"));
            foreach (var file in new[] { $"{name}.dll", $"{name}.pdb", $"{name}.xml", $"refint/{name}.dll" })
            {
                File.Copy(Path.Combine(from, file), Path.Combine(to, file));
            }
        }

        return true;
    }
}

/// <summary>The tests that share one <see cref="Installation"/>.</summary>
[CollectionDefinition]
public sealed class InstallationCollection : ICollectionFixture<Installation>;
