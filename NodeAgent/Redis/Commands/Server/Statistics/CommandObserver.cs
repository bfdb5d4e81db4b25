using ShardConsole.NodeAgent.Redis.Resp;

namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>Feeds every finished command to INFO's statistics, SLOWLOG and LATENCY. One per node; safe for concurrent use.</summary>
internal sealed class CommandObserver(TimeProvider clock)
{
    private readonly double microsPerTick = 1e6 / clock.TimestampFrequency;
    private readonly Lock configuring = new();
    private long slowLogMicros = ConfigCatalog.SlowLogMicros;
    private long spikeMicros = long.MaxValue;

    public CommandStats Commands { get; } = new(1e6 / clock.TimestampFrequency);

    public ErrorStats Errors { get; } = new();

    public SlowLog SlowLog { get; } = new();

    public LatencyMonitor Latency { get; } = new();

    public MonitorFeed Monitors { get; } = new(clock);

    public SampledStats Samples { get; } = new(clock);

    private long UnixSeconds => clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Takes over the current thresholds.</summary>
    public void Configure(ConfigParameters config)
    {
        lock (configuring)
        {
            var (slow, spikeMs) = (config.Number("slowlog-log-slower-than"), config.Number("latency-monitor-threshold"));
            Volatile.Write(ref slowLogMicros, slow < 0 ? long.MaxValue : slow);
            Volatile.Write(ref spikeMicros, spikeMs is 0 or > long.MaxValue / 1000 ? long.MaxValue : spikeMs * 1000);
            SlowLog.Resize(config.Number("slowlog-max-len"));
        }
    }

    /// <summary>Counts an executed command. Returns its duration in microseconds if it belongs in the slow log, else -1.</summary>
    /// <param name="reply">The start of its reply; it may be empty unless it is an error.</param>
    /// <param name="replyBytes">The size of a reply that the connection does not count.</param>
    public long Executed(CommandSpec spec, long ticks, ReadOnlySpan<byte> reply, int replyBytes = 0)
    {
        var micros = (long)(ticks * microsPerTick);
        var failed = reply is [(byte)'-', ..];
        Commands.Count(spec, ticks, micros, failed, replyBytes);
        if (failed)
        {
            Errors.Count(reply);
        }

        if (micros >= Volatile.Read(ref spikeMicros))
        {
            Latency.Add(spec.Has(CommandFlags.Fast) ? "fast-command" : "command", UnixSeconds, micros / 1000);
        }

        return micros >= Volatile.Read(ref slowLogMicros) ? micros : -1;
    }

    /// <summary>Counts a command that got this error reply without being executed.</summary>
    /// <param name="spec">Null for an unknown command.</param>
    public void Rejected(CommandSpec? spec, ReadOnlySpan<byte> reply)
    {
        if (spec is not null)
        {
            Commands.CountRejected(spec);
        }

        Errors.Count(reply);
    }

    /// <summary>Counts a write that was proposed, when its reply is ready.</summary>
    /// <param name="command">As it was proposed.</param>
    public void Written(
        CommandSpec spec, ReadOnlySpan<byte> command, bool wasApplied, long ticks, ReadOnlySpan<byte> reply, int replyBytes,
        ClientSession session)
    {
        if (!wasApplied && !reply.StartsWith("-UNKNOWN "u8))
        {
            Rejected(spec, reply);
        }
        else if (Executed(spec, ticks, reply, replyBytes) is >= 0 and var micros)
        {
            SlowLog.Add(command, UnixSeconds, micros, session);
        }
    }

    public void LogSlow(CommandArgs args, long micros, ClientSession session) => SlowLog.Add(args, UnixSeconds, micros, session);
}
