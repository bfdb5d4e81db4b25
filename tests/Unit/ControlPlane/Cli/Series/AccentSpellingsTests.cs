using ShardConsole.ControlPlane.Cli.Series;

namespace ShardConsole.Unit.ControlPlane.Cli.Series;

public sealed class AccentSpellingsTests
{
    [Theory]
    [InlineData("caf\u00e9", "cafe\u0301", true)]
    [InlineData("Zu\u0308rich", "Z\u00fcrich", true)]
    [InlineData("caf\u00e9", "caf\u00e8", false)]
    [InlineData("cafe", "cafe\u0301", false)]
    public void Two_encodings_of_one_name_are_noticed(string first, string second, bool isNoticed)
    {
        var spellings = new AccentSpellings();

        Assert.Equal((false, isNoticed), (spellings.Add(first), spellings.Add(second)));
    }
}
