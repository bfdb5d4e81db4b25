using System.Net.Security;
using Deque.AxeCore.Commons;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;
using ShardConsole.EndToEnd.Install;
using ShardConsole.Shared.Security;
using ShardConsole.Unit.Support;
using Yarp.ReverseProxy.Transforms;

namespace ShardConsole.EndToEnd.SingleSignOn;

/// <summary>
/// A control plane without local accounts, behind a proxy that ends TLS and strips /console; a provider with a private CA; and a browser.
/// </summary>
internal sealed class SignOnScene : IAsyncDisposable
{
    private const string Violations = """
        async () => (await axe.run(document, { resultTypes: ["violations"] })).violations
          .flatMap((v) => v.nodes.map((n) => `${v.id}: ${n.html.slice(0, 160)}`))
        """;

    private static readonly string Axe = new BundledAxeScriptProvider().GetScript();

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-");
    private readonly int[] ports = FreePorts.Take(3);
    private readonly RunningProgram console;
    private readonly WebApplication proxy;
    private IPlaywright? playwright;
    private IBrowser? browser;
    private int failures;

    public SignOnScene()
    {
        Provider = new IdentityProvider(ports[0], [$"{Site}/sso/callback"], Certificate(Authority, "localhost"), folder);
        File.WriteAllText(Path.Combine(folder.FullName, "ca.pem"), Authority.RootPem);
        File.WriteAllText(Path.Combine(folder.FullName, "secret"), $"{IdentityProvider.ClientSecret}\r\n");
        console = new RunningProgram(
            folder.FullName,
            [
                Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", ConsoleProcess.Program,
                "--data", Data, "--port", $"{ports[2]}", "--fleet", "simulated", "--nodes", "3", "--segments", "64",
                "--path-base", "/console", "--trusted-proxies", "127.0.0.1", "--local-accounts", "false",
                "--oidc-issuer", Provider.Issuer, "--oidc-ca", "ca.pem",
                "--oidc-client-id", IdentityProvider.ClientId, "--oidc-client-secret-file", "secret",
                "--oidc-groups-claim", IdentityProvider.GroupsClaim,
                "--oidc-viewer-groups", "staff", "--oidc-operator-groups", "on-call", "--oidc-administrator-groups", "dba",
            ],
            new Dictionary<string, string> { ["SHARDCONSOLE_Simulated__Days"] = "1", ["SHARDCONSOLE_Api__AnonymousBurst"] = "1000" });

        var certificate = Certificate(Authority, "127.0.0.1");
        var builder = LoopbackSite.Builder(ports[1], () => certificate);
        builder.Services.AddRouting().AddHttpForwarder();
        proxy = builder.Build();
        proxy.MapForwarder(
            "/console/{**rest}", $"http://127.0.0.1:{ports[2]}", request => request.AddPathRemovePrefix("/console").AddOriginalHost());
    }

    public TestAuthority Authority { get; } = new(TimeProvider.System.GetUtcNow());

    public IdentityProvider Provider { get; }

    public string Site => $"https://127.0.0.1:{ports[1]}/console";

    public string Data => Path.Combine(folder.FullName, "data");

    public string Log => console.Output;

    /// <summary>What the content security policy has blocked.</summary>
    public List<string> Blocked { get; } = [];

    public SslStreamCertificateContext Certificate(TestAuthority authority, string host) =>
        LoopbackSite.Certificate(authority, host, folder.FullName);

    /// <summary>Starts everything but the provider.</summary>
    public async Task StartAsync()
    {
        await proxy.StartAsync();
        playwright = await Playwright.CreateAsync();
        browser = await playwright.Chromium.LaunchAsync(Chromium.Launch);
        await console.UntilAsync("it listens", () => Task.FromResult(Log.Contains("Console at", StringComparison.Ordinal)));
    }

    public async Task<IPage> NewPageAsync()
    {
        var page = await browser!.NewWatchedPageAsync(
            new() { IgnoreHTTPSErrors = true, ViewportSize = new() { Width = 1280, Height = 800 } });
        page.SetDefaultTimeout(BrowserPatience.Milliseconds);
        page.Console += (_, message) =>
        {
            if (message.Text.Contains("Content Security Policy", StringComparison.Ordinal))
            {
                Blocked.Add(message.Text);
            }
        };
        return page;
    }

    /// <summary>A client that trusts the test's CA and follows redirects.</summary>
    public HttpClient NewClient(bool cookies)
    {
        var trust = TlsTrust.FromPem("the test's CA", Authority.RootPem);
        var handler = new SocketsHttpHandler { UseCookies = cookies };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, _) => trust.Require(certificate, chain);
        return new HttpClient(handler) { Timeout = Eventually.Guard };
    }

    /// <summary>Waits for the log line of the next failed sign-in.</summary>
    public async Task<string> NextFailureAsync()
    {
        string? Next() => console.Lines.Where(line => line.Contains("Single sign-on failed: ")).ElementAtOrDefault(failures);
        await console.UntilAsync("a failed sign-in", () => Task.FromResult(Next() is not null));
        var found = Next()!;
        failures++;
        return found;
    }

    /// <summary>Runs axe. With SHARDCONSOLE_TEST_SCREENSHOTS=1, also keeps a picture in artifacts/screenshots.</summary>
    public static async Task AssertAccessibleAsync(IPage page, string name)
    {
        // Polled, because Playwright's WaitForLoadStateAsync can miss the event.
        await Eventually.TrueAsync("the page has loaded", () => page.EvaluateAsync<bool>("() => document.readyState === 'complete'"));
        if (Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_SCREENSHOTS") == "1")
        {
            await page.ScreenshotAsync(new() { Path = Path.Combine(AppContext.BaseDirectory, $"../../../screenshots/sso-{name}.png") });
        }

        await page.EvaluateAsync(Axe);
        Assert.Empty(await page.EvaluateAsync<string[]>(Violations));
    }

    public async ValueTask DisposeAsync()
    {
        if (browser is not null)
        {
            await browser.DisposeAsync();
        }

        playwright?.Dispose();
        console.Dispose();
        await proxy.DisposeAsync();
        await Provider.DisposeAsync();
        Authority.Dispose();
        folder.Delete(recursive: true);
    }
}
