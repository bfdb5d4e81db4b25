using System.Globalization;
using System.Net;
using StackExchange.Redis;

namespace ShardConsole.Bench;

/// <summary>Days of a Valkey Cluster under CPU quotas, on a fast clock, resized through the example provisioner.</summary>
/// <param name="isNoise">The load has no daily peak, only noise around the limit of a size.</param>
/// <param name="byOwner">The cluster is Redis 7 with skewed tenants, and the redis-cli example resizes it.</param>
internal sealed class ScaleDay(int days, bool isNoise, bool byOwner)
{
    /// <summary>redis-cli moves one slot at a time, which takes minutes under the quota, so its day runs slower.</summary>
    private const int ValkeyClock = 180, OwnerClock = 45;

    private const int HistoryDays = 8;
    private const int StepsPerDay = 288;
    private const double LeadInSeconds = 45;
    private const double PricingSeconds = 12;

    /// <summary>The load at night and at the peak, in multiples of one primary's capacity.</summary>
    private const double Trough = 0.9, Peak = 3.1, NoiseLevel = 2.1;

    private static readonly string Script = Path.GetFullPath("deploy/scaling/local-servers");

    private readonly PeakSettings settings = new()
    {
        ListLength = 40_000,
        Connections = 16,
        PeakRatio = 1.4,
        OthersRatio = 0.25,
        Clock = byOwner ? OwnerClock : ValkeyClock,
        Watched = byOwner ? Engine.Installed.FirstOrDefault(engine => engine is { IsValkey: false, Version.Major: 7 }) : null,
    };

    private readonly double[] shares =
        [.. Enumerable.Repeat(Tenants.Shares(byOwner), PeakSeries.Primaries).SelectMany(all => all).Select(s => s / PeakSeries.Primaries)];
    private readonly string folder = Path.Combine(Peer.Folder, "added");
    private readonly Dictionary<int, CpuQuota> quotas = [];
    private readonly double[] noise = new Random(1).GetItems([0, 0.25, 0.5, 0.75, 1], (HistoryDays + days + 1) * StepsPerDay);

    private int Clock => settings.Clock;

    private IEnumerable<string> PidFiles =>
        Directory.Exists(folder) ? Directory.GetDirectories(folder).Select(d => Path.Combine(d, "pid")) : [];

    public async Task<int> RunAsync()
    {
        if (byOwner && settings.Watched is null)
        {
            Console.WriteLine("missing: redis-server 7 (not on the PATH)");
            return 1;
        }

        if (!byOwner && PeakCluster.ReportMissing("valkey"))
        {
            return 1;
        }

        using var cleanup = new Cleanup();
        var cluster = PeakCluster.Start(settings, watched: true, cleanup);
        var tenants = await Tenants.CreateAsync(cluster, settings.ListLength);
        var gauge = await CapacityGauge.StartAsync(settings, cleanup);
        cleanup.Add(cluster.Limit(settings));
        cleanup.Add(new Leftovers(this));
        var ports = string.Join(' ', Peer.FreePorts(20).Chunk(2).Select(pair => $"{pair[0]}@{pair[1]}"));
        Environment.SetEnvironmentVariable("SERVERS_DIR", folder);
        Environment.SetEnvironmentVariable("SERVERS_PORTS", ports);
        var configuration = Path.Combine(Peer.Folder, "added.conf");
        await File.WriteAllTextAsync(configuration, "maxmemory 4gb\n");
        Environment.SetEnvironmentVariable("SERVERS_CONF", configuration);
        var console = await PeakConsole.BalanceAsync(cluster, settings, cleanup, ["--allow-scaling", "--scale-in", .. Configure(cluster)]);

        var timeline = new Timeline(console.NextBucket(LeadInSeconds));
        await using var client = await cluster.ConnectAsync();
        var load = new ClientLoad(client.GetDatabase(), tenants, shares);
        var running = load.RunAsync(timeline, days * 86_400.0 / Clock, at => LoadAt(at * Clock / 3600) * gauge.Capacity);
        var (path, capacity) = (Path.Combine(Peer.Folder, "history.csv"), await gauge.MeanAsync(TimeSpan.FromSeconds(PricingSeconds)));
        double[] history =
            [.. Enumerable.Range(0, HistoryDays * StepsPerDay).Select(step => LoadAt(((step + 0.5) / 12) - (24 * HistoryDays)) / 3)];
        var amplify = HistoryLog.Write(
            path, [history, history, history], tenants, 2 * capacity * PeakSeries.StepSeconds / Clock,
            console.Clock.ToModel(timeline.Start), skew: byOwner);
        await console.ImportAsync(path, amplify);
        await timeline.UntilAsync(0);
        await console.ApproveAllAsync();
        await console.StartPlanningAsync();

        var samples = await WatchAsync(cluster, tenants, client, console, timeline);
        await running;
        foreach (var plan in await console.PlansAsync())
        {
            Console.WriteLine(
                $"hour {(plan.ApprovedAt - console.Clock.ToModel(timeline.Start)).TotalHours:0.0}: {plan.Reason} {plan.State}");
        }

        foreach (var (error, count) in load.Errors)
        {
            Console.WriteLine($"{count} requests failed: {error}");
        }

        var members = (await client.GetServer(IPAddress.Loopback, cluster.Ports[0]).ClusterNodesAsync())!.Nodes.Count;
        var lost = await tenants.CountLostAsync(cluster, load.Acknowledged);
        var left = Math.Max(PidFiles.Count() + 3, members) - samples[^1].Primaries;
        var (down, late) = (load.Errors.GetValueOrDefault("CLUSTERDOWN"), samples.Count(sample => sample.Busiest > 0.9));
        int[] changes = [.. samples.Zip(samples.Skip(1), (a, b) => Math.Sign(b.Primaries - a.Primaries)).Where(sign => sign != 0)];
        var flaps = changes.Zip(changes.Skip(1)).Count(pair => pair is ( < 0, > 0));
        Console.WriteLine(
            $"RESULT scale engine={(byOwner ? "owner" : "valkey")} "
            + $"primaries=3..{samples.Max(s => s.Primaries)}..{samples[^1].Primaries} "
            + $"servers_mean={samples.Average(s => s.Servers):0.00} short_min={5 * late} writes={load.Acknowledged.Cast<long>().Sum()} "
            + $"lost={lost} clusterdown={down} errors={load.Errors.Values.Sum()} left_over={left} out_after_in={flaps}");
        var followsLoad = isNoise
            ? flaps == 0
            : samples.Chunk(StepsPerDay).All(day => day.Max(sample => sample.Primaries) >= 5 && day[^1].Primaries == 3);
        return lost + left + down + late == 0 && followsLoad ? 0 : 1;
    }

