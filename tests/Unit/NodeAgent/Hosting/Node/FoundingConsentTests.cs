using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.Unit.NodeAgent.Hosting.Node;

public sealed class FoundingConsentTests
{
    [Fact]
    public void An_older_founder_gets_the_single_byte_that_it_accepts() => Assert.Equal([1], FoundingConsent.Answer([], consents: true));

    [Fact]
    public void A_cluster_starts_at_the_level_of_all_founders_unless_one_is_older()
    {
        var current = FoundingConsent.Read(FoundingConsent.Answer(FoundingConsent.Question.Span, consents: true));
        var older = FoundingConsent.Read([1]);

        Assert.True(current.IsGiven && older.IsGiven);
        Assert.Equal(MetaCommand.NewestLevel, FoundingConsent.CommonLevel([]));
        Assert.Equal(MetaCommand.NewestLevel, FoundingConsent.CommonLevel([current, FoundingConsent.Read([1, 200])]));
        Assert.Null(FoundingConsent.CommonLevel([current, older]));
    }
}
