using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>
/// Runs HOTKEYS on each primary that has it (Redis 8.6 or later), for a few seconds a minute. A server tracks one run at a time, so an
/// operator's own run and its results are left alone. One caller at a time.
/// </summary>
internal sealed class HotKeyTracker(ClusterClient client)
{
    private const int Seconds = 5;
    private const int Keys = 16;

    /// <summary>One command in this many is sampled.</summary>
    private const int SampleRatio = 10;

    /// <summary>A key with less sampled time was seen a few times by chance.</summary>
    private const int LeastMicros = 500;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <summary>How long another client's results are left for it to read, and a refusal is remembered.</summary>
    private static readonly TimeSpan LongPause = TimeSpan.FromMinutes(10);

    private Dictionary<string, Run> runs = [];

    /// <summary>The hot keys of all primaries, hottest first; null if none tracks them.</summary>
    /// <param name="reports">The latest report of each node, by id.</param>
    public async Task<IReadOnlyList<ServerHotKey>?> TurnAsync(
        ClusterView view, IReadOnlyDictionary<string, LoadReport> reports, Func<Server, IReadOnlyList<BusySlot>> busiest)
    {
        async Task<Run> NextAsync(Server primary)
        {
            // A slot that has turned hot ends the pause after our own run.
            List<int> hottest = [.. busiest(primary).Select(slot => slot.Slot)];
            var run = runs.GetValueOrDefault(primary.Id);
            if (run?.Due > view.At && !(run.IsOurs && hottest.Take(1).Except(run.Busy).Any()))
            {
                return run;
            }

            var next = await StepAsync(primary, view, reports.GetValueOrDefault(primary.Id));
            return next with { Busy = next.IsOurs ? run!.Busy : hottest };
        }

        var primaries = view.Shards.Select(s => s.Primary).Where(p => p.Now is { Info.IsValkey: false, Self.Slots.Count: > 0 });
        runs = (await Task.WhenAll(primaries.Select(async p => (p.Id, await NextAsync(p))))).ToDictionary();
        return runs.Values.Any(r => r.Found is not null)
            ? [.. runs.Values.SelectMany(r => r.Found ?? []).OrderByDescending(k => k.ShareOfNode)] : null;
    }

    private static List<ServerHotKey> Read(
        Dictionary<string, StackExchange.Redis.RedisResult> result, Server primary, ClusterView view, LoadReport? report)
    {
        // A key's time is that of the sampled commands; the total is that of all commands.
        var entries = (result.GetValueOrDefault("by-cpu-time-us")?.Items() ?? []).Chunk(2).Select(p =>
            (Key: (byte[])p[0]!, Micros: (long)p[^1])).ToList();
        var all = Math.Max(1.0, (long?)result.GetValueOrDefault("all-commands-all-slots-us") / SampleRatio ?? 0);
        var nodeMicros = Math.Max(1.0, report?.Segments.Sum(s => s.CpuMicros) ?? 0);
        return entries.FindAll(entry => entry.Micros >= LeastMicros).ConvertAll(entry =>
        {
            var (slot, share) = (Slot.Of(entry.Key), entry.Micros / Math.Max(all, entries.Sum(e => e.Micros)));
            var segment = view.Layout.SegmentOf(slot);
            var segmentShare = (report?.Segments.FirstOrDefault(s => s.Segment == segment)?.CpuMicros ?? 0) / nodeMicros;
            var key = Encoding.UTF8.GetString(entry.Key.AsSpan(0, Math.Min(entry.Key.Length, MonitorWindow.MostKeyBytes)));
            return new ServerHotKey(
                key, slot, segment.Value, primary.Name, share, share / Math.Max(share, Math.Max(segmentShare, 1e-9)), view.At);
        });
    }

    private async Task<Run> StepAsync(Server primary, ClusterView view, LoadReport? report)
    {
        var run = runs.GetValueOrDefault(primary.Id) ?? new Run(view.At, null, null);
        try
        {
            var server = client.To(primary);
            var result = (await server.AskAsync("HOTKEYS", "GET")).Items().FirstOrDefault()?.Fields() ?? [];
            var startedMs = (long?)result.GetValueOrDefault("collection-start-time-unix-ms");
            var endedMs = startedMs + (long?)result.GetValueOrDefault("collection-duration-ms");
            if ((long?)result.GetValueOrDefault("tracking-active") > 0)
            {
                return run with { Found = run.Found ?? [] };
            }

            if (startedMs is not null && startedMs != run.ReadMs)
            {
                // Another client's results are as good as our own.
                var isOurs = startedMs == run.StartedMs;
                var age = TimeSpan.FromMilliseconds((primary.Now!.Info.Number("server_time_usec") / 1000) - (endedMs ?? 0));
                return new Run(view.At + (isOurs ? Period : LongPause - age), null, isOurs || age < LongPause
                    ? Read(result, primary, view, report) : [])
                {
                    ReadMs = startedMs,
                    IsOurs = isOurs,
                };
            }

            await server.AskAsync("HOTKEYS", "START", "METRICS", 1, "CPU", "COUNT", Keys, "DURATION", Seconds, "SAMPLE", SampleRatio);
            var started = (await server.AskAsync("HOTKEYS", "GET")).Items().FirstOrDefault()?.Fields();
            return new Run(view.At.AddSeconds(Seconds), (long?)started?.GetValueOrDefault("collection-start-time-unix-ms"), run.Found
                ?? []);
        }
        catch (ServerException e)
        {
            // The pages say that hot keys are unknown, and the doctor reports a missing right.
            return e.Fault is ServerFault.Denied or ServerFault.UnknownCommand ? new Run(view.At + LongPause, null, null) : run;
        }
    }

    /// <param name="StartedMs">Identifies our run, by the server's clock.</param>
    /// <param name="Found">Null if the server does not track hot keys.</param>
    private sealed record Run(DateTimeOffset Due, long? StartedMs, IReadOnlyList<ServerHotKey>? Found)
    {
        /// <summary>The start of the run whose results were read.</summary>
        public long? ReadMs { get; init; }

        /// <summary>Those results were of our own run.</summary>
        public bool IsOurs { get; init; }

        /// <summary>The slots that were hot during it.</summary>
        public IReadOnlyList<int> Busy { get; init; } = [];
    }
}
