using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>A first start with local nodes is killed (SIGKILL), and the next start has to serve a healthy cluster.</summary>
[SupportedOSPlatform("linux")]
public sealed class KilledStartTests : IAsyncDisposable
{
    private const string Banner = "Console at ";
    private static readonly string Key = "sck_" + new string('c', 64);

    /// <summary>In the order in which a first start creates them.</summary>
    private static readonly string[] Files =
    [
        "control-plane.json.new", "control-plane.db", "control-plane.db-wal", "model-clock.json.new", "cluster.key.new",
        "local-cluster.json.new", "keys", "node.lock", "node.db", "node.db-wal", "cluster.fingerprint", "node.life", "n1.pid",
    ];

    private readonly string data = Directory.CreateTempSubdirectory("shardconsole-").FullName;
    private readonly ConcurrentQueue<string> output = new();
    private Process? console;

    public KilledStartTests() => Evidence.Add("the control plane", () => string.Join('\n', output));

    public static TheoryData<string> Moments => [.. Files];

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task A_start_that_is_killed_again_and_again_succeeds_in_the_end()
    {
        foreach (var file in (string[])["control-plane.db-wal", "local-cluster.json", "node.db"])
        {
            await KillAtAsync(file);
        }

        await StartAndAwaitHealthAsync();
    }

    [Theory]
    [Trait("Tier", "Soak")]
    [MemberData(nameof(Moments))]
    public async Task A_start_that_is_killed_when_a_file_appears_is_completed_by_the_next(string file)
    {
        await KillAtAsync(file);

        await StartAndAwaitHealthAsync();
    }

    [Fact]
    [Trait("Tier", "Slow")]
    [Trait("Job", "Long")]
    public async Task Nodes_that_outlive_the_control_plane_are_found_before_they_have_a_pid_file()
    {
        await StartAndAwaitHealthAsync();
        var pidFiles = Directory.GetFiles(Path.Combine(data, "nodes"), "*.pid");
        var survivors = Array.ConvertAll(pidFiles, file => Process.GetProcessById(int.Parse(File.ReadAllText(file), null)));
        try
        {
            console!.Kill();
            await console.WaitForExitAsync();
            Array.ForEach(pidFiles, File.Delete);

            await StartAndAwaitHealthAsync();
        }
        finally
        {
            Array.ForEach(survivors, node => node.Kill());
            Array.ForEach(survivors, node => node.Dispose());
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAllAsync();
        Directory.Delete(data, recursive: true);
    }

    private async Task KillAtAsync(string file)
    {
        var appeared = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        // The watcher would miss a file that is created right after its folder.
        var folder = file.StartsWith("node.", StringComparison.Ordinal) || file == "cluster.fingerprint" ? "nodes/n1" : "nodes";
        Directory.CreateDirectory(Path.Combine(data, folder));
        using var watcher = new FileSystemWatcher(data, file) { IncludeSubdirectories = true };
        watcher.Created += (_, _) => appeared.TrySetResult();
        watcher.Changed += (_, _) => appeared.TrySetResult();
        watcher.Renamed += (_, _) => appeared.TrySetResult();
        watcher.EnableRaisingEvents = true;
        Start();

        await Eventually.EndsAsync($"{file} appears", Task.WhenAny(appeared.Task, console!.WaitForExitAsync()));
        Assert.False(console.HasExited, string.Join('\n', output));
        await KillAllAsync();
    }

    private async Task StartAndAwaitHealthAsync()
    {
        Start();
        var banner = await Eventually.ValueAsync("the console listens", () =>
            Task.FromResult(Lines().FirstOrDefault(line => line.StartsWith(Banner, StringComparison.Ordinal))));
        using var rest = RestClient.WithKey(new Uri(banner[Banner.Length..]), Key);
        await Eventually.TrueAsync("the cluster is healthy", async () =>
            Lines().Count > 0 && (await rest.GetAsync("/api/v1/cluster")).GetProperty("status").GetString() == "ok");
    }

    /// <summary>Fails if the program has ended, so that a wait ends at once.</summary>
    private ConcurrentQueue<string> Lines() =>
        console!.HasExited ? throw new InvalidOperationException($"Exit code {console.ExitCode}:\n{string.Join('\n', output)}") : output;

    private void Start()
    {
        console?.Dispose();
        output.Clear();

        // In its own process group, so that one signal reaches the nodes too.
        string[] command =
        [
            Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", ConsoleProcess.Program,
            "--data", data, "--port", "0", "--base-port", "0",
        ];
        console = Process.Start(new ProcessStartInfo("setsid", command)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["SHARDCONSOLE_Security__AdminKey"] = Key, [ConsoleProcess.Segments] = "128" },
        })!;
        console.OutputDataReceived += (_, line) => output.Enqueue(line.Data ?? "");
        console.ErrorDataReceived += (_, line) => output.Enqueue(line.Data ?? "");
        console.BeginOutputReadLine();
        console.BeginErrorReadLine();
    }

    private async Task KillAllAsync()
    {
        if (console is null)
        {
            return;
        }

        _ = Kill(-console.Id, 9);
        await console.WaitForExitAsync();
        console.Dispose();
        console = null;
    }

#pragma warning disable SYSLIB1054, CA5392 // one call without marshalling does not need generated code
    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);
#pragma warning restore SYSLIB1054, CA5392
}
