using System.Net;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Unit.ControlPlane.Administration.Identity;

/// <summary>Signing in through a proxy that ends TLS.</summary>
public sealed class TrustedProxiesTests
{
    private const string Client = "203.0.113.9";

    [Theory]
    [InlineData("10.0.0.1", true)]
    [InlineData("::ffff:192.0.2.7", true)]
    [InlineData("192.0.2.8", false)]
    public async Task Only_a_trusted_proxy_says_where_a_session_comes_from(string from, bool believed)
    {
        await using var server = new ApiServer { Security = new SecurityOptions { TrustedProxies = "10.0.0.0/8, 192.0.2.7" } };
        await server.InitializeAsync();
        await server.Of<UserStore>().AddAsync("ann", "a long password 2", Roles.Viewer, default);

        using var client = new HttpClient(server.HandlerFrom(IPAddress.Parse(from))) { BaseAddress = new Uri("http://localhost") };
        client.DefaultRequestHeaders.Add("X-Forwarded-For", Client);
        client.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        using var answer = await client.PostAsJsonAsync("/api/v1/session", new { name = "ann", password = "a long password 2" });

        Assert.Equal(believed, answer.Headers.Contains("Strict-Transport-Security"));
        Assert.Equal(believed ? Client : "192.0.2.8", Assert.Single(await server.Of<SessionStore>().ListAsync(default)).Address);
    }

    [Theory]
    [InlineData("console.test", "X-Forwarded-Proto", "https", true)]
    [InlineData("console.test", "Forwarded", "for=192.0.2.1;proto=https", true)]
    [InlineData("localhost", "Origin", "https://localhost", true)]
    [InlineData("console.test", "Sec-Fetch-Site", "same-origin", true)]
    [InlineData("127.0.0.1", "Sec-Fetch-Site", "same-origin", false)]
    [InlineData("console.test", "Origin", "http://console.test", false)]
    public async Task Behind_an_undeclared_proxy_the_cookie_is_secure_if_the_browser_uses_HTTPS(
        string host, string header, string value, bool isSecure)
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await server.Of<UserStore>().AddAsync("ann", "a long password 2", Roles.Viewer, default);
        using var client = new HttpClient(server.HandlerFrom(IPAddress.Loopback)) { BaseAddress = new Uri($"http://{host}") };
        client.DefaultRequestHeaders.Add(header, value);

        using var answer = await client.PostAsJsonAsync("/api/v1/session", new { name = "ann", password = "a long password 2" });

        Assert.Equal(isSecure, Assert.Single(answer.Headers.GetValues("Set-Cookie")).Contains("; secure", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("10.0.0.1,fd00::/8", null)]
    [InlineData("10.0.0.1, proxy.example", "proxy.example")]
    [InlineData("10.0.0.0/40", "10.0.0.0/40")]
    public void What_is_no_address_is_named(string list, string? wrong)
    {
        var problems = new SecurityOptions { TrustedProxies = list }.Problems().ToList();

        Assert.Equal(wrong is null ? [] : [$"--trusted-proxies: \"{wrong}\" is neither an IP address nor a network such as 10.0.0.0/8."], problems);
    }
}
