using Bunit;
using ShardConsole.ControlPlane.Dashboard.Pages.Clusters;
using ShardConsole.ControlPlane.Dashboard.Text;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Components;

public sealed class ClustersTests : ConsoleContext
{
    [Fact]
    public void The_page_lists_the_worst_first_and_a_peers_text_stays_text()
    {
        var page = RenderAs<ClustersPage>("viewer");

        Assert.Equal(["asia", "us", "eu"], page.FindAll("#clusters td:first-child").Select(cell => cell.TextContent));
        Assert.Contains("3 clusters: 1 unknown, 1 degraded, 1 with an overload ahead, 1 with a plan waiting.", TextOf(page));
        Assert.Contains("<img src=x>", TextOf(page));
        Assert.Empty(page.FindAll("img"));
    }

    [Theory]
    [InlineData("ann#0123456789ab", "https://us.example.org/sso/start")]
    [InlineData("ann", "https://us.example.org/")]
    public void Only_a_user_of_single_sign_on_is_sent_through_the_peers_sign_on(string user, string link) =>
        Assert.Equal(link, ClusterWords.Link(new FakeDirectory().All().Items[1], user));
}
