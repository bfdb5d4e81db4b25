namespace ShardConsole.Unit.NodeAgent.Redis.Differential;

/// <summary>What can be compared of replies with random elements.</summary>
internal static class RandomReplies
{
    /// <summary>The reply's types, sizes and errors, without its values.</summary>
    public static Reply Shape(Reply reply) => reply.IsError ? reply : reply with { Text = "", Items = [.. reply.Items.Select(Shape)] };

    /// <summary>Only a negative count may repeat elements.</summary>
    public static void AssertDistinct(string count, IEnumerable<string> picks)
    {
        if (!count.StartsWith('-'))
        {
            Assert.Distinct(picks, StringComparer.Ordinal);
        }
    }
}
