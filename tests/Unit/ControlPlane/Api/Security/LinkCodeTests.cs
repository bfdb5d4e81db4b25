using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Http;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Security;

namespace ShardConsole.Unit.ControlPlane.Api.Security;

/// <summary>Codes of one-time links stand in no address that is sent.</summary>
public sealed class LinkCodeTests(ApiServer server) : IClassFixture<ApiServer>
{
    [Fact]
    public async Task The_link_of_the_first_start_has_its_code_where_no_browser_sends_it()
    {
        await server.RemoveUsersAsync();
        var link = new Uri((await SecurityRegistration.SetupLinkAsync(server.Of<IServiceProvider>(), "http://127.0.0.1:5080/", default))!);

        Assert.Equal(("/welcome", $"#code={server.Of<SetupCode>().Text}"), (link.PathAndQuery, link.Fragment));
    }

    [Theory]
    [InlineData("/setup", "/welcome?error=code")]
    [InlineData("/password-reset", "/reset?error=code")]
    public async Task A_form_that_is_refused_leads_back_without_the_code(string form, string back)
    {
        await server.RemoveUsersAsync();
        var tokens = server.Of<IAntiforgery>().GetTokens(new DefaultHttpContext { RequestServices = server.Of<IServiceProvider>() });
        using var request = new HttpRequestMessage(HttpMethod.Post, form);
        request.Content = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["code"] = "0123456789abcdef", ["name"] = "ann", ["password"] = "a long password 1", [tokens.FormFieldName] = tokens.RequestToken!,
        });

        var answer = await server.SendAsync(request, null, ("Cookie", $"shardconsole-form={tokens.CookieToken}"));

        Assert.Equal((302, back), (answer.Status, answer.Header("Location")));
    }
}
