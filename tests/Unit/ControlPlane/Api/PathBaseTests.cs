using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Unit.Tidy;

namespace ShardConsole.Unit.ControlPlane.Api;

public sealed partial class PathBaseTests
{
    [Theory]
    [InlineData("/tools/console")]
    [InlineData("")]
    public async Task Redirects_and_headers_carry_the_path_base_whether_or_not_the_proxy_passes_it_on(string sent)
    {
        await using var server = new ApiServer { Prefix = "/tools/console/" };
        await server.InitializeAsync();
        using var form = new HttpRequestMessage(HttpMethod.Post, $"{sent}/session") { Content = new FormUrlEncodedContent([]) };

        var signIn = await server.SendAsync(form, null);
        var drain = await server.SendAsync("POST", $"{sent}/api/v1/members/n2/drain", json: """{"reason":"r"}""");
        var page = await server.SendAsync("GET", $"{sent}/api/v1/segments");
        var search = await server.SendAsync("GET", $"{sent}/api/v1/search?q=k");

        Assert.Equal("/tools/console/sign-in?error=form&return=", signIn.Header("Location"));
        Assert.Equal("/tools/console/api/v1/members/n2", drain.Header("Location"));
        Assert.StartsWith("</tools/console/api/v1/segments?", page.Header("Link"), StringComparison.Ordinal);
        Assert.Equal("/", search.Body[0].GetProperty("link").GetString());
        Assert.Equal(401, (await server.SendAsync("GET", $"{sent}/api/v1/nodes", role: null)).Status);
    }

    [Theory]
    [InlineData("console")]
    [InlineData("//other.example")]
    [InlineData("/a/../b")]
    [InlineData("/a?b")]
    [InlineData("https://example.test/console")]
    public void Anything_but_a_plain_path_is_refused(string pathBase) =>
        Assert.StartsWith(
            "--path-base", Assert.Single(new ControlPlaneOptions { PathBase = pathBase }.Problems()), StringComparison.Ordinal);

    [Fact]
    public void No_link_of_the_console_starts_at_the_root_of_the_host()
    {
        var pages = Directory.GetFiles(Path.Combine(Repository.Root, "ControlPlane", "Dashboard"), "*", SearchOption.AllDirectories);

        Assert.Equal([], pages.Where(page => RootedLink().IsMatch(File.ReadAllText(page))).Select(Repository.Relative));
        Assert.Equal([], typeof(Urls).GetFields().Where(url => url.GetValue(null) is string and ['/', ..]).Select(url => url.Name));
    }

    [GeneratedRegex("""(href|src|action)="(@\(\$?")?/|NavigateTo\(\$?"/""", RegexOptions.IgnoreCase)]
    private static partial Regex RootedLink();
}
