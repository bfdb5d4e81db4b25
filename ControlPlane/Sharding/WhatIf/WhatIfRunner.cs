using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Maps;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Core.Forecasting.Events;
using ShardConsole.ControlPlane.Core.Forecasting.Streaming;
using ShardConsole.ControlPlane.Core.Planning.Simulation;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval.Core;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.WhatIf;

/// <summary>Why a replay cannot be made; said to whoever asked.</summary>
internal sealed class WhatIfException(string message) : Exception(message);

/// <summary>Replays the cluster's history on paper under a change. Nothing of the cluster is touched.</summary>
internal sealed class WhatIfRunner(
    IFleet fleet, IHistoryReader history, IPlanDesk plans, SettingsStore settings, WhatIfOptions options, ModelClock clock,
    IMapHistory? maps = null, ScoreKeeper? scores = null, EventLearner? calendar = null)
{
    /// <summary>Columns of time that a result has at most, about.</summary>
    private const int Columns = 336;

    /// <summary>Runs it.</summary>
    /// <param name="progress">Called with 0..1 from time to time.</param>
    /// <exception cref="WhatIfException">It cannot be made.</exception>
    public async Task<(DateTimeOffset From, DateTimeOffset To, IReadOnlyList<WhatIfColumn> Columns)> RunAsync(WhatIfChange change, Action<double> progress, CancellationToken cancellation, bool withReactive = true)
    {
        var state = fleet.State;
        if (state.Map.SegmentCount == 0 || history.Oldest is not { } oldest)
        {
            throw new WhatIfException("There is no load history yet. Try again after an hour of traffic, or import a query log.");
        }

        var to = Floor(clock.GetUtcNow());
        var from = Later(to.AddDays(-change.Days), Floor(oldest) + ForecastInput.Bucket);
        if (to - from < TimeSpan.FromHours(1))
        {
            throw new WhatIfException("There is less than an hour of load history. Try again later, or import a query log.");
        }

        var loads = await LoadsAsync(Later(to.AddDays(-28), Floor(oldest)), to, change.Traffic, cancellation);
        var bytes = await BytesAsync(to, state.Map.SegmentCount, cancellation);
        var lost = change.Without.Select(n => state.Nodes.First(m => m.Member.Name == n).Id).ToHashSet();
        var plan = string.IsNullOrEmpty(change.Plan) ? null : await plans.FindAsync(change.Plan, cancellation)
            ?? throw new WhatIfException($"No plan has the id {change.Plan}, or the prefix is ambiguous.");

        // A plan's moves only make sense on the map that it was made for.
        var map = ReplayMap.Of(state.Map, maps?.Timeline.At(plan?.Plan.MadeAt ?? from));
        var cluster = new PaperCluster(map, [.. state.Nodes.Select(n => n.Member)], new HashSet<NodeId>(), bytes)
        {
            BaseMillicores = scores?.Newest?.Members.ToDictionary(m => m.Member.Id, m => m.BaseMillicores) ?? [],
        }.With(lost, change.Added);
        var events = calendar is null ? [] : await calendar.EventsAsync(cancellation);
        var policies = Policies(change, plan, map, loads, events, from, cancellation);
        policies.RemoveAll(policy => !withReactive && policy.Name == "reactive");
        var paper = Limits(change, state, from, to);
        var ticks = Math.Max(5, (int)((to - from).TotalMinutes / Columns / 5) * 5);
        var replicas = state.Nodes.Select(n => n.Id)
            .Where(id => fleet.Capabilities.HasPrimaries && !map.Shards.Any(shard => shard.PreferredLeader == id)).ToHashSet();
        var found = new List<WhatIfColumn>();
        foreach (var (name, policy) in policies)
        {
            var (made, skill) = policy();
            var run = new PaperRun(cluster, loads, made, paper, from, to, ticks);
            do
            {
                cancellation.ThrowIfCancellationRequested();
                progress((found.Count + run.Progress) / policies.Count);
            }
            while (run.Step());
            found.Add(Column(name, run.Result(), cluster.Members, replicas, skill()));
        }

        return (from, to, found);
    }

    private List<(string Name, Func<(IPaperPolicy Policy, Func<double?> Skill)> Make)> Policies(
        WhatIfChange change, PlanDetail? plan, ShardMap map, PaperLoads loads, IReadOnlyList<FleetEvent> events, DateTimeOffset from,
        CancellationToken cancellation)
    {
        var values = settings.Now;
        var scoring = new ScoringOptions
        {
            ThresholdMillicores = change.ThresholdMillicores ?? values.Scoring.ThresholdMillicores, ComfortZone = change.ComfortZone ?? values.Scoring.ComfortZone,
            Quantile = change.Quantile ?? values.Scoring.Quantile, HorizonHours = change.HorizonHours ?? values.Scoring.HorizonHours,
            ForecastMaxAgeMinutes = options.ForecastMinutes + 15,
        };
        var pinned = change.Pinned.Select(s => new SegmentId((ushort)s)).ToHashSet();
        var constraints = ConstraintRules.For(values.Values.Constraints, fleet.State);
        var draining = fleet.State.Draining.ToHashSet();
        ControlReplay Planned(Func<PaperMoment, PaperForecast?>? forecasts) => new(scoring, values.Planning, 300, forecasts)
        {
            Pinned = pinned, Excluded = draining, Constraints = constraints, Steers = values.Values.Steering && fleet is IReplicaControl,
            LeadersStay = fleet.Capabilities.HasPrimaries,
        };
        static (IPaperPolicy, Func<double?>) Plain(IPaperPolicy policy) => (policy, () => null);
        List<(string, Func<(IPaperPolicy, Func<double?>)>)> all =
        [
            ("noMove", () => Plain(new NoMovesPolicy())),
            ("reactive", () => Plain(Planned(null))),
            ("plan", () =>
            {
                var forecaster = new PaperForecaster(loads, from, TimeSpan.FromMinutes(options.ForecastMinutes), options.MaxSeries, cancellation, new StreamOptions { Zone = settings.Start.Forecasting.Zone }, events);
                return (Planned(m => forecaster.Of(m.Now)), () => double.IsFinite(forecaster.Skill) ? forecaster.Skill : null);
            }),
        ];
        if (plan is not null)
        {
            var moves = plan.Plan.Moves.Where(m => !pinned.Contains(m.Segment)).Select(m => new WantedMove(m.Segment, map.OwnerOf(m.Segment), m.To)).ToArray();
            var orders = new PaperOrders(moves, [.. plan.Plan.Transfers.Select(t => new WantedTransfer(t.Shard, t.To))]);
            all.Add(("thisPlan", () => Plain(new GivenPolicy(from, orders))));
        }

        if (change.Foresight)
        {
            all.Add(("foresight", () => Plain(Planned(Foresight.Along(loads)))));
        }

        return all;
    }

    // At normal speed: a fast clock stretches every copy, which only reacting pays for.
    private PaperOptions Limits(WhatIfChange change, FleetState state, DateTimeOffset from, DateTimeOffset to) => new()
    {
        MovesAtOnce = change.MovesAtOnce ?? Math.Clamp(state.Limits.MaxConcurrentMoves, 1, 1024),
        MovesPerNode = Math.Clamp(settings.Now.Values.MovesPerNode, 1, 64),
        NodeBytesPerSecond = Math.Max(1, state.Limits.NodeBytesPerSecond),
        ClusterBytesPerSecond = Math.Max(1, change.ClusterBytesPerSecond ?? state.Limits.ClusterBytesPerSecond),
        SecondsPerMove = settings.Now.Planning.SecondsPerMove,
        CopyMillisecondsPerMegabyte = options.CopyMillisecondsPerMegabyte,
        ComfortZone = change.ComfortZone ?? settings.Now.Scoring.ComfortZone,
        Queue = new QueueModel(options.ServiceMs, options.TargetMs),
        Frozen = WindowCalendar.Frozen(settings.Now.Values.Windows, from, to.AddHours(change.HorizonHours ?? settings.Now.Scoring.HorizonHours)),
    };

    private async Task<PaperLoads> LoadsAsync(DateTimeOffset from, DateTimeOffset to, double traffic, CancellationToken cancellation)
    {
        var lead = await history.ReadAsync(LoadMetric.Cpu, from, to, ForecastInput.Bucket, cancellation);
        var follow = await history.ReadAsync(LoadMetric.FollowerCpu, from, to, ForecastInput.Bucket, cancellation);
        var start = lead.Starts.Count > 0 ? lead.Starts[0] : from;
        var equal = follow.Values.Count == lead.Values.Count && follow.Values.Any(c => c.Any(v => v > 0));
        return new PaperLoads(start, ForecastInput.Bucket, lead.Values, equal ? follow.Values : null, 0).Times(traffic);
    }

    // The newest level of each segment; those that were not measured in the last day are taken to be empty.
    private async Task<IReadOnlyList<long>> BytesAsync(DateTimeOffset to, int segments, CancellationToken cancellation)
    {
        var levels = await history.ReadAsync(LoadMetric.DataBytes, to.AddDays(-1), to + ForecastInput.Bucket, ForecastInput.Bucket, cancellation);
        var bytes = new long[segments];
        foreach (var column in levels.Values)
        {
            for (var s = 0; s < Math.Min(segments, column.Length); s++)
            {
                bytes[s] = column[s] >= 0 ? (long)column[s] : bytes[s];
            }
        }

        return bytes;
    }

    private static WhatIfColumn Column(string name, PaperResult result, IReadOnlyList<Member> members, HashSet<NodeId> replicas, double? skill)
    {
        var balances = result.Utilisation.Select(c => c.Where((use, n) => float.IsFinite(use) && !replicas.Contains(members[n].Id)).ToArray()).Where(c => c.Length > 0 && c.Average() > 0).Select(c => (double)c.Max() / c.Average()).Order().ToArray();
        var judged = Enumerable.Range(0, members.Count).Where(n => result.Utilisation.Any(c => float.IsFinite(c[n]))).OrderBy(n => members[n].Name, StringComparer.Ordinal).ToArray();
        return new WhatIfColumn(
            name, result.OverloadNodeMinutes, result.ViolationMinutes, result.WorstP99Ms, result.Peak, balances.Length == 0 ? double.NaN : balances[balances.Length / 2], result.Done, result.Reversed,
            result.Transfers, result.Waiting, result.BytesMoved, result.CopyingMinutes, result.CopiedUntil, skill, [.. result.Utilisation.Select((_, c) => result.From.AddSeconds((double)c * result.ColumnSeconds))],
            [.. judged.Select(n => members[n].Name)], [.. judged.Select(n => result.Utilisation.Select(c => c[n]).ToArray())]);
    }

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private static DateTimeOffset Floor(DateTimeOffset at) => new(at.UtcTicks - (at.UtcTicks % ForecastInput.Bucket.Ticks), TimeSpan.Zero);
}
