using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Sharding.Queries;

namespace ShardConsole.Unit.ControlPlane.Sharding.Queries;

public sealed class PageSearchTests
{
    [Theory]
    [InlineData("hot keys", Urls.Patterns)]
    [InlineData("Access pat", Urls.Patterns)]
    [InlineData("members", Urls.Fleet)]
    [InlineData("help", Urls.Concepts)]
    [InlineData("eatmap", null)]
    public void A_page_is_found_from_the_start_of_any_word_of_its_title_or_aliases(string text, string? url)
    {
        var hits = ClusterSearch.Find(text, FleetState.Unknown, FleetCapabilities.All, FleetControls.OwnNodes);

        Assert.Equal(url, hits.SingleOrDefault()?.Link);
    }
}
