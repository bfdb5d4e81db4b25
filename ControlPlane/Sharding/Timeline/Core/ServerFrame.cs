using System.Text.Json.Serialization;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Timeline.Core;

/// <summary>The restarts, or the full syncs, of one server in one step.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="At">The first of them.</param>
internal sealed record ServerEvent(DateTimeOffset At, TimelineEventKind Kind, string Server, long Count);

/// <summary>All servers in one step of model time. Its size depends only on their number, however often they restart.</summary>
/// <remarks>Persisted as JSON, append-only fields.</remarks>
/// <param name="From">The first observed moment.</param>
/// <param name="To">The last one.</param>
internal sealed record ServerFrame(
    DateTimeOffset From, DateTimeOffset To, IReadOnlyList<ServerFigures> Servers, IReadOnlyList<ServerEvent> Events)
{
    private const int MaxGaps = 20;

    /// <summary>The times in between that were not observed.</summary>
    public IReadOnlyList<TimelineGap> Gaps { get; init; } = [];

    /// <summary>Each server's leading causes when it was busiest.</summary>
    [JsonIgnore]
    public IReadOnlyList<ServerExplanation> Causes { get; init; } = [];

    private double Seconds => (To - From).TotalSeconds - Gaps.Sum(gap => (gap.To - gap.From).TotalSeconds);

    public static DateTimeOffset Floor(DateTimeOffset at, int minutes) =>
        new(at.UtcTicks - (at.UtcTicks % (minutes * TimeSpan.TicksPerMinute)), TimeSpan.Zero);

    /// <summary>The unobserved times within and between frames that ascend.</summary>
    public static IEnumerable<TimelineGap> GapsOf(IReadOnlyList<ServerFrame> frames) => frames
        .Zip(frames.Skip(1), (earlier, later) => new TimelineGap(earlier.To, later.From)).Where(gap => gap.To > gap.From)
        .Concat(frames.SelectMany(frame => frame.Gaps)).OrderBy(gap => gap.From);

    public ServerFrame Then(ServerFrame later)
    {
        var weight = later.Seconds > 0 ? later.Seconds / (Math.Max(0, Seconds) + later.Seconds) : 0;
        double? Mean(double? a, double? b) => (a + (weight * (b - a))) ?? a ?? b;
        static double? Max(double? a, double? b) => a > b ? a : b ?? a;

        var servers = Servers.Concat(later.Servers).GroupBy(figures => figures.Server, (name, both) => both.Aggregate((a, b) => new(
            name, Mean(a.Cpu, b.Cpu), Max(a.PeakCpu, b.PeakCpu), Max(a.Memory, b.Memory), Mean(a.LatencyMs, b.LatencyMs),
            Mean(a.ErrorsPerSecond, b.ErrorsPerSecond))
        {
            HitRatio = Mean(a.HitRatio, b.HitRatio),
        }));
        var events = Events.Concat(later.Events)
            .GroupBy(e => (e.Kind, e.Server), (_, same) => same.Aggregate((a, b) => a with { Count = a.Count + b.Count }));
        return new ServerFrame(From, later.To > To ? later.To : To, [.. servers], [.. events])
        {
            Gaps = [.. GapsOf([this, later]).Take(MaxGaps)],
            Causes = [.. later.Causes.Concat(Causes).GroupBy(server => server.Node, (_, both) => both.MaxBy(s => s.Utilisation)!)],
        };
    }
}
