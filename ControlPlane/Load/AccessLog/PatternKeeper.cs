using System.IO.Hashing;
using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.AccessLog;

/// <summary>
/// Holds the sketch of access patterns: takes the samples of the nodes' reports and whole imported logs, lets it decay, and keeps what was last found in it. Safe for
/// concurrent use; taking a report waits for a copy of the sketch at most.
/// </summary>
internal sealed class PatternKeeper(PatternOptions options, LoadIntake intake, IFleet? fleet = null) : IPatternQueries, IAccessPatterns, IImportedKeys
{
    /// <summary>Decays in a half-life.</summary>
    private const int DecaysPerHalfLife = 48;

    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, (long UnixMs, double PerSecond)> polledRates = [];
    private AccessSketch? sketch;
    private AccessSketch? imported;
    private DateTimeOffset decayed;
    private volatile Findings found = new([], [], [], null);

    /// <summary>Begins with a cluster of so many segments, and with what was saved of it, where something was.</summary>
    /// <param name="now">Model time.</param>
    public void Begin(int segments, SavedPatterns? saved, DateTimeOffset now)
    {
        lock (gate)
        {
            (sketch, imported) = (saved?.All ?? new AccessSketch(segments, options), saved?.Imported);
            decayed = now;
        }
    }

    /// <summary>Segments of the cluster; 0 before <see cref="Begin"/>.</summary>
    public int Segments
    {
        get
        {
            lock (gate)
            {
                return sketch?.Segments ?? 0;
            }
        }
    }

    /// <summary>A sketch for an import, to be added by <see cref="Add"/> when the import has succeeded; null before <see cref="Begin"/>.</summary>
    public AccessSketch? NewSketch()
    {
        lock (gate)
        {
            return sketch is { } own ? new AccessSketch(own.Segments, options) : null;
        }
    }

    /// <summary>Adds what an import saw.</summary>
    /// <param name="other">Null for an import that began before <see cref="Begin"/>.</param>
    public void Add(AccessSketch? other)
    {
        if (other is null)
        {
            return;
        }

        lock (gate)
        {
            sketch?.Merge(other, withShares: false);
            (imported ??= new AccessSketch(other.Segments, options)).Merge(other);
        }
    }

    /// <inheritdoc/>
    public string? ImportedKeyOf(int segment)
    {
        lock (gate)
        {
            return segment < imported?.Segments && imported.HotKeys.Top(segment, 1) is [var top]
                && top.Sure >= Math.Max(options.LeastCount, imported.Uses[segment] / 2) ? top.Key : null;
        }
    }

    /// <summary>Takes the samples of a report. Between two reports accesses were not sampled, so chains end with each.</summary>
    public void Take(LoadReport report)
    {
        lock (gate)
        {
            if (sketch is not { } own)
            {
                return;
            }

            // Servers count commands per node only. Replicas are left out: their writes are those of their primaries.
            if (report.Polled is { } polled)
            {
                var serves = report.Segments.Any(s => s.CpuMicros > 0);
                polledRates[report.Node] = (report.BucketUnixMs, serves ? polled.Commands * 1000.0 / report.BucketMs : 0);
            }

            var samples = report.Samples.Where(sample => sample.Segment.Value < own.Segments).ToList();
            own.BeginReport(samples.ConvertAll(sample => (int)sample.Segment.Value));
            foreach (var sample in samples)
            {
                own.Add(StreamOf(report.Boot, sample.Connection), sample.UnixMs, sample.Segment.Value, sample.KeyHash, sample.Key);
            }
        }
    }

    /// <summary>Takes one request of a log.</summary>
    public static void Take(AccessSketch into, DateTimeOffset at, int segment, string key, string? client) => into.Add(
        client is null ? 0 : HashOf(client), at.ToUnixTimeMilliseconds(), segment, HashOf(key), key);

    /// <summary>Lets counts decay up to <paramref name="now"/> (model time), a bit at a time.</summary>
    public void DecayTo(DateTimeOffset now)
    {
        lock (gate)
        {
            var parts = (int)Math.Min(1000, (now - decayed).TotalHours * DecaysPerHalfLife / options.HalfLifeHours);
            if (sketch is not null && parts > 0)
            {
                var factor = Math.Pow(0.5, (double)parts / DecaysPerHalfLife);
                sketch.Decay(factor);
                imported?.Decay(factor);
                imported = imported?.Total >= options.LeastCount ? imported : null;
                decayed += TimeSpan.FromHours(options.HalfLifeHours * parts / DecaysPerHalfLife);
            }
        }
    }

    /// <summary>The sketch as it stands, as bytes that <see cref="SavedPatterns.Read"/> reads; empty before <see cref="Begin"/>.</summary>
    public byte[] Snapshot()
    {
        var stream = new MemoryStream();
        lock (gate)
        {
            sketch?.Write(new BinaryWriter(stream));
            imported?.Write(new BinaryWriter(stream));
        }

        return stream.ToArray();
    }

    /// <summary>Looks for links, clumps and chains in what <see cref="Snapshot"/> gave. Takes its time and holds nobody up.</summary>
    /// <param name="now">Model time of the snapshot.</param>
    /// <param name="hosts">Per segment the node that serves it, see <see cref="ChanceModel"/>; null: unknown.</param>
    public void Look(byte[] snapshot, DateTimeOffset now, IReadOnlyList<int>? hosts = null)
    {
        if (snapshot.Length == 0)
        {
            return;
        }

        var copy = SavedPatterns.Read(snapshot, Segments, options);
        var (links, clumps, chains) = PatternSearch.Run(copy.All, copy.Imported, hosts?.Count == copy.All.Segments ? hosts : null, options);
        found = new Findings(links, clumps, chains, now);
    }

