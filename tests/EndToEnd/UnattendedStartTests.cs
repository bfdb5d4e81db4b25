using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.Json;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd;

/// <summary>A control plane and a node as a provisioning script starts and checks them, without a browser.</summary>
[Trait("Tier", "Slow")]
[SupportedOSPlatform("linux")]
public sealed class UnattendedStartTests
{
    private const string Timestamp = @"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$";
    private static readonly string Key = "sck_" + new string('b', 64);

    [Fact]
    public async Task It_is_steered_under_a_path_base_logs_JSON_keeps_its_data_private_and_watches_no_file()
    {
        var root = Directory.CreateTempSubdirectory("shardconsole-");
        var data = Path.Combine(root.FullName, "data");
        using var guard = new CancellationTokenSource(Eventually.Guard);
        using var console = Start(
            "--data", data, "--port", "0", "--base-port", "0", "--local-nodes", "1", "--path-base", "/console", "--log-format", "json");
        var log = console.StandardOutput.ReadToEndAsync(guard.Token);
        try
        {
            var banner = await console.StandardError.ReadLineAsync(guard.Token);
            Assert.Matches("^Console at http.*/console$", banner);
            var url = banner!.Split(' ')[^1];

            using var status = Start("status", "--wait", "--json", "--url", url);
            var cluster = JsonSerializer.Deserialize<JsonElement>(await status.StandardOutput.ReadToEndAsync(guard.Token));
            await status.WaitForExitAsync(guard.Token);
            Assert.Equal((0, "ok"), (status.ExitCode, cluster.GetProperty("status").GetString()));

            using var browser = new HttpClient();
            using var page = await browser.GetAsync(new Uri($"{url}/plans"), guard.Token);
            Assert.Equal($"{url}/sign-in?return=%2Fconsole%2Fplans", page.RequestMessage!.RequestUri!.AbsoluteUri);
            Assert.Contains("<base href=\"/console/\"", await page.Content.ReadAsStringAsync(guard.Token), StringComparison.Ordinal);

            var node = (await File.ReadAllTextAsync(Path.Combine(data, "nodes", "n1.pid"), guard.Token)).Trim();
            Assert.All([$"{console.Id}", node], id => Assert.DoesNotContain(
                "anon_inode:inotify", new DirectoryInfo($"/proc/{id}/fd").EnumerateFileSystemInfos().Select(fd => fd.LinkTarget)));
            Assert.All([data, Path.Combine(data, "nodes", "n1")], folder => Assert.Equal(
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(folder)));
        }
        finally
        {
            using var stop = Process.Start("sh", ["-c", $"kill {console.Id}"]);
            await console.WaitForExitAsync(CancellationToken.None);
            root.Delete(recursive: true);
        }

        var entries = (await log).Trim().Split('\n').Select(line => JsonSerializer.Deserialize<LogEntry>(line)!).ToList();
        Assert.All(entries, entry => Assert.Matches(Timestamp, entry.Timestamp));
        Assert.Contains(entries, entry => entry.Category == "n1");
        Assert.DoesNotContain(Key, await log, StringComparison.Ordinal);
    }

    private static Process Start(params string[] arguments) => Process.Start(
        new ProcessStartInfo(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", [ConsoleProcess.Program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment =
            {
                ["SHARDCONSOLE_Security__AdminKey"] = Key,
                ["SHARDCONSOLE_KEY"] = Key,
                ["SHARDCONSOLE_PORT"] = "tcp://127.0.0.1:1",
                ["SHARDCONSOLE_SERVICE_HOST"] = "127.0.0.1",
            },
        })!;

    private sealed record LogEntry(string Timestamp, string LogLevel, string Category, string Message);
}
