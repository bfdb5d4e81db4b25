using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api.Security;

public sealed class CookieTests
{
    [Theory]
    [InlineData("https", true)]
    [InlineData("http", false)]
    public async Task No_cookie_that_came_over_tls_goes_back_without_it_and_none_is_for_scripts_or_other_sites(string scheme, bool secure)
    {
        using var database = new TestDatabase();
        await using var services = new ServiceCollection().AddLogging().AddSingleton(TimeProvider.System)
            .AddSingleton<Microsoft.EntityFrameworkCore.IDbContextFactory<ControlPlaneDb>>(database).AddSecurity(new SecurityOptions(), database.Folder).BuildServiceProvider();
        var http = new DefaultHttpContext { RequestServices = services };
        http.Request.Scheme = scheme;

        services.GetRequiredService<IAntiforgery>().GetAndStoreTokens(http);
        await http.SignInAsync("Cookies", new(new System.Security.Claims.ClaimsIdentity("Cookies")));

        Assert.Equal(["shardconsole", "shardconsole-form"], http.Response.Headers.SetCookie.Select(c => c!.Split('=')[0]).Order(StringComparer.Ordinal));
        Assert.All(http.Response.Headers.SetCookie, c =>
        {
            Assert.Contains("; httponly", c, StringComparison.OrdinalIgnoreCase);
            Assert.Contains("; samesite=strict", c, StringComparison.OrdinalIgnoreCase);
            Assert.Equal(secure, c!.Contains("; secure", StringComparison.OrdinalIgnoreCase));
        });
    }
}
