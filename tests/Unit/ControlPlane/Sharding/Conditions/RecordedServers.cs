using System.Collections.Immutable;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Moves;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.ControlPlane.Load.Intake;

namespace ShardConsole.Unit.ControlPlane.Sharding.Conditions;

/// <summary>Three primaries of Valkey or Redis, with a replica each.</summary>
internal sealed class RecordedServers(ServerKinds engine, ClientHistory clients) : IRecordedCluster
{
    private static readonly string[] Slots = ["0-4095", "4096-8191", "8192-16383"];

    private readonly NodeSnapshot?[] answers = new NodeSnapshot?[6];
    private readonly Dictionary<string, long>[] errors = [[], [], [], [], [], []];
    private readonly Dictionary<string, ServerReading> meters = [];
    private readonly Dictionary<string, LoadReport> reports = [];
    private ClusterRecord record = new("c-1");
    private Topology? topology;

    public FleetState Poll(Readings first, DateTimeOffset now)
    {
        for (var number = first.Down; number < answers.Length; number++)
        {
            var read = number == (first.Server.OfReplica ? 3 : 0) ? first : Readings.Calm;
            answers[number] = Answer(number, read, first.Server, now);
            Measure(IdOf(number), read, now);
        }

        topology = Topology.Merge([.. answers.Skip(first.Down)!], new HashSet<string>(), topology) ?? topology!.Silent();
        foreach (var server in topology.Servers.Where(server => server is { Earlier: not null, Now: not null }))
        {
            if (ClientCounters.Between(server.Earlier!, server.Now!) is { } sample)
            {
                clients.Add(server.NodeId, sample);
            }
        }

        (var view, record) = ClusterView.Of(topology, record, SlotLayout.Even(64), now);
        var load = new LoadReadings(reports, null) { Servers = meters };
        record = record with { Ceilings = FleetStates.Ceilings(view, record, load, 1000) };
        var ledger = first.Server.Ledger(new Ledger(record, view.Layout, ImmutableSortedDictionary<ulong, SlotMove>.Empty));
        var policy = new MovePolicy(true, false, "default", TimeSpan.FromMinutes(1));
        return FleetStates.Of(view, ledger, load, new(1000, 0, 0, Readings.MaxNetwork), 0.7, policy);
    }

    private static string IdOf(int server) => new((char)('a' + server), 40);

    private static string LineOf(int server, bool isSelf)
    {
        var role = server < 3 ? $"master - 0 0 {server} connected {Slots[server]}" : $"slave {IdOf(server - 3)} 0 0 1 connected";
        return $"{IdOf(server)} 127.0.0.{server + 1}:7001@0 {(isSelf ? "myself," : "")}{role}";
    }

    private NodeSnapshot Answer(int number, Readings read, ServerReadings cluster, DateTimeOffset now)
    {
        var (sent, last) = (errors[number], answers[number]);
        if (read.Error is { } code)
        {
            sent[code] = sent.GetValueOrDefault(code) + 100;
        }

        long Grown(string counter, long by) => (last?.Info.Number(counter) ?? 0) + by;
        var info = new ServerInfo($"""
            {(engine == ServerKinds.Valkey ? "valkey_version:9.0.3" : "redis_version:8.8.0")} run_id:{number} aof_enabled:0
            used_cpu_user:1 used_cpu_sys:1 rdb_bgsave_in_progress:0 master_repl_offset:1 availability_zone:{cluster.Zones[number]}
            used_memory:{read.Memory + read.Buffers} maxmemory:{Readings.MaxMemory} maxmemory_policy:{read.Policy}
            evicted_keys:{Grown("evicted_keys", read.Misses - 10)} keyspace_hits:{Grown("keyspace_hits", 5 * (100 - read.Misses))}
            keyspace_misses:{Grown("keyspace_misses", 5 * read.Misses)} cmdstat_get:calls={100 * now.ToUnixTimeSeconds()},usec=1
            mem_clients_normal:{read.Buffers} connected_clients:{read.Connections} maxclients:{Readings.MaxClients}
            db0:keys={read.Keys},expires={Math.Min(read.Keys, 1000)} cmdstat_flushall:calls={read.Flushes},usec=1
            cmdstat_set:calls=9,rejected_calls={sent.Values.Sum()}
            {string.Join(' ', sent.Select(e => $"errorstat_{e.Key}:count={e.Value}"))}
            {read.Server.Info}
            """.Replace(' ', '\n'));
        var lines = string.Join('\n', Enumerable.Range(0, answers.Length).Select(server => LineOf(server, server == number)));
        var view = NodeEntry.ParseAll(lines.Replace(cluster.Lines.Old, cluster.Lines.New, StringComparison.Ordinal));
        var dialect = engine == ServerKinds.Valkey ? MigrationDialect.Export : MigrationDialect.Import;
        var setup = new NodeSetup(dialect, SlotStats.Enabled) { IoThreads = 1, Databases = 1 };
        return new NodeSnapshot(new($"127.0.0.{number + 1}", 7001), now, info, read.Server.IsClusterOk, view, setup)
        {
            PollError = read.Server.Refusal,
            Errors = last?.Errors.Next(last.Info, info, now) ?? RecentErrors.None,
        };
    }

    private void Measure(string id, Readings read, DateTimeOffset now)
    {
        const int Milliseconds = 1000 * IRecordedCluster.PollSeconds;
        var (total, keyless) = (Milliseconds * read.Millicores, Milliseconds * read.KeylessMillicores);
        var work = new Dictionary<string, double> { ["keys"] = keyless, [CommandLoad.Unexplained] = 0 };
        var interval = new CpuInterval(total, total - keyless, 0, work, new Dictionary<string, double>());
        var earlier = meters.GetValueOrDefault(id)?.Cpu;
        var cpu = CpuAccount.After(earlier, interval, [], Milliseconds, 0.4).WithBaselines(earlier, IRecordedCluster.PollSeconds, now);
        meters[id] = new ServerReading(cpu, null, read.Server.Plateau, null, [], null, null, null);
        var report = Reports.Report(Reports.N1, 1, now);
        reports[id] = report with { Status = report.Status with { Use = new NodeUse(read.Millicores, 0, 0, read.Network) } };
    }
}
