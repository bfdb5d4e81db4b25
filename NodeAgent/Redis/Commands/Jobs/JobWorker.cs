using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>What one worker thread reuses for every job.</summary>
internal sealed class JobWorker : IDisposable
{
    public JobWorker(ClientServices services)
    {
        var clock = new GroupTimeOnly(services.Clock);
        Services = services;
        Reads = new ReadContext(clock);
        Prepares = new PrepareContext(clock, services.Options.Limits.MaxBulkBytes);
        Executor = new CommandExecutor(services.Commands);
        Reply = new ReplyBuffer(services.Options.HardOutputBytes);
    }

    public ClientServices Services { get; }

    public ReadContext Reads { get; }

    public PrepareContext Prepares { get; }

    public CommandExecutor Executor { get; }

    public CommandEncoder Encoder { get; } = new();

    public ReplyBuffer Reply { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        Reply.Dispose();
    }

    /// <summary>Handlers take the later of the clock and the group's time. With this clock, that is always the draft's time.</summary>
    private sealed class GroupTimeOnly(TimeProvider clock) : TimeProvider
    {
        public override long TimestampFrequency => clock.TimestampFrequency;

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch;

        public override long GetTimestamp() => clock.GetTimestamp();
    }
}
