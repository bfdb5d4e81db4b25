using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Load.Intake;

/// <summary>Takes the nodes' reports into history and live load, each (node, boot, sequence) once. Safe for concurrent use.</summary>
internal sealed class LoadIntake(
    IFleet fleet, HistoryStore history, IDbContextFactory<ControlPlaneDb> databases, IntakeOptions options, ModelClock clock, TimeProvider realTime) : ILoadSink
{
    private readonly Lock gate = new();
    private readonly Dictionary<(string Node, string Boot), Boot> boots = [];

    // Per node: what its clock lacks, milliseconds.
    private readonly Dictionary<NodeId, long> offsets = [];
    private volatile LiveLoad? live;
    private volatile OwnedSegments owned = OwnedSegments.Of(ShardMap.Empty);

    /// <summary>Raised with each report that was taken for the first time. Handlers must not block.</summary>
    public event Action<LoadReport>? Taken;

    /// <summary>The present load; null until the cluster is known.</summary>
    public LiveLoad? Live => live;

    /// <inheritdoc/>
    public bool IsStarted => live is not null;

    /// <summary>Reads what was taken in earlier runs, and makes room for a cluster of so many segments. Called once, before the first report.</summary>
    public Task StartAsync(int segmentCount, CancellationToken cancellation) => StartAsync(segmentCount, 1, cancellation);

    /// <inheritdoc cref="StartAsync(int, CancellationToken)"/>
    /// <param name="reportSeconds">Real seconds between two reports of a node, at least 1.</param>
    public async Task StartAsync(int segmentCount, int reportSeconds, CancellationToken cancellation)
    {
        await history.StartAsync(segmentCount, reportSeconds, cancellation);
        await using var db = await databases.CreateDbContextAsync(cancellation);
        var rows = await db.Intakes.AsNoTracking().OrderByDescending(i => i.At).Take(options.MaxBoots).ToListAsync(cancellation);
        lock (gate)
        {
            foreach (var row in rows)
            {
                boots[(row.Node, row.Boot)] = new Boot(SequenceWindow.Restore(row.Last, row.Window)) { At = row.At };
            }
        }

        var load = new LiveLoad(segmentCount, options, realTime);
        await RestoreLevelsAsync(load.Levels, cancellation);
        live = load;
    }

    /// <summary>Takes a report.</summary>
    public async Task<IntakeAnswer> AcceptAsync(LoadReport report, CancellationToken cancellation)
    {
        var state = fleet.State;
        if (live is not { } load || state.ClusterId.Length == 0)
        {
            return new IntakeAnswer(IntakeVerdict.NotReady, "The control plane has not discovered the cluster yet. Try again.");
        }

        if (report.ClusterId != state.ClusterId)
        {
            return new IntakeAnswer(IntakeVerdict.Foreign, $"The report is from cluster {report.ClusterId}, but this control plane manages {state.ClusterId}.");
        }

        if (state.Find(report.Node) is null)
        {
            return new IntakeAnswer(IntakeVerdict.Foreign, $"Node {report.Node} is not a member of cluster {state.ClusterId}.");
        }

        var now = realTime.GetUtcNow();
        report = AtOurTime(report, now.ToUnixTimeMilliseconds());
        if (ReportCheck.Problem(report, state.Map.SegmentCount, now.ToUnixTimeMilliseconds()) is { } problem)
        {
            return new IntakeAnswer(IntakeVerdict.Invalid, problem);
        }

        report = options.NoKeyNames ? report with { Samples = [] } : report;
        if (report.Status.Account is { } account)
        {
            account = options.NoKeyNames ? account with { Slow = [.. account.Slow.Select(work => work with { Key = null })] } : account;
            report = report with { Status = report.Status with { Account = account, Use = account.Memory.Counted(report.Status.Use) } };
        }

        var key = (report.Node.ToString(), report.Boot.ToString("x16", System.Globalization.CultureInfo.InvariantCulture));
        if (!TryTake(key, report.Sequence, now))
        {
            return new IntakeAnswer(IntakeVerdict.Taken, Repeated: true);
        }

        await RecordAsync(report, state, load, key, cancellation);
        Taken?.Invoke(report);
        return new IntakeAnswer(IntakeVerdict.Taken);
    }

    /// <summary>Writes what has come since the last call.</summary>
    public async Task FlushAsync(CancellationToken cancellation)
    {
        try
        {
            await history.FlushAsync(TakeChanged, cancellation);
        }
        catch
        {
            // Frames that are stored without their sequence windows would count repeated reports twice after a restart.
            lock (gate)
            {
                foreach (var boot in boots.Values)
                {
                    boot.Changed = true;
                }
            }

            throw;
        }
    }

    /// <summary>The nodes' latest CPU use as the scores count it, which differs in the demo.</summary>
    public FleetState AsCounted(FleetState state)
    {
        FleetNode Counted(FleetNode node) =>
            node with { Use = node.Use with { CpuMillicores = live?.UseOf(node.Id)?.CpuMillicores ?? double.NaN } };
        return options.CountsRequestsOnly ? state with { Nodes = [.. state.Nodes.Select(Counted)] } : state;
    }

    /// <summary>A quiet segment's level is not reported again: it is what it was when the program was stopped.</summary>
    private async Task RestoreLevelsAsync(SegmentLevels levels, CancellationToken cancellation)
    {
        var now = clock.GetUtcNow();
        var keys = await history.ReadAsync(LoadMetric.Keys, now.AddDays(-1), now, TimeSpan.FromHours(1), cancellation);
        var bytes = await history.ReadAsync(LoadMetric.DataBytes, now.AddDays(-1), now, TimeSpan.FromHours(1), cancellation);
        for (var column = 0; column < keys.Values.Count; column++)
        {
            for (var i = 0; i < history.SegmentCount; i++)
            {
                if (!float.IsNaN(keys.Values[column][i]) && !float.IsNaN(bytes.Values[column][i]))
                {
                    levels.Set(new SegmentId((ushort)i), (long)keys.Values[column][i], (long)bytes.Values[column][i]);
                }
            }
        }
    }

    private async Task RecordAsync(LoadReport report, FleetState state, LiveLoad load, (string, string) key, CancellationToken cancellation)
    {
        var from = clock.ToModel(DateTimeOffset.FromUnixTimeMilliseconds(report.BucketUnixMs));
        var held = owned;
        if (!ReferenceEquals(held.Map, state.Map))
        {
            owned = held = OwnedSegments.Of(state.Map);
        }

        var slice = ReportSlice.Of(report, held, from, clock.ToModel(DateTimeOffset.FromUnixTimeMilliseconds(report.BucketUnixMs + report.BucketMs)), load.Levels);
        var capacity = options.HasNominalCapacities ? 0 : state.Find(report.Node)!.Member.Capacity.CpuMillicores;
        var isSaturated = load.DetectSaturation(report, capacity);
        if (isSaturated)
        {
            UnservedCpu.AddTo(slice);
        }

        try
        {
            await history.RecordAsync(slice, cancellation);
        }
        catch
        {
            lock (gate)
            {
                boots[key].Window.GiveBack(report.Sequence);
            }

            throw;
        }

        load.Add(options.CountsRequestsOnly ? WithoutOverhead(report) : report, slice, isSaturated);
    }

    /// <summary>A report as the demo counts it.</summary>
    internal static LoadReport WithoutOverhead(LoadReport report)
    {
        var millicores = report.Segments.Sum(s => s.CpuMicros + s.FollowerCpuMicros) / (double)report.BucketMs;
        var account = report.Status.Account is { } own ? own with { KeylessMicros = new Dictionary<string, long>() } : null;
        return report with { Status = report.Status with { Use = report.Status.Use with { CpuMillicores = millicores }, Account = account } };
    }

    private LoadReport AtOurTime(LoadReport report, long now)
    {
        lock (gate)
        {
            var offset = offsets[report.Node] = ClockOffset.Of(offsets.GetValueOrDefault(report.Node), report.SentUnixMs, now);
            return offset == 0 ? report : report with { BucketUnixMs = report.BucketUnixMs + offset, SentUnixMs = report.SentUnixMs + offset };
        }
    }

    private bool TryTake((string Node, string Boot) key, long sequence, DateTimeOffset now)
    {
        lock (gate)
        {
            if (!boots.TryGetValue(key, out var boot))
            {
                if (boots.Count >= options.MaxBoots)
                {
                    boots.Remove(boots.MinBy(b => (b.Value.At, b.Key.Node, b.Key.Boot)).Key);
                }

                boot = boots[key] = new Boot(new SequenceWindow());
            }

            boot.At = now;
            var taken = boot.Window.TryTake(sequence);
            boot.Changed |= taken;
            return taken;
        }
    }

    private List<IntakeRow> TakeChanged()
    {
        lock (gate)
        {
            var rows = new List<IntakeRow>();
            foreach (var (key, boot) in boots.Where(b => b.Value.Changed))
            {
                boot.Changed = false;
                rows.Add(new IntakeRow { Node = key.Node, Boot = key.Boot, Last = boot.Window.Last, Window = boot.Window.Bits(), At = boot.At });
            }

            return rows;
        }
    }

    private sealed class Boot(SequenceWindow window)
    {
        public SequenceWindow Window { get; } = window;

        public DateTimeOffset At { get; set; }

        public bool Changed { get; set; }
    }
}
