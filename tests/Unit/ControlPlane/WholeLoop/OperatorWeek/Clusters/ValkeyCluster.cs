using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.Shared.Cluster;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;
using ClusterTopology = ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster.Topology;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;

/// <summary>Model Valkey servers behind the product's <see cref="RedisFleet"/>. Each primary has one replica.</summary>
internal sealed class ValkeyCluster : ModelCluster, IServerConfig
{
    private readonly List<ValkeyServer> all = [];
    private readonly List<Copy> copies = [];
    private ClusterTopology? topology;
    private long jobs;

    public ValkeyCluster(WeekShape shape, TimeProvider time)
        : base(shape, time)
    {
        foreach (var segments in Enumerable.Range(0, WeekShape.Segments).GroupBy(segment => segment * shape.Size / WeekShape.Segments))
        {
            var primary = new ValkeyServer(all.Count) { IsMember = true, Slots = SlotsOf(segments) };
            all.AddRange(primary, new ValkeyServer(all.Count + 1) { IsMember = true, Primary = primary });
        }
    }

    public override IReadOnlyList<int> Servers => [.. Members.Select(server => server.Number)];

    public override int InFlight => copies.Count;

    public IEnumerable<int> Replicas => Members.Where(server => server.Primary is not null).Select(server => server.Number);

    private IEnumerable<ValkeyServer> Members => all.Where(server => server.IsMember);

    public override string NameOf(int server) => all[server].Address.ToString();

    public override NodeId IdOf(int server) => new(Convert.ToUInt64(all[server].Id[..16], 16));

    public override int NumberOf(NodeId node) => Find(node).Number;

    public override int LeaderOf(int segment)
    {
        var slot = segment * ValkeyJobs.SlotsPerSegment;
        return all.FindIndex(server => server.Slots.Ranges.Any(range => range.First <= slot && slot <= range.Last));
    }

    public override Dictionary<string, string?> Flags(Mode mode) =>
        new() { ["Fleet:Kind"] = "redis", ["Redis:Seeds"] = NameOf(0), ["Redis:AllowMoves"] = $"{mode != Mode.Watching}" };

    public override void Register(IServiceCollection services)
    {
        topology = null;
        services.AddSingleton<IServerConfig>(this);
    }

    public Task<string?> GetAsync(ServerAddress server, string setting, CancellationToken cancellation) =>
        Task.FromResult(At(server).Settings.GetValueOrDefault(setting));

    public Task SetAsync(ServerAddress server, string setting, string value, CancellationToken cancellation)
    {
        At(server).Settings[setting] = value;
        return Task.CompletedTask;
    }

    public override Task OpenAsync(WeekPlane plane) => plane.Get<RedisFleet>().LoadAsync(default);

    public override async Task PollAsync(WeekPlane plane, double[] rates)
    {
        var (fleet, now) = (plane.Get<RedisFleet>(), Time.GetUtcNow());
        foreach (var copy in copies.Where(copy => copy.EndsAt <= now || !IsUp(copy.Source) || !IsUp(copy.Target)).ToList())
        {
            End(copy, IsUp(copy.Source) && IsUp(copy.Target));
        }

        var lines = Members.Select(server => server.Line(isSelf: false, hasFailed: !IsUp(server))).ToList();
        var isOk = Members.All(server => IsUp(server) || server.Slots.Count == 0);
        var replies = Members.Where(IsUp).Select(server => server.Poll(
            lines, Members.Count(other => other.Primary == server && IsUp(other)), BytesOf((server.Primary ?? server).Slots), isOk, now));
        topology = ClusterTopology.Merge([.. replies], new HashSet<string>(), topology)!;
        var view = await fleet.ObserveAsync(topology, now, () => new Ledger(
            new ClusterRecord("redis-1"), SlotLayout.Even(WeekShape.Segments), ImmutableSortedDictionary<ulong, SlotMove>.Empty));
        var reports = await ReportAsync(plane, view.Map, rates);
        await fleet.ShowAsync(new LoadReadings(reports.ToDictionary(report => Find(report.Node).Id), null));
    }

    public override async Task WorkAsync(WeekPlane plane)
    {
        var fleet = plane.Get<RedisFleet>();
        if (!fleet.Ledger!.Open.Any())
        {
            return;
        }

        foreach (var cancel in await ValkeyJobs.FollowAsync(fleet))
        {
            End(copies.Single(copy => copy.Slots == cancel.Job.Slots), hasSucceeded: false);
        }

        var schedule = await ValkeyJobs.ScheduleAsync(plane, Shape);
        foreach (var job in schedule.Start)
        {
            Begin(job, schedule.Ledger.Open.First(move => move.IsRunning && move.Job!.Slots == job.Slots).PlanHash);
        }
    }

    public override int Provision()
    {
        all.Add(new ValkeyServer(all.Count));
        return all.Count - 1;
    }

