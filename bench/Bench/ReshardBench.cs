using System.CommandLine;
using System.Globalization;
using System.Text;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Bench;

/// <summary>
/// Moves one sixth of the slots of three loaded nodes under an open-loop load of 30 % of what they bear; beside it a three-node Redis Cluster with
/// "redis-cli --cluster reshard" at pipelines of 10 and 100, and the atomic migration of Valkey 9 and Redis 8.
/// What is moved is counted the same way for both: keys and values of the slots that changed their owner.
/// </summary>
internal static class ReshardBench
{
    // Segments that move to and fro before anything is measured: a node that has run for a while has compiled its code, and redis-server came compiled.
    private const int WarmSegments = 128;
    private const int CostSegments = 100;
    private const int WarmSeconds = 15;
    private const int WarmPerSecond = 200;
    private const string Commits = "shardconsole_store_commits_total";
    private const string CommitClasses = "shardconsole_store_commits_by_duration_total";
    private const string SentBytes = "shardconsole_peer_sent_bytes_total";

    private const int FirstClients = 32;
    private const int MostClients = 1024;
    private const double WorthMore = 1.03;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>The command.</summary>
    public static Command Create()
    {
        var keys = Given.Whole("--keys", 1_000_000, "Keys of 100 bytes");
        var large = Given.Whole("--large", 100_000, "Keys of 1 KiB", least: 0);
        var seconds = Given.Whole("--seconds", 30, "Seconds before and after the moves");
        var batch = Given.Whole("--batch", 64, "Segments of a pair of shards that are under way at once");
        var rate = Given.Whole("--rate", (int)MigrationLimits.Default.NodeBytesPerSecond, "Bytes that a node copies in a second at most; 0: no limit", least: 0);
        var perSecond = Given.Whole("--load", 0, "Commands a second; 0: 30 % of what the cluster bears, which takes a minute to find", least: 0);
        var guard = Given.Whole("--guard", 0, "Milliseconds that clients may wait before copying slows down; 0: three times as long as usual", least: 0);
        var only = Given.Only(
            "One part alone; idle: the copy rate without limit and clients; cost: what moves cost without clients",
            "rf1", "rf3", "redis10", "redis100", "atomic", "idle", "cost");
        var command = new Command("reshard", "A sixth of the slots moved under load, beside Valkey and Redis.") { keys, large, seconds, batch, rate, perSecond, guard, only };
        command.SetAction((given, _) => RunAsync(
            new Load(given.GetValue(keys), given.GetValue(large), given.GetValue(seconds), given.GetValue(batch), given.GetValue(rate), given.GetValue(perSecond), given.GetValue(guard)), given.GetValue(only)));
        return command;
    }

