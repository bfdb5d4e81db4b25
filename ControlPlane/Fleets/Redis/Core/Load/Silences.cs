namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>A moment on two clocks.</summary>
/// <param name="Running">A clock that stands still while this process does, so that its own pause is no server's silence.</param>
internal readonly record struct ProbeTime(DateTimeOffset At, TimeSpan Running);

/// <summary>How long servers have left probes unanswered, across timeouts and reconnections. Not safe for concurrent use.</summary>
internal sealed class Silences
{
    private const int MostKept = 256;

    /// <summary>A probe that fails sooner has met an error or a closed connection, not a silence.</summary>
    private static readonly TimeSpan LeastTimeout = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, ProbeTime> open = [];

    // By server id, the oldest and longest first: a silence hides every earlier one that was shorter.
    private readonly Dictionary<string, List<(DateTimeOffset End, double Ms)>> ended = [];

    public void Unanswered(string id, ProbeTime sent, ProbeTime now)
    {
        if (now.Running - sent.Running >= LeastTimeout)
        {
            open[id] = open.TryGetValue(id, out var earlier) && earlier.At < sent.At ? earlier : sent;
        }
    }

    public void Answered(string id, ProbeTime sent, ProbeTime now)
    {
        var ms = (now.Running - (open.Remove(id, out var first) ? first : sent).Running).TotalMilliseconds;
        var own = ended.GetValueOrDefault(id) ?? (ended[id] = []);
        own.RemoveAll(silence => silence.Ms <= ms);
        own.RemoveRange(0, Math.Max(0, own.Count - MostKept));
        own.Add((now.At, ms));
    }

    /// <summary>Ends a silence that began before the server was last heard.</summary>
    public void Heard(string id, DateTimeOffset at, ProbeTime now)
    {
        if (open.TryGetValue(id, out var since) && since.At < at)
        {
            Answered(id, since, new ProbeTime(at, now.Running - (now.At - at)));
        }
    }

    /// <summary>Forgets all other servers.</summary>
    public void Keep(IEnumerable<string> ids)
    {
        foreach (var id in open.Keys.Union(ended.Keys).Except(ids).ToList())
        {
            open.Remove(id);
            ended.Remove(id);
        }
    }

    /// <summary>The longest silence that ended after a moment or still lasts; null if none was measured.</summary>
    public double? LongestMs(string id, DateTimeOffset since, ProbeTime now)
    {
        var lengths = (ended.GetValueOrDefault(id) ?? []).Where(silence => silence.End > since).Select(silence => (double?)silence.Ms);
        return lengths.Append(open.TryGetValue(id, out var first) ? (now.Running - first.Running).TotalMilliseconds : null).Max();
    }
}
