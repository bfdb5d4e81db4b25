using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>
/// A node's answer to a founder: one byte for its consent, and one for the command level that it reads. Older versions accept only the
/// first byte and send an empty question, so the level is sent only in reply to a question with a body.
/// </summary>
/// <param name="Level">Null if the node's version does not report it, and would ignore a level in the genesis.</param>
internal readonly record struct FoundingConsent(bool IsGiven, int? Level)
{
    public static ReadOnlyMemory<byte> Question { get; } = new byte[] { 1 };

    public static byte[] Answer(ReadOnlySpan<byte> question, bool consents)
    {
        var first = consents ? (byte)1 : (byte)0;
        return question.IsEmpty ? [first] : [first, MetaCommand.NewestLevel];
    }

    public static FoundingConsent Read(ReadOnlySpan<byte> answer) => new(answer is [1, ..], answer.Length > 1 ? answer[1] : null);

    /// <summary>The level at which this node and these others can start a cluster; null if the meta group has to find it out.</summary>
    public static int? CommonLevel(IReadOnlyCollection<FoundingConsent> others) =>
        others.All(other => other.Level is not null) ? others.Select(other => other.Level).Append(MetaCommand.NewestLevel).Min() : null;
}
