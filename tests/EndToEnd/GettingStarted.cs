using System.Text.Json;
using System.Text.RegularExpressions;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd;

/// <summary>Runs the terminal sessions of docs/getting-started.md. <see cref="ConsoleTests"/> does its steps in the browser.</summary>
internal static partial class GettingStarted
{
    private const string Shim = """shardconsole() { "$DOTNET" "$PROGRAM" "$@"; }""";

    /// <summary>Each command has to succeed and print the first line that the page shows for it.</summary>
    /// <param name="demo">A demo in which a plan has been approved.</param>
    public static async Task RunAsync(ConsoleProcess demo, string administrator, string password)
    {
        RunningProgram.SkipWithout("redis-cli");
        var page = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "docs", "getting-started.md"));
        var steps = Step().Matches(page);
        Assert.Contains("\nshardconsole --demo\n", page, StringComparison.Ordinal);
        Assert.NotEmpty(steps);

        var url = new Uri(demo.SetupLink).GetLeftPart(UriPartial.Authority);
        var environment = new Dictionary<string, string>
        {
            ["DOTNET"] = Checkout.Dotnet,
            ["PROGRAM"] = ConsoleProcess.Program,
            ["SHARDCONSOLE_URL"] = url,
            ["SHARDCONSOLE_KEY"] = await CreateKeyAsync(url, administrator, password),
        };
        foreach (Match step in steps)
        {
            var command = step.Groups["command"].Value.Replace("-p 7001", $"-p {ClientPort(demo)}", StringComparison.Ordinal);
            var (exitCode, output) = (0, "");

            // On a busy machine, an election can make a command fail for a moment.
            await Eventually.TrueAsync(command, async () =>
            {
                using var shell = new RunningProgram(demo.Folder, ["bash", "-c", $"{Shim}; {command}"], environment);
                (exitCode, output) = (await shell.WaitForExitAsync(), shell.Output);
                return !IsTransient(exitCode, output);
            }, () => output);

            Assert.True(exitCode == 0, $"{command} ended with {exitCode}:\n{output}");
            Assert.Contains(Normalize(step.Groups["output"].Value), output.Split('\n').Select(Normalize));
        }
    }

    // 7 and 8 are the exit codes of "status" for a cluster that is degraded or down.
    private static bool IsTransient(int exitCode, string output) =>
        exitCode is 7 or 8 || output.Split(' ')[0] is "CLUSTERDOWN" or "TRYAGAIN" or "UNKNOWN";

    // In a pipe, tables have tabs instead of padding, and redis-cli leaves out its quotes.
    private static string Normalize(string line) => string.Join(' ', line.Split([' ', '\t', '"'], StringSplitOptions.RemoveEmptyEntries));

    private static async Task<string> CreateKeyAsync(string url, string name, string password)
    {
        using var session = new ConsoleSession(new Uri(url));
        await session.SendAsync(HttpMethod.Post, "session", new { name, password });
        var key = await session.SendAsync(HttpMethod.Post, "tokens", new { name = "getting-started", role = "viewer", days = 1 });
        return key.GetProperty("secret").GetString()!;
    }

    private static int ClientPort(ConsoleProcess demo) =>
        JsonSerializer.Deserialize<JsonElement>(File.ReadAllText(Path.Combine(demo.Folder, "local-cluster.json")))
            .GetProperty("nodes")[0].GetProperty("clientPort").GetInt32();

    [GeneratedRegex(@"^\$ (?<command>.+)\n(?<output>.+)", RegexOptions.Multiline)]
    private static partial Regex Step();
}