    /// <summary>Sets the variables of the example that resizes the cluster, and returns the control plane's flags for it.</summary>
    private string[] Configure(PeakCluster cluster)
    {
        if (settings.Watched is not { } redis)
        {
            return ["--provision-command", Script, "--max-primaries", "8"];
        }

        // An operator states how long the owner takes.
        Environment.SetEnvironmentVariable("SHARDCONSOLE_Scaling__StartMinutes", $"{3 * OwnerClock}");
        Environment.SetEnvironmentVariable("SERVERS_PROGRAM", redis.Program);
        Environment.SetEnvironmentVariable("RESIZE_CLI", redis.Cli);
        Environment.SetEnvironmentVariable("RESIZE_SEED", $"127.0.0.1:{cluster.Ports[0]}");
        Environment.SetEnvironmentVariable("RESIZE_DIR", Path.Combine(Peer.Folder, "resize"));
        return ["--resize-command", Path.GetFullPath("deploy/scaling/redis-cli-cluster"), "--max-primaries", "12"];
    }

    // One peak from hour 6 to hour 16 of each day, or 15 % of noise that changes every five minutes.
    private double LoadAt(double hour)
    {
        var ofDay = (hour + (24 * HistoryDays)) % 24;
        return isNoise ? NoiseLevel * (0.85 + (0.3 * noise[(int)((hour + (24 * HistoryDays)) * 12)]))
            : Trough + (ofDay is > 6 and < 16 ? (Peak - Trough) * Math.Pow(Math.Sin((ofDay - 6) * Math.PI / 10), 2) : 0);
    }

    /// <summary>Puts new servers under the quota, and samples the cluster every five model minutes.</summary>
    private async Task<List<Sample>> WatchAsync(
        PeakCluster cluster, Tenants tenants, ConnectionMultiplexer client, PeakConsole console, Timeline timeline)
    {
        var (samples, used) = (new List<Sample>(), cluster.Servers.ToDictionary(s => s.Id, s => Native.CpuSeconds(s.Id)));
        Console.WriteLine("hour  load  primaries  servers  busiest  needed");
        for (var step = 0; step < days * StepsPerDay; step++)
        {
            await timeline.UntilAsync((step + 1.0) * PeakSeries.StepSeconds / Clock);
            LimitNewServers();
            var nodes = (await client.GetServer(IPAddress.Loopback, cluster.Ports[0]).ClusterNodesAsync())!.Nodes;
            var (total, primaries) = (LoadAt((step + 1) / 12.0), nodes.Count(node => node.Slots.Count > 0));

            // An owner does not balance the load, so its busiest primary counts.
            var share = !byOwner ? 1.0 / primaries : nodes.Max(node => shares.Where((_, tenant) =>
                client.HashSlot(tenants.Counter(tenant, 0)) is var slot && node.Slots.Any(r => r.From <= slot && slot <= r.To)).Sum());
            samples.Add(new Sample(share * total, primaries, 3 + quotas.Count));
            if (step % 12 == 11)
            {
                var now = cluster.Servers.Select(server => server.Id).Concat(quotas.Keys).ToDictionary(id => id, Native.CpuSeconds);
                var busiest = now.Max(server => server.Value - used.GetValueOrDefault(server.Key)) * Clock / 3.6;
                var (needed, noResize) = await console.CapacityAsync();
                Console.WriteLine(
                    $"{(step + 1) / 12,4}{total,6:0.0}{primaries,11}{samples[^1].Servers,9}"
                    + $"{100 * busiest / settings.QuotaMillicores,7:0} %{needed,8}  {noResize}");
                used = now;
            }
        }

        return samples;
    }

    private void LimitNewServers()
    {
        var alive = new List<int>();
        foreach (var file in PidFiles)
        {
            try
            {
                alive.Add(int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture));
                _ = quotas.ContainsKey(alive[^1]) || quotas.TryAdd(alive[^1], CpuQuota.Apply([alive[^1]], settings.QuotaMillicores, null));
            }
            catch (Exception e) when (e is IOException or FormatException)
            {
                // The server is starting or stopping.
            }
        }

        foreach (var id in quotas.Keys.Except(alive).ToList())
        {
            quotas[id].Dispose();
            quotas.Remove(id);
        }
    }

    /// <param name="Busiest">The load offered to the busiest primary, as a ratio of its capacity.</param>
    private sealed record Sample(double Busiest, int Primaries, int Servers);

    private sealed class Leftovers(ScaleDay day) : IDisposable
    {
        public void Dispose()
        {
            day.quotas.Values.ToList().ForEach(quota => quota.Dispose());
            Peer.Run(Script, ["stop", .. day.PidFiles.Select(file => $"127.0.0.1:{Path.GetFileName(Path.GetDirectoryName(file))}")]);
        }
    }
}