    /// <inheritdoc/>
    public PatternSummary Summary()
    {
        var latest = found;
        lock (gate)
        {
            return new PatternSummary(
                sketch?.Total ?? 0, options.HalfLifeHours, (sketch?.SizeBytes ?? 0) + (imported?.SizeBytes ?? 0), latest.At, latest.Links.Count, latest.Clumps.Count, latest.Chains.Count,
                latest.Clumps.Count == 0 ? 0 : latest.Clumps.Sum(c => c.Weight) / Math.Max(1, sketch?.PairTotal ?? 1));
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<ClumpView> ClumpViews() => [.. found.Clumps.Select(c => new ClumpView(Ids(c.Segments), c.Weight * PerSecond(), c.LocalShare))];

    /// <inheritdoc/>
    public IReadOnlyList<ChainView> ChainViews(int? segment) =>
        [.. found.Chains.Where(c => segment is null || c.Segments.Contains(segment.Value)).Select(c => new ChainView(Ids(c.Segments), c.Count, c.Count * PerSecond(), c.Confidence, Finite(c.Lift)) { MayBeIncomplete = c.MayBeIncomplete })];

    /// <inheritdoc/>
    public IReadOnlyList<LinkView> LinkViews(int? segment) =>
    [
        .. found.Links.Where(l => segment is null || l.One == segment || l.Other == segment)
            .Select(l => new LinkView(Id(l.One), Id(l.Other), l.Weight, l.Weight * PerSecond(), Finite(l.Lift))),
    ];

    /// <inheritdoc/>
    public IReadOnlyList<TransitionView> Transitions(int segment)
    {
        lock (gate)
        {
            if (sketch is not { } own || own.Out[segment] <= 0)
            {
                return [];
            }

            return
            [
                .. own.Chains().Where(c => c.Segments.Length == 2 && c.Segments[0] == segment && c.Entry.Sure > 0).OrderByDescending(c => c.Entry.Sure).ThenBy(c => c.Segments[1])
                    .Select(c => new TransitionView(Id(segment), Id(c.Segments[1]), c.Entry.Sure, c.Entry.Error, Math.Min(1, c.Entry.Sure / own.Out[segment]))),
            ];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<HotKeyView> HotKeys(int? segment, int count)
    {
        lock (gate)
        {
            var top = segment is { } one ? sketch?.HotKeys.Top(one, count) : sketch?.HotKeys.Top(count);
            var sampled = (top ?? []).TakeWhile(k => k.Sure >= options.LeastCount).Select(HotKeyView.Of);
            var measured = (fleet?.State.HotKeys ?? []).Where(k => segment is null || k.Segment == segment).Select(HotKeyView.Of).ToList();
            return [.. measured.Concat(sampled.Where(k => !measured.Exists(m => m.Hash == k.Hash))).Take(count)];
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<SegmentLink> Links()
    {
        // Plans are also made while the cluster is idle, and must keep its groups together then too.
        var perSecond = PerSecond(minServed: 1);
        return [.. found.Costs.Select(c => new SegmentLink(Id(c.One), Id(c.Other), c.Weight * perSecond))];
    }

    /// <inheritdoc/>
    public IReadOnlyList<IReadOnlyList<SegmentId>> ClumpsOfSegments() => [.. found.Clumps.Select(c => Ids(c.Segments))];

    private static ulong HashOf(string text)
    {
        Span<byte> bytes = stackalloc byte[128];
        var fits = Encoding.UTF8.TryGetBytes(text, bytes, out var length);
        return XxHash64.HashToUInt64(fits ? bytes[..length] : Encoding.UTF8.GetBytes(text));
    }

    // What one counted access stands for, a second: the samples are a part of what is served now.
    private double PerSecond(double minServed = 0)
    {
        var live = intake.Live;
        double served = 0;
        foreach (var metric in new[] { LoadMetric.Reads, LoadMetric.Writes })
        {
            served += live?.Now(metric).Where(v => !float.IsNaN(v)).Sum(v => (double)v) ?? 0;
        }

        lock (gate)
        {
            var newest = polledRates.Values.Select(r => r.UnixMs).DefaultIfEmpty().Max();
            served += polledRates.Values.Where(r => newest - r.UnixMs <= LoadReport.LongestBucketMs).Sum(r => r.PerSecond);
            return sketch is { Total: > 0 } own ? Math.Max(minServed, served) / own.Total : 0;
        }
    }

    private static ulong StreamOf(ulong boot, long connection) => (boot * 0x9E37_79B9_7F4A_7C15) ^ ((ulong)connection * 0xC2B2_AE3D_27D4_EB4F) ^ 1;

    private static SegmentId Id(int segment) => new((ushort)segment);

    private static IReadOnlyList<SegmentId> Ids(IReadOnlyList<int> segments) => [.. segments.Select(Id)];

    private static double Finite(double lift) => double.IsFinite(lift) ? lift : double.NaN;

    private sealed record Findings(IReadOnlyList<AccessLink> Links, IReadOnlyList<Clump> Clumps, IReadOnlyList<AccessChain> Chains, DateTimeOffset? At)
    {
        public IReadOnlyList<(int One, int Other, double Weight)> Costs { get; } = SeparationCosts.Of(Links, Chains);
    }
}
