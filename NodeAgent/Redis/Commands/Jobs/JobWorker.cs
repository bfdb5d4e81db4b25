using ShardConsole.NodeAgent.Redis.Lua;
using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>What one worker thread reuses for every job.</summary>
internal sealed class JobWorker : IDisposable
{
    private const long NoScript = long.MinValue;

    private readonly LuaSandbox sandbox;

    // A kill names the script by its start, so that a late one cannot hit the next script.
    private long scriptBeganAt = NoScript;
    private long killedBeganAt = NoScript;

    public JobWorker(ClientServices services)
    {
        var clock = new GroupTimeOnly(services.Clock);
        Services = services;
        Reads = new ReadContext(clock);
        Prepares = new PrepareContext(clock, services.Options.Limits.MaxBulkBytes);
        Executor = new CommandExecutor(services.Commands);
        Reply = new ReplyBuffer(services.Options.HardOutputBytes);
        sandbox = new LuaSandbox(services.Options.ScriptMemoryBytes);
    }

    public ClientServices Services { get; }

    public ReadContext Reads { get; }

    public PrepareContext Prepares { get; }

    public CommandExecutor Executor { get; }

    public CommandEncoder Encoder { get; } = new();

    public ReplyBuffer Reply { get; }

    /// <summary>The memory of this worker's Lua state. May be read on any thread.</summary>
    public long LuaBytes => sandbox.UsedBytes;

    /// <summary>Whether the running script has been killed.</summary>
    public bool IsKilled => Volatile.Read(ref killedBeganAt) == scriptBeganAt;

    /// <summary>Lends the Lua state until <see cref="EndScript"/>.</summary>
    public LuaSandbox BeginScript(long timestamp)
    {
        Volatile.Write(ref scriptBeganAt, timestamp);
        return sandbox;
    }

    public void EndScript()
    {
        Volatile.Write(ref scriptBeganAt, NoScript);
        sandbox.Trim();
    }

    /// <summary>Kills the running script if it has run for that long. From any thread.</summary>
    public bool TryKill(TimeSpan minAge)
    {
        var beganAt = Volatile.Read(ref scriptBeganAt);
        if (beganAt == NoScript || Services.Clock.GetElapsedTime(beganAt) < minAge)
        {
            return false;
        }

        Volatile.Write(ref killedBeganAt, beganAt);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        sandbox.Dispose();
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