    public override void Grow()
    {
        var (primary, replica) = (all[Provision()], all[Provision()]);
        (primary.IsMember, replica.IsMember, replica.Primary) = (true, true, primary);
        var busy = copies.SelectMany(copy => ValkeyJobs.SegmentsIn(copy.Slots)).ToList();
        var taken = Members.SelectMany(server => ValkeyJobs.SegmentsIn(server.Slots).Except(busy).Skip(1).TakeLast(2)).ToList();
        all.ForEach(server => server.Slots = SlotsOf(ValkeyJobs.SegmentsIn(server.Slots).Except(taken)));
        primary.Slots = SlotsOf(taken);
    }

    public override Task<Progress> JoinAsync(IReadOnlyList<IReadOnlyList<Newcomer>> shards)
    {
        var joining = shards.SelectMany(shard => shard, (shard, server) => (Server: Find(server.Node), Primary: Find(shard[0].Node)))
            .Where(pair => !pair.Server.IsMember).ToList();
        foreach (var (server, primary) in joining)
        {
            (server.IsMember, server.Primary) = (true, server == primary ? null : primary);
        }

        return Task.FromResult(joining.Count == 0 ? Progress.Done : Progress.Waiting("The servers are meeting the others."));
    }

    public override Task<Progress> RemoveAsync(IReadOnlyList<Newcomer> servers, IReadOnlyDictionary<ShardId, int> copies)
    {
        var leaving = servers.Select(server => Find(server.Node)).Where(server => server.IsMember).ToList();
        if (leaving.Exists(server => server.Slots.Count > 0))
        {
            return Task.FromResult(Progress.Refused("A server still owns slots."));
        }

        leaving.ForEach(server => server.IsMember = false);
        return Task.FromResult(leaving.Count == 0 ? Progress.Done : Progress.Waiting("The others are forgetting the servers."));
    }

    /// <summary>Promotes a replica. Its former primary follows it.</summary>
    public void Promote(int replica)
    {
        var (next, former) = (all[replica], all[replica].Primary!);
        copies.FindAll(copy => copy.Source == former || copy.Target == former).ForEach(copy => End(copy, hasSucceeded: false));
        (next.Primary, next.Slots, former.Primary, former.Slots) = (null, former.Slots, next, SlotSet.Empty);
    }

    /// <summary>The server keeps its id.</summary>
    public void Readdress(int server) => all[server].Address = new ServerAddress(all[server].Address.Host, all[server].Address.Port + 1);

    /// <summary>Another tool puts a new server in a replica's place, and the cluster forgets the old one.</summary>
    public void Replace(int replica)
    {
        all.Add(new ValkeyServer(all.Count) { IsMember = true, Primary = all[replica].Primary });
        all[replica].IsMember = false;
        Down.Remove(replica);
    }

    private static SlotSet SlotsOf(IEnumerable<int> segments) =>
        SlotSet.Of(segments.Select(s => new SlotRange(s * ValkeyJobs.SlotsPerSegment, ((s + 1) * ValkeyJobs.SlotsPerSegment) - 1)));

    private bool IsUp(ValkeyServer server) => !Down.Contains(server.Number);

    private ValkeyServer Find(NodeId node) => all.Single(server => IdOf(server.Number) == node);

    private ValkeyServer At(ServerAddress address) => all.Find(server => server.Address == address && IsUp(server))
        ?? throw new ServerException(ServerFault.Unreachable, $"{address} does not respond.");

    private long BytesOf(SlotSet slots) => ValkeyJobs.SegmentsIn(slots).Sum(Shape.BytesOf);

    private void Begin(SlotJob job, string plan)
    {
        var (source, target) = (all.Single(server => server.Id == job.Source), all.Single(server => server.Id == job.Target));
        var segments = ValkeyJobs.SegmentsIn(job.Slots);
        source.Job = new EngineJob($"{++jobs}", job.Slots, IsImport: false, "snapshotting", "", 0, jobs) { IsLive = true };

        // Some jobs are still running at the next poll.
        copies.Add(new Copy(source, target, job.Slots, Time.GetUtcNow() + (WeekShape.Step * (jobs % 3 == 0 ? 2 : 1))));
        Starts.Add(new Start(StartKind.Job, $"a job for segments {string.Join(' ', segments)} from {source.Address} to {target.Address}")
        {
            Plan = plan,
            Segments = segments,
            Route = RouteOf(
                source.Number, target.Number, copies.SelectMany(c => ValkeyJobs.SegmentsIn(c.Slots), (c, s) => (s, c.Target.Number))),
            Receivers = [.. Members.Where(server => (server.Primary ?? server) == target).Select(server => server.Number)],
        });
    }

    private void End(Copy copy, bool hasSucceeded)
    {
        var (source, target, moved) = (copy.Source, copy.Target, hasSucceeded ? ValkeyJobs.SegmentsIn(copy.Slots) : []);
        source.Job = source.Job! with { State = hasSucceeded ? "success" : "failed", IsLive = false };
        source.Slots = SlotsOf(ValkeyJobs.SegmentsIn(source.Slots).Except(moved));
        target.Slots = SlotsOf(ValkeyJobs.SegmentsIn(target.Slots).Union(moved));
        copies.Remove(copy);
    }

    private sealed record Copy(ValkeyServer Source, ValkeyServer Target, SlotSet Slots, DateTimeOffset EndsAt);
}
