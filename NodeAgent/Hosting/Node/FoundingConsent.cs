using ShardConsole.NodeAgent.State.Machines.Meta;

namespace ShardConsole.NodeAgent.Hosting.Node;

/// <summary>A node's answer to a founder: one byte for its consent, and one for the command level that it reads.</summary>
internal readonly record struct FoundingConsent(bool IsGiven, int Level)
{
    public static ReadOnlyMemory<byte> Question { get; } = new byte[] { 1 };

    public static byte[] Answer(bool consents) => [consents ? (byte)1 : (byte)0, MetaCommand.NewestLevel];

    public static FoundingConsent Read(ReadOnlySpan<byte> answer) => answer is [1, var level, ..] ? new(IsGiven: true, level) : default;

    /// <summary>The level at which this node and these others can start a cluster.</summary>
    public static int CommonLevel(IEnumerable<FoundingConsent> others) =>
        others.Select(other => other.Level).Append(MetaCommand.NewestLevel).Min();
}
