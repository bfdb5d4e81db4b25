using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents.Core;

/// <summary>Derives the clients' figures from a node's reports and from probes. Not safe for concurrent use.</summary>
internal sealed class NodeClientMeter
{
    private const int IntervalsPerMinute = 60 / LoadReport.PerInterval;

    private readonly Queue<ClientSample> recent = [];
    private (int Count, double SumMs, double MaxMs) probes;
    private (DateTimeOffset At, NodeAccount? Account) closed;

    /// <summary>Null without a probe.</summary>
    public RoundTrip? LastMinute =>
        ClientFigures.Of(recent) is { RoundTripMs: { } mean, MaxRoundTripMs: { } longest } ? new RoundTrip(mean, longest) : null;

    /// <summary>Takes the round trip of a request that needs no data.</summary>
    public void AddProbe(double milliseconds) =>
        probes = (probes.Count + 1, probes.SumMs + milliseconds, Math.Max(probes.MaxMs, milliseconds));

    public ClientSample Close(IReadOnlyList<LoadReport> reports)
    {
        var samples = reports.Select(SampleOf).ToList();
        var (figures, end, account) = (ClientFigures.Of(samples)!, samples[^1].To, reports[^1].Status.Account);
        var lookups = account?.Clients.Hits + account?.Clients.Misses - closed.Account?.Clients.Hits - closed.Account?.Clients.Misses;
        ErrorCount? mainError = null;
        if (closed.Account is { } before && account?.Clients.Calls >= before.Clients.Calls && end > closed.At)
        {
            figures = WithCounters(figures, before, account, (end - closed.At).TotalSeconds);
            var errors = account.Clients.Errors;
            mainError = ErrorCount.MainOf(errors.Keys, code => errors[code] - before.Clients.Errors.GetValueOrDefault(code));
        }

        // A probe waits for the network and the process. A client's request then also waits for its segment and for Raft.
        if (probes.Count > 0)
        {
            var mean = (probes.SumMs / probes.Count) + (figures.MeanMs ?? 0);
            var longest = Math.Max(probes.MaxMs, samples.Max(sample => sample.Figures.P99Ms) ?? 0);
            figures = figures with { RoundTripMs = mean, MaxRoundTripMs = Math.Max(mean, longest) };
        }

        (closed, probes) = ((end, account), default);
        if (recent.Count == IntervalsPerMinute)
        {
            recent.Dequeue();
        }

        recent.Enqueue(new ClientSample(samples[0].From, end, figures)
        {
            Lookups = lookups ?? 0,
            MainError = mainError,
            Evidence = EvidenceOf(reports),
        });
        return recent.Last();
    }

    private static ClientFigures WithCounters(ClientFigures figures, NodeAccount before, NodeAccount after, double seconds)
    {
        double Growth(Func<NodeAccount, long> counter) => Math.Max(0, counter(after) - counter(before));

        var (calls, hits, misses) = (Growth(a => a.Clients.Calls), Growth(a => a.Clients.Hits), Growth(a => a.Clients.Misses));
        return figures with
        {
            CommandsPerSecond = Math.Max(figures.CommandsPerSecond, calls / seconds),
            MeanMs = calls > 0 ? Growth(a => a.Clients.Micros) / calls / 1000 : null,
            ErrorsPerSecond = Growth(a => a.Clients.Errors.Where(code => code.Key != "MOVED").Sum(code => code.Value)) / seconds,
            RedirectsPerSecond = Growth(a => a.Clients.Errors.GetValueOrDefault("MOVED")) / seconds,
            EvictionsPerSecond = Growth(a => a.Keys.Evicted) / seconds,
            RejectedPerSecond = Growth(a => a.Clients.Rejected) / seconds,
            HitRatio = hits + misses > 0 ? hits / (hits + misses) : null,
        };
    }

    private static StallEvidence EvidenceOf(IReadOnlyList<LoadReport> reports)
    {
        var accounts = reports.Select(report => report.Status.Account).OfType<NodeAccount>().ToList();
        var slowest = accounts.SelectMany(account => account.Slow).MaxBy(work => work.LongestMicros);
        var command = new Blocker(BlockerKind.Command, (slowest?.LongestMicros ?? 0) / 1000.0, slowest?.Command);

        // Work without a key is only summed, so a large sum neither proves a long call nor rules one out.
        var keylessMs = accounts.SelectMany(account => account.KeylessMicros.Values).DefaultIfEmpty().Max() / 1000.0;
        var isUnknown = accounts.Count == 0 || keylessMs > Math.Max(ProbeWait.LeastMs, command.Ms);
        var cpuMs = reports.Sum(report => report.Status.Use.CpuMillicores * report.BucketMs) / 1000;
        var evidence = new StallEvidence(cpuMs, isUnknown ? [] : [command]);
        if (command.Ms < ProbeWait.LeastMs)
        {
            return evidence;
        }

        var ended = reports.First(report => report.Status.Account?.Slow.Contains(slowest!) == true);
        var end = DateTimeOffset.FromUnixTimeMilliseconds(ended.BucketUnixMs + ended.BucketMs);
        return evidence with { ReportedWait = new ProbeWait(end, command.Ms, HasWitness: true) };
    }

    private static ClientSample SampleOf(LoadReport report)
    {
        var (from, commands) = (DateTimeOffset.FromUnixTimeMilliseconds(report.BucketUnixMs), report.Segments.Sum(s => s.Reads + s.Writes));
        double? Milliseconds(Func<SegmentLoad, int> micros) =>
            commands > 0 ? report.Segments.Sum(s => (s.Reads + s.Writes) * (double)micros(s)) / commands / 1000 : null;

        return new ClientSample(from, from.AddMilliseconds(report.BucketMs), new ClientFigures(
            1000.0 * commands / report.BucketMs, null, Milliseconds(s => s.LatencyP50Micros), Milliseconds(s => s.LatencyP99Micros)));
    }
}
