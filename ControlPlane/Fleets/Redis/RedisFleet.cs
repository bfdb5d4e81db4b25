using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Members;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>
/// A Valkey or Redis Cluster behind the port. Requests only change the ledger; <see cref="RedisFleetDriver"/> polls the servers and
/// acts on it. Safe for concurrent use.
/// </summary>
internal sealed class RedisFleet(
    RedisOptions options, RedisAccess access, RedisJournal journal, MonitorWindow monitor, Func<SettingsValues> settings, PodLimits pods,
    DrainGuard drainGuard, TimeProvider time)
    : IFleet, IMemberControl, IDiagnosis, IMoveSafety, IRequestMonitor, IDisposable
{
    private const int MostOverrides = 32;

    private readonly SemaphoreSlim gate = new(1, 1);
    private readonly NodeCapacity capacity = new(options.NodeCpuMillicores, 0, 0, options.NetworkBytesPerSecond);
    private volatile Known? known;
    private volatile FleetState state = FleetState.Unknown;

    // The ledger in the journal. It is behind the known one while the journal cannot be written.
    private Ledger? stored;

    /// <inheritdoc/>
    public event Action? Changed;

    /// <summary>Raised when a request has left work for the driver.</summary>
    public event Action? Requested;

    /// <inheritdoc/>
    public FleetState State => state;

    /// <inheritdoc/>
    public FleetCapabilities Capabilities { get; } = new(ServesClients: true, SamplesRequests: false)
    {
        CountsCommands = false,
        RetainsCopies = false,
        HasPrimaries = true,
    };

    public MovePolicy Policy { get; } = options.PolicyFor(access.User);

    /// <summary>The current ledger; null until a cluster is adopted. Each of its jobs was in the journal before it started.</summary>
    public Ledger? Ledger => known?.Ledger ?? stored;

    /// <summary>Reads the journal. Call once, before anything else.</summary>
    public async Task LoadAsync(CancellationToken cancellation) => stored = await journal.LoadAsync(cancellation);

    /// <summary>Takes a poll: follows the topology, and commits what changed.</summary>
    /// <param name="adopt">Makes the first ledger.</param>
    public Task<ClusterView> ObserveAsync(Topology topology, DateTimeOffset at, Func<Ledger> adopt) => LockedAsync(async () =>
    {
        var ledger = Ledger ?? adopt();
        var (view, record) = ClusterView.Of(
            Stated(topology).Without([.. ledger.Record.InTransit, .. ledger.Record.Removed]), ledger.Record, ledger.Layout, at);
        var next = ledger with { Record = record, Layout = view.Layout };
        next = record.Epoch != ledger.Record.Epoch && options.AllowMoves ? UndoneMoves.Check(next, view) : next;
        await CommitAsync(new Known(view, next, known?.Readings ?? LoadReadings.None), Durability.WhenPossible);
        return view;
    });

    /// <summary>Commits a <see cref="SlotIsolation"/>, and returns the last poll's view with that layout.</summary>
    public Task<ClusterView> IsolateAsync(IReadOnlyList<PrimarySlots> primaries, SegmentUse use) => LockedAsync(async () =>
    {
        var (view, ledger, readings) = known!;
        use = use with { Named = use.Named.Union(ledger.Open.Select(move => move.Segment)) };
        var layout = primaries.Aggregate(ledger.Layout, (current, primary) => SlotIsolation.Apply(current, primary, use));
        if (layout != ledger.Layout)
        {
            ledger = ledger with { Layout = layout, Record = ledger.Record with { Epoch = ledger.Record.Epoch + 1 } };
            view = view with { Layout = layout, Map = view.Map with { Epoch = ledger.Record.Epoch } };
            await CommitAsync(new Known(view, ledger, readings), Durability.WhenPossible);
        }

        return view;
    });

    /// <summary>
    /// Applies a rule to the ledger. A result that starts a job is in the journal before this returns. Any other may be only in memory,
    /// so that running jobs are still followed and cancelled. Requires an earlier poll.
    /// </summary>
    public Task<T> UpdateAsync<T>(Func<Ledger, ClusterView, (Ledger Ledger, T Result)> rule) => UpdateAsync(rule, Durability.WhenPossible);

    /// <summary>Commits a change of the record, and asks for a poll. Requires an earlier one.</summary>
    public async Task ChangeRecordAsync(Func<ClusterRecord, ClusterRecord> change)
    {
        await UpdateAsync((ledger, _) => (ledger with { Record = change(ledger.Record) }, true), Durability.Required);
        Requested?.Invoke();
    }

    public Task ShowAsync(LoadReadings readings) => LockedAsync(async () =>
    {
        var (ledger, ceilings) = (known!.Ledger, FleetStates.Ceilings(known.View, known.Ledger.Record, readings, capacity.CpuMillicores));
        ledger = ceilings == ledger.Record.Ceilings ? ledger : ledger with { Record = ledger.Record with { Ceilings = ceilings } };
        await CommitAsync(new Known(known.View, ledger, readings), Durability.WhenPossible);
        return true;
    });

    /// <summary>Shows why there is no state yet.</summary>
    public void ShowUnreachable(string reason)
    {
        state = FleetState.Unknown with { Alerts = [FleetAlerts.Unreachable(reason)] };
        Changed?.Invoke();
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation) =>
        RequestAsync<IReadOnlyList<FleetAnswer>>(refusal => [.. moves.Select(_ => refusal)], (ledger, view) =>
        {
            var answers = new FleetAnswer[moves.Count];
            for (var i = 0; i < moves.Count; i++)
            {
                (ledger, answers[i]) = MoveRequests.Start(ledger, view, Policy, moves[i], Now);
            }

            return (ledger, answers);
        });

    /// <inheritdoc/>
    public Task<FleetAnswer> ChangeMoveAsync(
        ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        RequestAsync(r => r, (ledger, view) => MoveRequests.Change(ledger, view, Policy, migration, change, new(by, reason), Now));

    /// <inheritdoc/>
    public Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) =>
        request.Halted
            ? SetAsync(record => record with { Halt = new Halt(request.By, request.Reason, time.GetUtcNow()) }, Durability.UnlessDiskFull)
            : SetAsync(record => record with { Halt = null });

    /// <inheritdoc/>
    public Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) =>
        SetAsync(record => record with { Limits = limits });

    /// <inheritdoc/>
    public async Task<FleetAnswer> ChangeMemberAsync(
        NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation)
    {
        if (change == MemberChange.Retire && known is { } now
            && MoveRequests.ChangeMember(now.Ledger, now.View, node, change).Answer.Accepted)
        {
            var progress = await PrepareDrainAsync(now.View.Shards.First(shard => shard.Primary.NodeId == node).Servers, cancellation);
            if (progress != Progress.Done)
            {
                var refusal = progress.State == ProgressState.Refused ? FleetRefusal.Replicas : FleetRefusal.Unavailable;
                return FleetAnswer.Refuse(refusal, progress.Reason);
            }
        }

        return await RequestAsync(r => r, (ledger, view) => MoveRequests.ChangeMember(ledger, view, node, change));
    }

    /// <summary>Done once the servers will stay in their shard when it loses its last slot. Requires an earlier poll.</summary>
    public async Task<Progress> PrepareDrainAsync(IEnumerable<Server> servers, CancellationToken cancellation)
    {
        var (progress, changed) = await drainGuard.DisableAsync(servers, cancellation);
        await UpdateAsync((ledger, _) => (ledger with { Record = ReplicaMigration.WithDisabled(ledger.Record, changed) }, true));
        return progress;
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<NodeDiagnosis>> DiagnoseAsync(CancellationToken cancellation)
    {
        // New connections, because open ones survive a changed password or certificate.
        using var client = new ClusterClient(access, time);
        return await client.SurveyAsync(Ledger?.Record.Nodes ?? [], PollDepth.Jobs | PollDepth.Rights, cancellation) is { } topology
            ? ClusterDoctor.Diagnose(Stated(topology), Policy, OurJobs)
            : [new NodeDiagnosis(access.Seeds[0].ToString(), "unknown", "", [new Finding(FindingLevel.Watching, client.Problem)])];
    }

    /// <inheritdoc/>
    public IReadOnlyList<MigrationCheck> Checks() =>
        known is { } now ? ClusterDoctor.Checks(new ClusterCase(now.View, OurJobs), Policy) : [];

    /// <inheritdoc/>
    public FewerCopies? FewerCopiesOf(string planHash, IEnumerable<(ShardId From, ShardId To)> moves) => known is { } now
        && moves.Distinct().Select(move => (now.View.Find(move.From), now.View.Find(move.To)) is ({ } source, { } target)
            ? PairRules.LostCopies(source, target) : null).FirstOrDefault(loss => loss is not null) is { } reason
        ? new FewerCopies(reason, now.Ledger.Record.FewerCopiesAccepted.Contains(planHash)) : null;

    /// <inheritdoc/>
    public string? WhyRefused(ShardId from, ShardId to, bool acceptsFewerCopies) =>
        known is { View: var view }
        && (view.Find(from), view.Find(to)) is ({ Primary.Now: not null } source, { Primary.Now: not null } target)
            ? MoveChecks.WhyRefused(new PairCase(view.Topology, Policy, source, target) { AcceptsFewerCopies = acceptsFewerCopies })
            : null;

    /// <inheritdoc/>
    public Task<FleetAnswer> AcceptFewerCopiesAsync(string planHash, CancellationToken cancellation) =>
        SetAsync(record => record with { FewerCopiesAccepted = [.. record.FewerCopiesAccepted.Union([planHash]).TakeLast(MostOverrides)] });

    /// <inheritdoc/>
    public IReadOnlyList<MonitorCost> Estimate(MonitorLimits limits) =>
        known is { } now ? MonitorWindow.Estimate(now.View, now.Readings, state, limits) : [];

    /// <inheritdoc/>
    public async Task<IReadOnlyList<MonitorResult>?> CaptureAsync(MonitorLimits limits, CancellationToken cancellation) =>
        known is { } now ? await monitor.CaptureAsync(now.View, limits, cancellation) : [];

    public void Dispose() => gate.Dispose();

    private HashSet<SlotSet> OurJobs => [.. Ledger?.Jobs.Select(job => job[0].Job!.Slots) ?? []];

    private long Now => time.GetUtcNow().ToUnixTimeMilliseconds();

    private Topology Stated(Topology topology) => topology.With(settings().Servers, pods.Rules);

    private Task<FleetAnswer> SetAsync(Func<ClusterRecord, ClusterRecord> change, Durability durability = Durability.Required) =>
        RequestAsync(r => r, (ledger, _) => (ledger with { Record = change(ledger.Record) }, FleetAnswer.Accept()), durability);

    private Task<T> UpdateAsync<T>(Func<Ledger, ClusterView, (Ledger, T)> rule, Durability durability) => LockedAsync(async () =>
    {
        var (ledger, result) = rule(known!.Ledger, known.View);
        await CommitAsync(known with { Ledger = ledger.Trimmed() }, durability);
        return result;
    });

    private async Task<T> RequestAsync<T>(
        Func<FleetAnswer, T> refuse, Func<Ledger, ClusterView, (Ledger, T)> rule, Durability durability = Durability.Required)
    {
        if (known is null)
        {
            return refuse(FleetAnswer.Refuse(FleetRefusal.Unavailable, "The cluster has not responded yet. Try again later."));
        }

        try
        {
            var result = await UpdateAsync(rule, durability);
            Requested?.Invoke();
            return result;
        }
        catch (Exception e) when (e is DbException or DbUpdateException)
        {
            return refuse(FleetAnswer.Refuse(FleetRefusal.Unavailable, RedisJournal.Explain(e)));
        }
    }

    private async Task<T> LockedAsync<T>(Func<Task<T>> work)
    {
        await gate.WaitAsync();
        try
        {
            return await work();
        }
        finally
        {
            gate.Release();
        }
    }

    private async Task CommitAsync(Known next, Durability durability)
    {
        var unsaved = await SaveAsync(next.Ledger, durability);
        known = next;
        var shown = FleetStates.Of(next.View, next.Ledger, next.Readings, capacity, settings().ComfortZone, Policy);
        state = unsaved is null ? shown : shown with { Alerts = [.. shown.Alerts, FleetAlerts.Unsaved(unsaved)] };
        Changed?.Invoke();
    }

    /// <summary>Returns why the ledger is only in memory; null if it is stored. Each later commit tries again.</summary>
    private async Task<string?> SaveAsync(Ledger ledger, Durability durability)
    {
        try
        {
            await journal.SaveAsync(stored, ledger);
            stored = ledger;
            return null;
        }
        catch (Exception e) when (e is DbException or DbUpdateException && MayStayInMemory(ledger, durability, e))
        {
            return RedisJournal.Explain(e);
        }
    }

    private bool MayStayInMemory(Ledger next, Durability durability, Exception failure)
    {
        // The first ledger has the cluster's id, to which the data folder is then bound.
        if (Ledger is not { } before || durability == Durability.Required)
        {
            return false;
        }

        bool Starts(SlotMove move) =>
            move.IsRunning && (before.Moves.GetValueOrDefault(move.Id) is not { IsRunning: true } old || old.Attempt != move.Attempt);
        return !next.Open.Any(Starts) && (durability == Durability.WhenPossible || StorageFault.Is(failure));
    }

    private enum Durability
    {
        Required,

        /// <summary>For a pause. After any other failure, a standby might take over without it.</summary>
        UnlessDiskFull,

        /// <summary>For what the cluster shows again after a restart.</summary>
        WhenPossible,
    }

    private sealed record Known(ClusterView View, Ledger Ledger, LoadReadings Readings);
}
