namespace ShardConsole.NodeAgent.Redis.Commands.Server.Statistics;

/// <summary>The spikes of one kind of event.</summary>
/// <param name="Spikes">The longest duration in each of the last seconds that had a spike, oldest first. Never empty.</param>
/// <param name="MaxMs">The longest duration since the last reset.</param>
internal sealed record LatencyEvent(string Name, IReadOnlyList<(long UnixSeconds, long Ms)> Spikes, long MaxMs);

/// <summary>Records the durations that reach latency-monitor-threshold, for the LATENCY command. Safe for concurrent use.</summary>
internal sealed class LatencyMonitor
{
    public const int MaxSpikes = 160;

    private readonly Lock gate = new();
    private readonly SortedDictionary<string, LatencyEvent> events = new(StringComparer.Ordinal);

    public void Add(string name, long unixSeconds, long ms)
    {
        lock (gate)
        {
            var known = events.GetValueOrDefault(name);
            var spikes = known?.Spikes ?? [];
            var sameSecond = spikes.Count > 0 && spikes[^1].UnixSeconds == unixSeconds;
            if (!sameSecond || ms > spikes[^1].Ms)
            {
                var earlier = spikes.SkipLast(sameSecond ? 1 : 0).TakeLast(MaxSpikes - 1);
                events[name] = new LatencyEvent(name, [.. earlier, (unixSeconds, ms)], Math.Max(ms, known?.MaxMs ?? 0));
            }
        }
    }

    public List<LatencyEvent> Read()
    {
        lock (gate)
        {
            return [.. events.Values];
        }
    }

    /// <summary>Returns whether the event had spikes.</summary>
    public bool Reset(string name)
    {
        lock (gate)
        {
            return events.Remove(name);
        }
    }
}
