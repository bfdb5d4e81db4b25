using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Agents.Core;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>
/// A cluster of node agents, spoken to at their admin ports: looked at every second, kept fresh by their reports in between. Changes go to
/// the node that leads the meta group, which is found by its 421 answers; all of them are safe to repeat.
/// </summary>
internal sealed partial class AgentFleet(
    AgentClient client, IReadOnlyList<string> seeds, FleetOptions options, DataFolder folder, TimeProvider realTime, ILogger<AgentFleet> log)
    : IFleet, IReplicaControl, IMemberControl, IIntegrity
{
    private readonly Lock gate = new();
    private readonly Dictionary<NodeId, Heard> heard = [];
    private ClusterState? cluster;
    private readonly Dictionary<NodeId, NodeIntegrity> integrity = [];
    private IReadOnlyList<MigrationStatus> migrations = [];
    private MigrationGossip? gossip;
    private IReadOnlyList<ReplicaChangeStatus> changes = [];
    private volatile FleetState state = FleetState.Unknown;

    // Where to ask besides the member list: empty unless the last poll reached no member at its listed address. Null before the first poll.
    private volatile IReadOnlyList<string>? fallbacks;

    // Changes of halt and limits so far: what was asked of the nodes before the last one does not know it.
    private int settled;

    /// <inheritdoc/>
    public event Action? Changed;

    /// <summary>Raised when a change was made: what it did should be looked at before the next turn.</summary>
    public event Action? PollWanted;

    /// <inheritdoc/>
    public FleetState State => state;

    /// <inheritdoc/>
    public FleetCapabilities Capabilities => FleetCapabilities.All;

    /// <summary>Looks at all nodes once. Null, or why this data folder cannot serve the cluster that was found.</summary>
    public async Task<string?> PollAsync(CancellationToken cancellation)
    {
        var (addresses, settledBefore, askedAt) = (Addresses(), Volatile.Read(ref settled), realTime.GetUtcNow());
        var answers = await Task.WhenAll(addresses.Select(a => client.GetAsync<NodeState>(a, AdminRoutes.State, cancellation)));
        var answering = addresses.Where((_, i) => answers[i] is not null).ToList();

        // Other nodes respond with empty lists, which would look as if everything had ended.
        var known = state;
        var informed = addresses.Where((_, i) => answers[i] is { } a && MayHoldMetaLog(a, known)).ToList();
        var moves = await FirstAsync<List<MigrationStatus>>(informed, $"{AdminRoutes.Migrations}?after={EndedMigrations.KnownUpTo(migrations)}", m => m.TrueForAll(IsUsable), cancellation);
        var replicas = await FirstAsync<List<ReplicaChangeStatus>>(informed, AdminRoutes.Replicas, r => r.TrueForAll(IsUsable), cancellation);

        // After the migrations: whoever sees that one is committed finds its segment at the new owner.
        var found = await FirstAsync<ClusterState>(answering, AdminRoutes.Cluster, c => IsUsable(c) && !ClusterLineage.Supersedes(folder.ClusterId, c.ClusterId), cancellation);
        if (found is not null && folder.Bind(found.ClusterId, found.Map.SegmentCount) is { } problem)
        {
            return problem;
        }

        var hasLeader = known.Nodes.Count == 0 || (known.ActingMetaLeader is { } leader && answers.Any(a => a?.Node == leader.Id));
        var gossiped = hasLeader ? null : await GossipAsync(answering, cancellation);
        var compared = await Task.WhenAll(addresses.Select((a, i) => answers[i] is null ? Task.FromResult<NodeIntegrity?>(null) : client.GetAsync<NodeIntegrity>(a, AdminRoutes.Integrity, cancellation)));
        lock (gate)
        {
            var now = realTime.GetUtcNow();
            foreach (var answer in answers.OfType<NodeState>().Where(a => a.Status?.Use is not null && !a.Status.Replicas.IsDefault))
            {
                heard[answer.Node] = Heard.Polled(heard.GetValueOrDefault(answer.Node), answer, askedAt, now);
            }

            // A node that lags behind must not turn the map back.
            if (found is not null && settled == settledBefore && (cluster is null || found.Map.Epoch >= cluster.Map.Epoch))
            {
                cluster = found;
            }

            (migrations, changes) = (moves is null ? migrations : EndedMigrations.With(migrations, moves), replicas ?? changes);
            gossip = hasLeader ? null : gossiped ?? gossip;
            for (var i = 0; i < compared.Length; i++)
            {
                if (compared[i] is { Shards.IsDefault: false, Maps.IsDefault: false } said)
                {
                    integrity[answers[i]!.Node] = said;
                }
            }

            Rebuild_NeedsLock(now);

            // Reports keep nodes alive that have all moved, so their health says nothing about their listed addresses.
            var reported = state.Nodes.Select(n => heard.GetValueOrDefault(n.Id)?.Status.Addresses).OfType<NodeAddresses>().Select(AdminAddress);
            var isListed = state.Nodes.Any(n => answering.Contains(AdminAddress(n.Member.Addresses)));
            fallbacks = isListed && found is not null ? [] : [.. reported, .. seeds];
        }

        Changed?.Invoke();
        return null;
    }

    /// <summary>Takes what a node says of itself in a report.</summary>
    public void Reported(LoadReport report, NodeReading? reading = null)
    {
        lock (gate)
        {
            var last = heard.GetValueOrDefault(report.Node);
            heard[report.Node] = new Heard(realTime.GetUtcNow(), last?.Version ?? "", report.Status, last?.Gossip ?? [])
            {
                Reading = reading,
                ReportedAt = realTime.GetUtcNow(),
            };
            Rebuild_NeedsLock(realTime.GetUtcNow());
        }

        Changed?.Invoke();
    }

    /// <inheritdoc/>
    public async Task<IReadOnlyList<FleetAnswer>> StartMovesAsync(IReadOnlyList<StartMigration> moves, CancellationToken cancellation)
    {
        var answers = new List<FleetAnswer>();
        foreach (var batch in moves.Chunk(StartMigrations.Most))
        {
            // One by one where the leader is another or does not answer: what has begun already is answered as before.
            if (batch.Length > 1 && Addresses().FirstOrDefault() is { } leader
                && await client.PostAsync<StartMigrations, StartedMigrations>(leader, AdminRoutes.StartMigrations, new StartMigrations([.. batch]), cancellation) is { Answers: { IsDefault: false } together }
                && together.Length == batch.Length)
            {
                PollWanted?.Invoke();
                answers.AddRange(together.Select(AnswerOf));
                continue;
            }

            foreach (var move in batch)
            {
                answers.Add(await ChangeAsync(HttpMethod.Post, AdminRoutes.Migrations, move, cancellation));
            }
        }

        return answers;
    }

    /// <inheritdoc/>
    public Task<FleetAnswer> ChangeMoveAsync(ulong migration, MoveChange change, string by, string reason, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, AdminRoutes.Change(migration, Verb(change)), Once(by, reason), cancellation);

    /// <inheritdoc/>
    public async Task<FleetAnswer> SetHaltAsync(SetHalt request, CancellationToken cancellation) => Settle(
        await ChangeAsync(HttpMethod.Post, AdminRoutes.Halt, request, cancellation),
        c => c with { Halted = request.Halted, HaltedBy = request.Halted ? request.By : "", HaltedAtMs = request.Halted ? realTime.GetUtcNow().ToUnixTimeMilliseconds() : 0 });

    /// <inheritdoc/>
    public async Task<FleetAnswer> SetLimitsAsync(MigrationLimits limits, CancellationToken cancellation) =>
        Settle(await ChangeAsync(HttpMethod.Put, AdminRoutes.Limits, limits, cancellation), c => c with { Limits = limits });

    /// <inheritdoc/>
    public Task<FleetAnswer> ChangeMemberAsync(NodeId node, MemberChange change, string by, string reason, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, AdminRoutes.Member(node, Verb(change)), Once(by, reason), cancellation);

    /// <inheritdoc/>
    public Task<FleetAnswer> ReplaceReplicaAsync(GroupId group, ReplaceReplica request, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, AdminRoutes.ReplicasOf(group), request, cancellation);

    /// <inheritdoc/>
    public Task<FleetAnswer> TransferLeaderAsync(ShardId shard, TransferLeader request, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, AdminRoutes.LeaderOf(shard), request, cancellation);

    /// <inheritdoc/>
    public Task<FleetAnswer> CancelReplicasAsync(ulong change, string by, string reason, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Post, AdminRoutes.CancelReplicas(change), Once(by, reason), cancellation);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<ShardId>> CompareAsync(ShardId? shard, string by, string reason, CancellationToken cancellation)
    {
        var started = realTime.GetTimestamp();
        var begun = new SortedSet<ShardId>(await StartChecksAsync(new StartCheck(shard, by, reason), cancellation));

        // No node accepts a check during an election or a leader transfer.
        while (Electable(shard).Except(begun).ToList() is [_, ..] missed
            && realTime.GetElapsedTime(started).TotalMilliseconds < options.ChangeMs)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(options.RetryMs), realTime, cancellation);
            var late = await Task.WhenAll(missed.Select(id => StartChecksAsync(new StartCheck(id, by, reason), cancellation)));
            begun.UnionWith(late.SelectMany(shards => shards));
        }

        PollWanted?.Invoke();
        return [.. begun];
    }

    /// <inheritdoc/>
    public async Task<FleetAnswer> DropOrphanAsync(SegmentId segment, string by, string reason, CancellationToken cancellation)
    {
        var path = AdminRoutes.DropOrphan(segment);
        var isListed = state.Integrity.Orphans.Any(orphan => orphan.Status.Segment == segment);
        var statuses = await Task.WhenAll(Addresses().Select(a => client.TryPostAsync(a, path, new ChangeMigration(by, reason), cancellation)));
        PollWanted?.Invoke();
        if (statuses.Contains(HttpStatusCode.Accepted))
        {
            return FleetAnswer.Accept();
        }

        if (statuses.Contains(HttpStatusCode.ServiceUnavailable))
        {
            return FleetAnswer.Refuse(
                FleetRefusal.Unavailable, $"The copy of segment {segment} was not dropped, because the meta group did not confirm the orphan. Try again.");
        }

        if (statuses.Contains(HttpStatusCode.GatewayTimeout) || (isListed && statuses.Contains(null)))
        {
            return FleetAnswer.Refuse(FleetRefusal.Unknown, $"It is unknown whether the copy of segment {segment} was dropped. Reload the list.");
        }

        return statuses.Any(status => status is not null)
            ? FleetAnswer.Refuse(FleetRefusal.NoOrphan, $"No shard has an orphaned copy of segment {segment} that can be dropped. Reload the list.")
            : FleetAnswer.Refuse(FleetRefusal.Unavailable, "No node is reachable. Try again when the nodes are up.");
    }

    // Each node checks the shards that it leads, and leaders may have changed since the last poll.
    private async Task<IEnumerable<ShardId>> StartChecksAsync(StartCheck request, CancellationToken cancellation)
    {
        var answers = await Task.WhenAll(Addresses().Select(a => client.PostAsync<StartCheck, CheckAnswer>(a, AdminRoutes.Checks, request, cancellation)));
        return answers.Where(a => a is { Shards.IsDefault: false }).SelectMany(a => a!.Shards);
    }

    /// <summary>The shards with a majority of live replicas, optionally only one of them.</summary>
    private IEnumerable<ShardId> Electable(ShardId? only)
    {
        var now = state;
        return now.Map.Shards.Where(shard => only is null || shard.Id == only)
            .Where(shard => 2 * shard.Replicas.Count(node => now.Find(node) is { IsServing: true }) > shard.Replicas.Length)
            .Select(shard => shard.Id);
    }

    // A node that names itself as leader covers the case that the group has moved since the last poll.
    private static bool MayHoldMetaLog(NodeState node, FleetState known) =>
        known.MetaReplicas.Count == 0 || known.MetaReplicas.Contains(node.Node) || node.Status?.MetaLeader == node.Node;

    private async Task<MigrationGossip?> GossipAsync(List<string> addresses, CancellationToken cancellation) =>
        await FirstAsync<GossipedMigrations>(addresses, GossipedMigrations.Route, g => !g.Migrations.IsDefault, cancellation) is { } status
            ? new MigrationGossip(realTime.GetUtcNow().AddMilliseconds(-status.AgeMs), status.Migrations)
            : null;

    private static FleetAnswer AnswerOf(MetaAnswer answer) =>
        answer.Accepted ? FleetAnswer.Accept(answer.MigrationId) : FleetAnswer.Refuse(answer.Error ?? "refused", answer.Detail);

    private static string Verb(MemberChange change) => change switch
    {
        MemberChange.Drain => "drain",
        MemberChange.Retire => "retire",
        MemberChange.CancelDrain => "undrain",
        _ => "leave",
    };

    private static string Verb(MoveChange change) => change switch
    {
        MoveChange.Cancel => "cancel",
        MoveChange.Pause => "pause",
        MoveChange.Resume => "resume",
        MoveChange.Finish => "finish",
        _ => "rollback",
    };

    private static bool IsUsable(ClusterState found) =>
        found is { ClusterId.Length: > 0, Map: { Epoch: > 0, Owners.IsDefault: false, Shards.IsDefault: false }, Members.IsDefault: false, Limits: not null }
        && Slot.IsSegmentCount(found.Map.SegmentCount);

    private static bool IsUsable(MigrationStatus migration) => migration is { Log.IsDefault: false };

    private static bool IsUsable(ReplicaChangeStatus change) => change is { Before.IsDefault: false, Wanted.IsDefault: false, Voters.IsDefault: false, Learners.IsDefault: false, Log.IsDefaultOrEmpty: false };

    private async Task<FleetAnswer> ChangeAsync<T>(HttpMethod method, string path, T body, CancellationToken cancellation)
    {
        var started = realTime.GetTimestamp();
        var failure = "no node is known";
        FleetAnswer? unknown = null;
        var next = Addresses().FirstOrDefault();
        for (var attempt = 0; next is not null; attempt++)
        {
            var reply = await client.SendAsync(method, next, path, body, cancellation);
            if (reply.Answer is not null)
            {
                var answer = AnswerOf(reply.Answer);
                PollWanted?.Invoke();
                if (answer.Refusal is not (FleetRefusal.Unavailable or FleetRefusal.Unknown))
                {
                    return answer;
                }

                // The node has lost the meta group's leadership meanwhile. The next leader is asked the same, and knows what is in force.
                unknown = answer.Refusal == FleetRefusal.Unknown ? answer : unknown;
            }

            failure = reply.Answer?.Detail ?? reply.Failure ?? (reply.Elsewhere?.AdminAddress is { Length: > 0 } a ? $"the meta leader is at {a}" : "the meta group has no leader");
            if (realTime.GetElapsedTime(started).TotalMilliseconds > options.ChangeMs)
            {
                break;
            }

            var others = Addresses();
            var redirect = reply.Elsewhere?.AdminAddress;
            if (redirect is { Length: > 0 } && redirect != next)
            {
                next = redirect;
                continue;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(options.RetryMs), realTime, cancellation);
            next = others.Count == 0 ? null : others[attempt % others.Count];
        }

        Unavailable(log, path, failure);
        return unknown ?? FleetAnswer.Refuse(FleetRefusal.Unavailable, $"The meta group is unavailable: {failure}. Try again when a majority of its nodes is up.");
    }

    /// <summary>Keeps what was just changed, before the nodes are looked at again: who reads it next finds it, and who changes another limit does not take this one back.</summary>
    private FleetAnswer Settle(FleetAnswer answer, Func<ClusterState, ClusterState> change)
    {
        lock (gate)
        {
            if (answer.Accepted && cluster is not null)
            {
                cluster = change(cluster);
                settled++;
                Rebuild_NeedsLock(realTime.GetUtcNow());
            }
        }

        return answer;
    }

    /// <summary>A request that is carried out once, however often it has to be sent until its answer comes back.</summary>
    private static ChangeMigration Once(string by, string reason) => new(by, reason) { RequestId = RandomNumberGenerator.GetHexString(32, lowercase: true) };

    private async Task<T?> FirstAsync<T>(List<string> addresses, string path, Predicate<T> usable, CancellationToken cancellation)
        where T : class
    {
        foreach (var address in addresses)
        {
            if (await client.GetAsync<T>(address, path, cancellation) is { } answer && usable(answer))
            {
                return answer;
            }
        }

        return null;
    }

    /// <summary>Where to ask: the meta group's leader first, then the other members; the seeds and reported addresses too while none of them answers, for all may have moved to other addresses.</summary>
    private List<string> Addresses()
    {
        var now = state;
        return [.. now.Nodes.OrderBy(n => n.Id == now.MetaLeader ? 0 : 1)
            .Select(n => AdminAddress(n.Member.Addresses)).Concat(fallbacks ?? seeds).Distinct()];
    }

    private static string AdminAddress(NodeAddresses addresses) => addresses.Endpoint(addresses.AdminPort);

    private void Rebuild_NeedsLock(DateTimeOffset now)
    {
        if (cluster is not null)
        {
            state = FleetSnapshot.Build(cluster, heard.ToImmutableDictionary(), migrations, now, TimeSpan.FromSeconds(options.AliveSeconds), changes, integrity.ToImmutableDictionary())
                with { MigrationGossip = gossip };
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The request to {Path} failed: {Failure}")]
    private static partial void Unavailable(ILogger logger, string path, string failure);
}
