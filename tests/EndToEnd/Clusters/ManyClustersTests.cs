using Microsoft.Playwright;
using ShardConsole.EndToEnd.Engines;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.EndToEnd.SingleSignOn;
using ShardConsole.EndToEnd.Standby;
using ShardConsole.Unit.Support;
using static Microsoft.Playwright.Assertions;

namespace ShardConsole.EndToEnd.Clusters;

/// <summary>Two control planes that share a peers file and an identity provider.</summary>
[Trait("Tier", "Slow")]
public sealed class ManyClustersTests : IDisposable
{
    private readonly InstanceProcess europe = new();
    private readonly InstanceProcess america = new();

    public void Dispose()
    {
        europe.Dispose();
        america.Dispose();
    }

    [Fact]
    [Trait("Job", "Long")]
    public async Task Switching_needs_no_second_sign_in_and_a_peer_that_stops_responding_is_shown_as_such()
    {
        Chromium.SkipIfMissing();
        await using var cluster = await EngineCluster.StartAsync(Engine.Valkey);
        using var authority = new TestAuthority(TimeProvider.System.GetUtcNow());
        var certificate = LoopbackSite.Certificate(authority, "localhost", europe.Folder);
        string[] callbacks = [$"{europe.Address}/sso/callback", $"{america.Address}/sso/callback"];
        await using var provider = new IdentityProvider(FreePorts.Take(1)[0], callbacks, certificate, new DirectoryInfo(europe.Folder));
        (provider.Person, provider.KeepsSession) = (("1001", "ann", ["staff"]), true);
        await provider.StartAsync();
        Start(europe, "europe", cluster, provider, authority);
        Start(america, "america", cluster, provider, authority);
        await Task.WhenAll(europe.GetAsync("cluster"), america.GetAsync("cluster"));
        var viewer = await america.SendAsync(
            HttpMethod.Post, "tokens", new { name = "peers", role = "viewer", scopes = (string[])["cluster"] });
        await File.WriteAllTextAsync(Path.Combine(europe.Folder, "america.key"), viewer.GetProperty("secret").GetString());

        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        var page = await browser.NewWatchedPageAsync(
            new() { IgnoreHTTPSErrors = true, ViewportSize = new() { Width = 1280, Height = 800 } });
        page.SetDefaultTimeout(BrowserPatience.Milliseconds);
        await page.GotoAsync($"{europe.Address}/sso/start?return=/clusters");
        await page.ClickAsync("button[value=allow]");
        await RowAsync(page, "america", "Healthy");
        await RowAsync(page, "gone", "Connection refused");
        await Expect(page.Locator("#clusters tbody tr")).ToHaveCountAsync(3, new() { Timeout = BrowserPatience.Milliseconds });
        await SignOnScene.AssertAccessibleAsync(page, "clusters");

        await SwitchAsync(page, "america");
        await page.GotoAsync($"{america.Address}/clusters");
        await RowAsync(page, "europe", "Healthy");
        await SwitchAsync(page, "europe");

        await page.GotoAsync($"{europe.Address}/clusters");
        await america.SignalAsync("STOP");
        await RowAsync(page, "america", "did not respond");
        await america.SignalAsync("KILL");
        await RowAsync(page, "america", "Unreachable");
        var listed = await RunningProgram.RunAsync(
            europe.Folder, "dotnet", ConsoleProcess.Program, "clusters", "--url", europe.Address, "--key-file", "europe.key");
        Assert.Equal(["CLUSTER STATUS", "america unknown", "gone unknown", "europe ok"], listed.Split('\n').Select(FirstColumns));

        static string FirstColumns(string line) => string.Join(' ', line.Split('\t')[..2]);
    }

    private static Task RowAsync(IPage page, string name, string text) =>
        page.Locator("#clusters tbody tr", new() { Has = page.Locator($"a:has-text('{name}')"), HasTextString = text })
            .First.WaitForAsync();

    private static async Task SwitchAsync(IPage page, string name)
    {
        await Eventually.TrueAsync("the switcher opens", async () =>
        {
            // The page is drawn again when its circuit connects, which closes a menu that was opened before.
            var link = page.Locator(".switcher-list a[href$='sso/start']", new() { HasTextString = name });
            if (!await link.IsVisibleAsync())
            {
                await page.ClickAsync(".switcher");
            }

            return await Record.ExceptionAsync(() => link.ClickAsync(new() { Timeout = 5000 })) is null
                || await page.Locator(".switcher", new() { HasTextString = name }).IsVisibleAsync();
        });
        await page.Locator(".switcher", new() { HasTextString = name }).WaitForAsync();
    }

    private void Start(InstanceProcess console, string name, EngineCluster cluster, IdentityProvider provider, TestAuthority authority)
    {
        void Write(string file, string text) => File.WriteAllText(Path.Combine(console.Folder, file), text);

        Write("ca.pem", authority.RootPem);
        Write("secret", IdentityProvider.ClientSecret);
        Write("europe.key", InstanceProcess.Key);
        Write("america.key", console == america ? InstanceProcess.Key : "created once america runs");
        Write("peers.yaml", $$"""
            peers:
              - {name: europe, url: "{{europe.Address}}", keyFile: europe.key}
              - {name: america, url: "{{america.Address}}", keyFile: america.key}
              - {name: gone, url: "http://127.0.0.1:{{FreePorts.Take(1)[0]}}", keyFile: europe.key}
            """);
        console.Start(
        [
            "--name", name, "--peers", "peers.yaml", "--fleet", "redis", "--redis", cluster.A.Name, "--oidc-issuer", provider.Issuer,
            "--oidc-ca", "ca.pem", "--oidc-client-id", IdentityProvider.ClientId, "--oidc-client-secret-file", "secret",
            "--oidc-groups-claim", IdentityProvider.GroupsClaim, "--oidc-viewer-groups", "staff",
        ]);
    }
}
