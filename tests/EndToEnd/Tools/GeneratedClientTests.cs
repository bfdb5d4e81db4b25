using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;

namespace ShardConsole.EndToEnd.Tools;

/// <summary>Runs tests/GeneratedClient: a TypeScript client with Zod validators, generated from the served OpenAPI document.</summary>
[Trait("Tier", "Slow")]
public sealed class GeneratedClientTests : IDisposable
{
    private static readonly Version MinimumNode = new(26, 0);

    private readonly string folder = Directory.CreateTempSubdirectory("shardconsole-client-").FullName;

    public void Dispose() => Directory.Delete(folder, recursive: true);

    [Fact]
    [Trait("Job", "Long")]
    public async Task A_generated_client_goes_from_an_event_to_a_finished_plan()
    {
        await InstallGeneratorAsync();
        await using var console = await ConsoleProcess.StartAsync(
            ConsoleProcess.ShortHistory, "--fleet", "simulated", "--nodes", "3", "--segments", "128", "--clock", "10x");
        using var rest = await RestClient.SignInAsync(console);
        await File.WriteAllTextAsync(Path.Combine(folder, "openapi.json"), (await rest.GetAsync("/swagger/v1/swagger.json")).GetRawText());
        await RunningProgram.RunAsync(folder, "npm", "run", "generate");
        var key = await rest.PostAsync("/api/v1/tokens", new { name = "generated client", role = "administrator", days = 1 });

        using var script = new RunningProgram(folder, ["node", "dist/event-to-plan.js"], new Dictionary<string, string>
        {
            ["SHARDCONSOLE_URL"] = new Uri(console.SetupLink).GetLeftPart(UriPartial.Authority),
            ["SHARDCONSOLE_KEY"] = key.GetProperty("secret").GetString()!,
        });

        Assert.True(await script.WaitForExitAsync() == 0, $"{script.Output}\n{console.Output}");
        var done = Assert.Single((await rest.GetAsync("/api/v1/plans?state=done")).GetProperty("items").EnumerateArray());
        Assert.Contains($"Finished plan {done.GetProperty("id")}", script.Lines);
    }

    private async Task InstallGeneratorAsync()
    {
        RunningProgram.SkipWithout("node");
        RunningProgram.SkipWithout("npm");
        var node = Version.Parse(await RunningProgram.RunAsync(folder, "node", "--print", "process.versions.node"));
        Assert.SkipWhen(node < MinimumNode, $"The generator needs Node.js {MinimumNode} or later, and this is {node}.");
        foreach (var file in Directory.GetFiles(Path.Combine(Checkout.Root, "tests", "GeneratedClient")))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
        }

        await RunningProgram.RunAsync(folder, "npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund");
    }
}
