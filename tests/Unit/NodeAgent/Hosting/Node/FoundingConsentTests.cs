using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.Unit.NodeAgent.Hosting.Node;

public sealed class FoundingConsentTests
{
    [Fact]
    public void A_cluster_starts_at_the_lowest_level_of_its_founders()
    {
        var current = FoundingConsent.Read(FoundingConsent.Answer(consents: true));

        Assert.True(current.IsGiven);
        Assert.False(FoundingConsent.Read(FoundingConsent.Answer(consents: false)).IsGiven);
        Assert.Equal(MetaCommand.NewestLevel, FoundingConsent.CommonLevel([current, FoundingConsent.Read([1, 200])]));
        Assert.Equal(6, FoundingConsent.CommonLevel([current, FoundingConsent.Read([1, 6])]));
    }
}