    private static async Task<int> RunAsync(Load load, string? only)
    {
        var missing = Peer.Missing("redis-server", "redis-cli");
        if (missing.Count > 0)
        {
            Console.WriteLine($"missing: {string.Join(", ", missing)} (Debian packages redis-server, redis-tools)");
            return 1;
        }

        if (HostSystem.IsLinux && Environment.ProcessorCount > 1)
        {
            // The nodes have the first core for themselves, and the clients the others.
            using var self = System.Diagnostics.Process.GetCurrentProcess();
            self.ProcessorAffinity = (1 << Math.Min(Environment.ProcessorCount, 30)) - 2;
        }

        if (only == "cost")
        {
            return await CostAsync(load);
        }

        Engine.Announce();
        Console.WriteLine($"{"",-22}{"moved MB",10}{"wall s",9}{"MB/s",8}   p50/p99/max/longest gap in ms: before | during | after");
        var oldest = Engine.Installed.MinBy(engine => engine.Version)!;
        Row? rf1 = null, redis10 = null, redis100 = null;
        foreach (var name in new[] { "rf1", "rf3", "redis10", "redis100" }.Where(n => only is null || n == only))
        {
            var row = name.StartsWith("redis", StringComparison.Ordinal)
                ? await EngineAsync(load, oldest, cluster => cluster.Reshard(int.Parse(name[5..], CultureInfo.InvariantCulture)))
                : await OwnAsync(load, int.Parse(name[2..], CultureInfo.InvariantCulture));
            Console.WriteLine(row.Text(name));
            (rf1, redis10, redis100) = (name == "rf1" ? row : rf1, name == "redis10" ? row : redis10, name == "redis100" ? row : redis100);
        }

        var atomic = 0.0;
        foreach (var engine in Engine.Installed.Where(engine => engine.MigratesAtomically && (only is null or "atomic")))
        {
            var row = await EngineAsync(load, engine, cluster => cluster.Migrate());
            Console.WriteLine(row.Text(engine.Name));
            atomic = Math.Max(atomic, row.MegabytesPerSecond);
        }

        var idle = only is null or "idle" ? await IdleAsync() : "";
        if (rf1 is null)
        {
            Console.WriteLine(idle.Length == 0 ? "" : $"RESULT reshard {idle}");
            return 0;
        }

        var redis = Math.Max(redis10?.MegabytesPerSecond ?? 0, redis100?.MegabytesPerSecond ?? 0);
        var ratios = only is null
            ? string.Create(CultureInfo.InvariantCulture, $" ratio={rf1.MegabytesPerSecond / Math.Max(redis, atomic):0.00} {idle}") : "";
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"RESULT reshard mbps={rf1.MegabytesPerSecond:0.0} redis_mbps={redis:0.0} p99_before_ms={rf1.Before.P99:0.00} p99_during_ms={rf1.During.P99:0.00} pause_p50_ms={rf1.Pause(0.5):0.0} pause_p99_ms={rf1.Pause(0.99):0.0} pause_max_ms={rf1.Pause(1):0.0} errors={rf1.Errors}{ratios}"));
        return rf1.Errors == 0 ? 0 : 1;
    }

    private static async Task<Row> OwnAsync(Load load, int factor)
    {
        using var cluster = new ReshardCluster(factor);
        await WaitForClusterAsync(cluster.Clients);
        await cluster.ReadyAsync();
        await cluster.LimitAsync(load.Batch, load.Rate, load.GuardMs);

        // The first question that a node is asked compiles what answers it.
        _ = await cluster.CounterAsync(CommitClasses);
        var count = cluster.Map.SegmentCount;
        var moved = cluster.SegmentsOf(0, count / 6);
        var segments = moved.ToHashSet();
        var (asked, counted, used) = (TimeSpan.Zero, "", 0.0);
        var row = await MeasureAsync(load, cluster.Clients, slot => segments.Contains(SegmentId.OfSlot(slot, count)), () => WarmAsync(cluster), async () =>
        {
            var before = await cluster.CounterAsync(CommitClasses);
            var cpu = cluster.CpuSeconds;
            asked = await cluster.MoveAsync($"reshard-{factor}", moved, 0, 1);
            used = cluster.CpuSeconds - cpu;
            counted = Counted(before, await cluster.CounterAsync(CommitClasses));
        });
        Console.WriteLine(Phases($"rf{factor}", cluster.Moved, asked));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  rf{factor}: the nodes used {used:0.0} s of a core meanwhile; their commits, by ms: {counted}"));
        return row with
        {
            Pauses = [.. cluster.Moved.Select(s => s.CutOverMicros / 1000.0).Order()],
            Errors = row.Errors + cluster.Moved.Count(s => s.Phase != MigrationPhase.Done),
        };
    }

    private static async Task WarmAsync(ReshardCluster cluster)
    {
        var warm = cluster.SegmentsOf(2, WarmSegments);
        for (var i = 0; i < 4; i++)
        {
            await cluster.MoveAsync($"warm-{i}", warm, i % 2 == 0 ? 2 : i / 2, i % 2 == 0 ? i / 2 : 2);
        }
    }

    /// <summary>
    /// What moves cost, without clients: the same segments to and fro, first one after the other and then as batches. Prints commits (each with one fsync, of all three nodes),
    /// entries of the meta group, bytes between the nodes and CPU time of the nodes for each segment.
    /// </summary>
    private static async Task<int> CostAsync(Load load)
    {
        using var cluster = new ReshardCluster(1);
        await WaitForClusterAsync(cluster.Clients);
        await cluster.ReadyAsync();
        var segments = cluster.SegmentsOf(0, CostSegments);
        await FillAsync(load, cluster.Clients, _ => false);

        // Else each move would end only when its copy has been kept for ten minutes.
        await cluster.LimitAsync(WarmSegments);
        await WarmAsync(cluster);
        Console.WriteLine($"{"segments at once",-18}{"wall s",8}{"commits",10}{"M entries",11}{"KB sent",10}{"CPU ms",9}   each for one segment, of {CostSegments}");
        var at = 0;
        foreach (var batch in new[] { 1, 8, 64, CostSegments })
        {
            await cluster.LimitAsync(batch);
            var (commits, sent) = ((await cluster.CounterAsync(Commits))[""], (await cluster.CounterAsync(SentBytes))[""]);
            var used = cluster.CpuSeconds;
            var time = TimeProvider.System;
            var began = time.GetTimestamp();
            await cluster.MoveAsync($"cost-{batch}", segments, at, 1 - at);
            var seconds = time.GetElapsedTime(began).TotalSeconds;
            used = cluster.CpuSeconds - used;
            at = 1 - at;
            (commits, sent) = ((await cluster.CounterAsync(Commits))[""] - commits, (await cluster.CounterAsync(SentBytes))[""] - sent);
            var entries = cluster.Moved.Max(m => m.Log[^1].RaftIndex) - cluster.Moved.Min(m => m.Log[0].RaftIndex) + 1;
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{batch,-18}{seconds,8:0.00}{commits / CostSegments,10:0.0}{entries / (double)CostSegments,11:0.0}{sent / 1000 / CostSegments,10:0.0}{used * 1000 / CostSegments,9:0.0}"));
        }

        return 0;
    }

    private static string Counted(Dictionary<string, double> before, Dictionary<string, double> after) =>
        string.Join("  ", after.Where(c => c.Value > before.GetValueOrDefault(c.Key)).Select(c => $"<={c.Key}: {c.Value - before.GetValueOrDefault(c.Key):0}"));

    /// <summary>Where the time of the moves goes: medians over the segments.</summary>
    private static string Phases(string name, IReadOnlyList<MigrationStatus> moves, TimeSpan asked)
    {
        var began = moves.Min(m => m.Log[0].UnixMs);
        string At(Func<PhaseEntry, bool> of)
        {
            var at = moves.Select(m => m.Log.FirstOrDefault(of)?.UnixMs - began).OfType<long>().Order().ToList();
            return at.Count == 0 ? "-" : string.Create(CultureInfo.InvariantCulture, $"{at[at.Count / 2]}..{at[^1]}");
        }

        return string.Create(
            CultureInfo.InvariantCulture,
            $"  {name}: asked for {moves.Count} moves in {asked.TotalMilliseconds:0} ms; ms from the first to (median..last): admitted {At(e => e.Reason == "A concurrency slot is free")}, copying {At(e => e.Phase == MigrationPhase.Shadowing)}, equal {At(e => e.Phase == MigrationPhase.Verifying)}, cut over {At(e => e.Phase == MigrationPhase.CuttingOver)}, committed {At(e => e.Phase == MigrationPhase.Retaining)}, cleaning {At(e => e.Phase == MigrationPhase.Cleaning)}, done {At(e => e.Phase == MigrationPhase.Done)}");
    }

    private static async Task<string> IdleAsync()
    {
        using var cluster = new ReshardCluster(1);
        await WaitForClusterAsync(cluster.Clients);
        await cluster.ReadyAsync();
        return await IdleMove.CompareAsync(cluster);
    }

    private static async Task<Row> EngineAsync(Load load, Engine engine, Action<EngineCluster> move)
    {
        using var cluster = new EngineCluster(engine);
        cluster.Create();
        return await MeasureAsync(
            load, cluster.Ports, slot => slot < EngineCluster.MovedSlots, () => Task.CompletedTask, () => Task.Run(() => move(cluster)));
    }

    private static async Task<Row> MeasureAsync(Load load, int[] ports, Func<int, bool> isMoved, Func<Task> warm, Func<Task> move)
    {
        var bytes = await FillAsync(load, ports, isMoved);
        using var clients = new OpenLoad(ports, load.Keys);
        if (warm() is { IsCompletedSuccessfully: false } warming)
        {
            // With a few clients: moves in an idle cluster do not train the pace of cut-overs that applies under load.
            await Task.WhenAll(warming, clients.RunAsync(WarmPerSecond, _ => !warming.IsCompleted));
        }

        var rate = load.PerSecond > 0 ? load.PerSecond : 0.3 * await SaturationAsync(ports, load.Keys);
        if (load.PerSecond > 0)
        {
            // Programs that have just started are slow for a while; finding the rate would have taken longer.
            await clients.RunAsync(rate, t => t.TotalSeconds < WarmSeconds);
        }

        var before = await clients.RunAsync(rate, t => t.TotalSeconds < load.Seconds);
        var time = TimeProvider.System;
        var began = time.GetTimestamp();
        var moving = move();
        var during = clients.RunAsync(rate, t => !moving.IsCompleted);
        await moving;
        var wall = time.GetElapsedTime(began).TotalSeconds;
        var figures = await during;
        var after = await clients.RunAsync(rate, t => t.TotalSeconds < load.Seconds);
        if (clients.Errors.Count > 0)
        {
            Console.WriteLine($"  {clients.Errors.Count} client errors, the first: {clients.Errors.First}");
        }

        return new Row(bytes / 1e6, wall, rate, before, figures, after, [], clients.Errors.Count);
    }

    /// <summary>
    /// Finds what the cluster bears: more and more clients that each wait for their answer, until more of them bring nothing. At a fixed rate it cannot be found: what comes too fast
    /// gathers on the connections, is sent and served many at a time, and a load of 30 % of that rate, where each command comes alone, keeps the nodes' core busy all the time.
    /// </summary>
    private static async Task<double> SaturationAsync(int[] ports, int keys)
    {
        var (best, clients) = (0.0, FirstClients);
        for (; clients <= MostClients; clients *= 2)
        {
            using var load = new OpenLoad(ports, keys, clients);

            // Programs that have just started are slow for a while.
            await load.SaturateAsync(TimeSpan.FromSeconds(2));
            var rate = await load.SaturateAsync(TimeSpan.FromSeconds(3));
            if (rate < WorthMore * best)
            {
                break;
            }

            best = rate;
        }

        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  bears {best:0} op/s, from {clients / 2} clients that each wait for their answer"));
        return best;
    }

    /// <summary>Fills by redis-cli's pipe mode, each node with the keys of its slots; answers the bytes of keys and values that will move.</summary>
    private static async Task<long> FillAsync(Load load, int[] ports, Func<int, bool> isMoved)
    {
        var (small, large) = (new string('s', 100), new string('l', 1024));
        var moved = 0L;
        var files = new Dictionary<int, StringBuilder>();
        var portOf = await SlotPorts.ReadAsync(ports);
        for (var i = 0; i < load.Keys + load.Large; i++)
        {
            var key = i < load.Keys ? $"k{i}" : $"large{i}";
            var value = i < load.Keys ? small : large;
            var slot = Slot.Of(Encoding.ASCII.GetBytes(key));
            moved += isMoved(slot) ? key.Length + value.Length : 0;
            if (!files.TryGetValue(portOf[slot], out var text))
            {
                files[portOf[slot]] = text = new StringBuilder();
            }

            text.Append(CultureInfo.InvariantCulture, $"*3\r\n$3\r\nSET\r\n${key.Length}\r\n{key}\r\n${value.Length}\r\n{value}\r\n");
        }

        foreach (var (port, text) in files)
        {
            await SlotPorts.PipeAsync(port, text.ToString());
        }

        return moved;
    }

    /// <summary>Waits until every slot is served.</summary>
    public static async Task WaitForClusterAsync(int[] ports)
    {
        var time = TimeProvider.System;
        for (var began = time.GetTimestamp(); time.GetElapsedTime(began) < Limit; await Task.Delay(200))
        {
            try
            {
                if (ports.All(p => Peer.Run("redis-cli", ["-p", $"{p}", "CLUSTER", "INFO"], acceptFailure: true).Contains("cluster_state:ok", StringComparison.Ordinal))
                    && (await SlotPorts.ReadAsync(ports)).All(p => p != 0))
                {
                    return;
                }
            }
            catch (Exception e) when (e is IOException or System.Net.Sockets.SocketException)
            {
                // Still starting.
            }
        }

        throw new InvalidOperationException($"The cluster at {string.Join(", ", ports)} did not serve within {Limit.TotalSeconds} s.");
    }

    private sealed record Load(int Keys, int Large, int Seconds, int Batch, int Rate, int PerSecond, int GuardMs);

    private sealed record Row(double Megabytes, double Seconds, double Rate, LoadFigures Before, LoadFigures During, LoadFigures After, IReadOnlyList<double> Pauses, long Errors)
    {
        public double MegabytesPerSecond => Megabytes / Seconds;

        public double Pause(double share) => Pauses.Count == 0 ? 0 : Pauses[(int)((Pauses.Count - 1) * share)];

        public string Text(string name) => string.Create(
            CultureInfo.InvariantCulture,
            $"{name,-10}{Rate,8:0} op/s{Megabytes,9:0.0}{Seconds,9:0.0}{MegabytesPerSecond,8:0.0}   {Of(Before)} | {Of(During)} | {Of(After)}");

        private static string Of(LoadFigures f) => string.Create(CultureInfo.InvariantCulture, $"{f.P50:0.0}/{f.P99:0.0}/{f.Max:0.0}/{f.GapMs:0.0}");
    }
}
