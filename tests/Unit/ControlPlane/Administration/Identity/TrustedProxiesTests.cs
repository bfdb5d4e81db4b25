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
    public async Task Only_a_trusted_proxy_says_where_a_session_comes_from_and_that_it_is_encrypted(string from, bool believed)
    {
        await using var server = new ApiServer { Security = new SecurityOptions { TrustedProxies = "10.0.0.0/8, 192.0.2.7" } };
        await server.InitializeAsync();
        await server.Of<UserStore>().AddAsync("ann", "a long password 2", Roles.Viewer, default);

        using var client = new HttpClient(server.HandlerFrom(IPAddress.Parse(from))) { BaseAddress = new Uri("http://localhost") };
        client.DefaultRequestHeaders.Add("X-Forwarded-For", Client);
        client.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        using var answer = await client.PostAsJsonAsync("/api/v1/session", new { name = "ann", password = "a long password 2" });

        Assert.Equal(believed, Assert.Single(answer.Headers.GetValues("Set-Cookie")).Contains("; secure", StringComparison.OrdinalIgnoreCase));
        Assert.Equal(believed ? Client : "192.0.2.8", Assert.Single(await server.Of<SessionStore>().ListAsync(default)).Address);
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
