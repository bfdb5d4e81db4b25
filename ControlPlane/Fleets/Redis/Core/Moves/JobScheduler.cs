using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Safety;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;

/// <summary>The size of a move's slots, measured on the source.</summary>
/// <param name="Bytes">Null if the keys were only counted.</param>
/// <param name="Error">Why the measurement failed; null if it did not.</param>
internal sealed record MoveSize(long Keys, long? Bytes, Obstacle? Error = null)
{
    /// <summary>Why <see cref="Bytes"/> is no upper bound; null if it is one.</summary>
    public string? Unknown { get; init; }

    /// <summary>The source's counters before the measurement.</summary>
    public KeyActivity? Before { get; init; }
}

/// <summary>Moves whose keys are to be counted, and weighed if the target could be short of memory.</summary>
internal sealed record Measurement(Server Source, ImmutableArray<SlotMove> Moves, bool Weigh);

/// <summary>The new ledger and the work that it calls for. The jobs may be sent only after the ledger is committed.</summary>
internal sealed record Schedule(Ledger Ledger, ImmutableArray<Measurement> Measure, ImmutableArray<SlotJob> Start);

/// <summary>Decides which queued moves become jobs: one job per node, within the limits, and only after every check.</summary>
/// <param name="sizes">By move id, measured since the previous poll.</param>
/// <param name="estimate">The bytes of a segment as last reported.</param>
internal sealed class JobScheduler(
    Ledger ledger, ClusterView view, MovePolicy policy, IReadOnlyDictionary<ulong, MoveSize> sizes, Func<SegmentId, long> estimate)
{
    private readonly long now = view.At.ToUnixTimeMilliseconds();
    private readonly List<Measurement> measure = [];
    private readonly List<SlotJob> start = [];
    private readonly HashSet<ShardId> busy = [];
    private Ledger next = ledger;

    /// <summary>The gate: why the operator's decisions keep a move from starting now; null if they do not.</summary>
    public required Func<SlotMove, string?> WhyHeld { get; init; }

    /// <summary>A primary's clients before and since a moment. The last argument says whether it is a source of the plan.</summary>
    public Func<Server, DateTimeOffset, bool, ClientTrend?> TrendOf { get; init; } = static (_, _, _) => null;

    /// <summary>A server's mean round trip in the last minute, in ms.</summary>
    public Func<Server, double?> RoundTripOf { get; init; } = static _ => null;

    /// <summary>The bytes of a primary that samples account for. The rest of its estimates are averages, and can hide a big key.</summary>
    public Func<Server, long> SampledBytesOf { get; init; } = static _ => 0;

    public Schedule Run()
    {
        var running = next.Jobs.ToList();
        busy.UnionWith(running.SelectMany(moves => new[] { moves[0].From, moves[0].To }));
        var ours = running.Select(moves => moves[0].Job!.Slots).ToHashSet();
        var cluster = new Lazy<Obstacle?>(() => MoveChecks.First(new ClusterCase(view, ours)));
        foreach (var pair in next.Open.Where(m => m.IsQueued).ToList().Where(IsDue).GroupBy(m => (m.From, m.To, m.PlanHash)).ToList())
        {
            var (source, target, moves) = (view.Find(pair.Key.From)!, view.Find(pair.Key.To)!, pair.ToImmutableArray());
            var both = new PairCase(view.Topology, policy, source, target)
            {
                AcceptsFewerCopies = next.Record.FewerCopiesAccepted.Contains(pair.Key.PlanHash),
                Clients = ClientsOf(pair.Key.PlanHash),
            };
            if (WhyLater(source, target) is { } later)
            {
                next = next.With(moves.Select(m => m with { Progress = new MoveProgress(later) }));
            }
            else if ((cluster.Value ?? Silent(source, target) ?? MoveChecks.First(both)) is { } obstacle)
            {
                Block(moves, obstacle);
            }
            else
            {
                Prepare(source, target, moves);
            }
        }

        return new Schedule(next, [.. measure], [.. start]);
    }

    private static Obstacle? Silent(RedisShard source, RedisShard target) => new[] { source.Primary, target.Primary }
        .Where(s => s.Now is null).Select(s => new Obstacle(ClusterRules.Silent(s).Reason)).FirstOrDefault();

    // Empty before the plan's first job.
    private List<ClientTrend> ClientsOf(string plan)
    {
        var moves = next.Moves.Values.Where(move => move.PlanHash == plan).ToList();
        return moves.Min(move => move.Job?.SentUnixMs) is not { } first ? [] :
        [
            .. moves.SelectMany(move => new[] { move.From, move.To }).Distinct().Select(view.Find).OfType<RedisShard>()
                .Select(
                    shard => TrendOf(shard.Primary, DateTimeOffset.FromUnixTimeMilliseconds(first), moves.Exists(m => m.From == shard.Id)))
                .OfType<ClientTrend>(),
        ];
    }

    /// <summary>Ends a move that has lost its purpose, and notes why one rests. True if it could start.</summary>
    private bool IsDue(SlotMove move)
    {
        var updated =
            view.Owns(move.To, move.Slots)
                ? move.Enter(MigrationPhase.Done, now, "The target already owns the slots, so nothing was copied or verified.")
            : !view.Owns(move.From, move.Slots) ? move.Abort(now, $"Another tool moved slots {move.Slots.Brief()}.")
            : view.Find(move.To) is null ? move.Abort(now, $"Shard {move.To} is no longer in the cluster.")
            : WhyHeld(move) is { } why ? move with { Progress = new MoveProgress(Show.Sentence(why).TrimEnd('.') + ".", IsHeld: true) }
            : move.Paused ? move with { Progress = default }
            : move.NotBeforeUnixMs > now ? move with { Progress = new MoveProgress($"Attempt {move.Attempt} follows after a pause.") }
            : null;
        next = next.With(updated ?? (move.Progress.IsHeld ? move with { Progress = default } : move));
        return updated is null;
    }

    // The servers have no rate limit, so the mean rate is kept by spacing the jobs.
    private string? WhyLater(RedisShard source, RedisShard target)
    {
        var limits = next.Record.Limits;
        bool IsPaying(SlotMove m, long rate) => m.Job is { } job && job.SentUnixMs + (1000.0 * job.Bytes / Math.Max(1, rate)) > now;
        bool Shares(SlotMove m) => m.From == source.Id || m.From == target.Id || m.To == source.Id || m.To == target.Id;
        bool IsRecovering(SlotMove m) => m.From == source.Id && m.Job is { Expected: { } stall } job
            && job.SentUnixMs + (Math.Max(stall.TotalMs, job.Report?.HeldMs ?? 0) / MoveStall.MostShareOfTime) > now;

        if (busy.Contains(source.Id) || busy.Contains(target.Id))
        {
            return "The source or the target is busy with another job.";
        }

        if (busy.Count / 2 >= limits.MaxConcurrentMoves)
        {
            return $"{limits.MaxConcurrentMoves} jobs are running, which is the limit.";
        }

        if (next.Moves.Values.Any(m => IsPaying(m, limits.ClusterBytesPerSecond) || (Shares(m) && IsPaying(m, limits.NodeBytesPerSecond))))
        {
            return "The copy rate limit delays the next job.";
        }

        return next.Moves.Values.Any(IsRecovering) ? "The next job is delayed to limit the source's stall time." : null;
    }

    private void Block(IEnumerable<SlotMove> moves, Obstacle obstacle) => next = next.With(moves.Select(move =>
    {
        var since = move.Progress.BlockedSinceUnixMs > 0 ? move.Progress.BlockedSinceUnixMs : now;
        return obstacle.IsFinal ? move.Abort(now, obstacle.Reason)
            : now - since > policy.DeadlineMs ? move.Abort(now, $"Not started within {policy.DeadlineMs / 1000} s: {obstacle.Reason}")
            : move with { Progress = new MoveProgress(obstacle.Reason, since) };
    }));

    private void Prepare(RedisShard source, RedisShard target, ImmutableArray<SlotMove> queued)
    {
        var mostBytes = JobPace.SecondsOfLimit * Math.Min(next.Record.Limits.NodeBytesPerSecond, 1L << 40);
        var estimated = view.Map.Owners.Select((owner, i) => owner == source.Id ? estimate(new SegmentId((ushort)i)) : 0).Sum();
        var sampled = Math.Min(estimated, SampledBytesOf(source.Primary));
        bool IsRoomy(long bytes) => MemoryRoom.FitsUnweighed(source, target, bytes, sampled);

        // A job that has outlasted its hold may have a big key that the estimates miss.
        var needsRoom = !IsRoomy(estimate(queued[0].Segment));
        var weigh = needsRoom || (queued[0].Job?.Report?.OutlastedHold == true && !source.Primary.Now!.Info.HasOtherDatabases);
        var measured = queued.Where(m =>
            sizes.TryGetValue(m.Id, out var size) && (size.Error is not null || !weigh || size.Bytes is not null))
            .ToList();
        if (weigh && source.Primary.Now!.Info.HasOtherDatabases)
        {
            Block(queued, new Obstacle(
                $"{source.Primary.Name} has keys outside database 0, whose size per slot is unknown, and {target.Primary.Name} has no room "
                + "for all of its data. Raise the target's maxmemory.", IsFinal: true));
        }
        else if (measured.Count == 0)
        {
            var bytes = 0L;
            var batch = queued.Take(next.Record.Limits.BatchSegments).TakeWhile((m, i) =>
                (bytes += estimate(m.Segment)) <= mostBytes || i == 0);
            measure.Add(new Measurement(source.Primary, [.. batch], weigh));
            busy.UnionWith([source.Id, target.Id]);
        }
        else if (measured.Select(m => sizes[m.Id].Error).FirstOrDefault(e => e is not null) is { } error)
        {
            Block(measured, error);
        }
        else
        {
            var bytes = 0L;
            Begin(source, target, [.. measured.TakeWhile(m => needsRoom || IsRoomy(bytes += estimate(m.Segment)))], !needsRoom, mostBytes);
        }
    }

    // Of a retried move, only the last job is counted. Zero means no consent, so a spent allowance leaves one byte.
    private long EvictionLeft(string plan, RedisShard target) => MemoryRoom.AllowanceOf(target.Primary.Now!.Info, policy) is > 0 and var all
        ? Math.Max(1, all - next.Moves.Values.Where(m => m.PlanHash == plan && m.To == target.Id).Select(m => m.Job).OfType<SlotJob>()
            .DistinctBy(job => (job.Slots, job.SentUnixMs)).Sum(job => job.EvictsBytes))
        : 0;

    private long BytesOf(SlotMove move) => sizes[move.Id] is { Bytes: { } weighed, Unknown: null }
        ? weighed : Math.Max(sizes[move.Id].Bytes ?? 0, estimate(move.Segment));

    private void Begin(RedisShard source, RedisShard target, List<SlotMove> measured, bool isRoomy, long mostBytes)
    {
        var (taken, bytes, slotsLeft) = (new List<SlotMove>(), 0L, view.SlotCountOf(source.Id));
        var mayEvict = isRoomy ? 0 : EvictionLeft(measured[0].PlanHash, target);
        var rates = StallRates.Of(source.Primary, view, next.Record);
        foreach (var move in measured.Select(m => m with { Keys = sizes[m.Id].Keys, Bytes = BytesOf(m) }))
        {
            var empties = slotsLeft <= move.Slots.Count && !next.Record.Draining.Contains(source.Id);
            var slots = new SlotsCase(source, target, isRoomy ? 0 : bytes + move.Bytes, empties, mayEvict)
            {
                Stall = rates.For(move.Keys, move.Bytes),
                AcceptedStallMs = move.AcceptedStallMs,
            };
            var together = rates.For(taken.Sum(m => m.Keys) + move.Keys, bytes + move.Bytes);
            var hasPlace = taken.Count == 0 || (bytes + move.Bytes <= mostBytes && together.SizeMs <= together.JobBudgetMs);
            var refusal = MoveChecks.First(slots)
                ?? (isRoomy || sizes[move.Id].Unknown is not { } unknown ? null
                    : new Obstacle(MemoryRoom.Unweighable(source, target, unknown), IsFinal: true));
            if (refusal is not null && taken.Count == 0)
            {
                Block([move], refusal);
            }
            else if (refusal is null && hasPlace)
            {
                taken.Add(move);
                (bytes, slotsLeft) = (bytes + move.Bytes, slotsLeft - move.Slots.Count);
            }
        }

        if (taken.Count > 0)
        {
            var expected = rates.For(taken.Sum(m => m.Keys), bytes);
            var roundTripMs = RoundTripOf(source.Primary) ?? 0;
            var job = new SlotJob(
                source.Primary.Now!.Setup.Dialect, SlotSet.Of(taken.SelectMany(m => m.Slots.Ranges)), source.Primary.Id, target.Primary.Id,
                [.. target.Replicas.Select(r => r.Id)], now, taken.Sum(m => m.Keys), bytes)
            {
                SpansDatabases = source.Primary.Now.Info.HasOtherDatabases,
                SourceBefore = sizes[taken[0].Id].Before ?? KeyActivity.Of(source.Primary.Now.Info),
                TargetBefore = KeyActivity.Of(target.Primary.Now!.Info),
                Expected = expected,
                Hold = rates.HoldCause is { } cause ? WriteHold.For(cause, expected, roundTripMs) : null,
                BytesPerSecond = CopyRate.Of(next.Record, source.Primary.Id),
                UsualRoundTripMs = roundTripMs,
                MayEvict = mayEvict,
                EvictsBytes = mayEvict > 0 ? MemoryRoom.Eviction(target.Primary.Now.Info, bytes) : 0,
            };
            var reason = $"Copying {job.Slots.Count} slots from {source.Primary.Name} to {target.Primary.Name}."
                + (job.SpansDatabases ? " The progress of keys outside database 0 is unknown." : "")
                + (job.Hold is { } hold ? $" The source's writes are held, because it {hold.Cause}." : "");
            next = next.With(taken.Select(m => m.Enter(MigrationPhase.Shadowing, now, reason) with { Job = job, NotBeforeUnixMs = 0 }));
            start.Add(job);
            busy.UnionWith([source.Id, target.Id]);
        }
    }
}
