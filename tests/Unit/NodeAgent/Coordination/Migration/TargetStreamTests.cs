using ShardConsole.NodeAgent.Coordination.Migration;
using ShardConsole.NodeAgent.State.Machines.Shard;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.NodeAgent.State.Machines;

namespace ShardConsole.Unit.NodeAgent.Coordination.Migration;

/// <summary>The leader of a target: what it lets the source send again.</summary>
public sealed class TargetStreamTests
{
    private const ulong Migration = 3;
    private const int SecondMicros = 1_000_000;
    private static readonly ShardId Source = new(1);
    private static readonly ShardId Target = new(2);

    private readonly MachineScript script = new(owned: false);
    private readonly TargetStream stream;
    private readonly List<byte[]> proposals = [];
    private readonly List<ShardMessage> messages = [];

    public TargetStreamTests()
    {
        script.Apply(ShardEntryCodec.Importing(MachineScript.Segment, Migration, 0));
        stream = new TargetStream(Migration, Source, Target, script.Replica, new MigrationOptions());
    }

    [Fact]
    public void A_bucket_whose_commit_takes_seconds_is_not_asked_for_again()
    {
        Send(1);
        for (var second = 1; second < 5; second++)
        {
            stream.OnProbe(new StreamProbe(Migration, MachineScript.Segment, new StreamTag(1, (uint)second + 1)), second * SecondMicros, messages);
            stream.Tick(second * SecondMicros, messages);
        }

        Assert.Empty(messages);

        stream.OnApplied(script.Apply(Assert.Single(proposals)), 5 * SecondMicros, messages);
        var answer = Assert.IsType<StreamAnswer>(Assert.Single(messages).Body);
        Assert.Equal((new StreamTag(1, 5), true, true), (answer.Tag, answer.Restarts, answer.Cursor.IsComplete));
    }

    [Fact]
    public void What_the_log_does_not_take_is_asked_for_again_at_once()
    {
        Send(1);
        stream.OnRefused(1000, messages);

        var answer = Assert.IsType<StreamAnswer>(Assert.Single(messages).Body);
        Assert.Equal((true, true), (answer.Restarts, answer.Cursor.IsNone));
    }

    private void Send(uint attempt) =>
        stream.OnData(new StreamData(Migration, MachineScript.Segment, new StreamTag(1, attempt), MachineScript.Chunk(7, ("a", "1"))), 0, proposals, messages);
}
