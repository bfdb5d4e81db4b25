using System.CommandLine;
using System.Net.Sockets;
using System.Text.Json;

namespace ShardConsole.Bench;

/// <summary>Compares what the control plane says of a server's CPU, and promises of a plan, with the kernel's CPU time.</summary>
internal static class TruthBench
{
    private const double AloneSeconds = 3, WatchSeconds = 50, MeasureSeconds = 12;
    private const int Connections = 10_000;

    /// <summary>The stated capacity puts the busiest server here: above the comfort zone, and below saturation.</summary>
    private const double Busiest = 0.85;

    /// <summary>A throttled server gets this share of what it would use.</summary>
    private const double Quota = 0.7;

    private static readonly TimeSpan PlanLimit = TimeSpan.FromMinutes(3);

    public static Command Create()
    {
        var only = Given.Only(
            "One mix or situation, or idle: the cost of watching",
            [.. Mix.All.Select(mix => mix.Name), .. Situation.All.Select(situation => situation.Name), "idle"]);
        var engine = Given.Text("--engine", "", "Only Valkey, only Redis, or our nodes").AcceptOnlyFromAmong("valkey", "redis", "nodes");
        var command =
            new Command("truth", "The model of a server, and the promises of plans, against the kernel's CPU time.") { only, engine };
        command.SetAction((given, _) => RunAsync(given.GetValue(only), given.GetValue(engine)!));
        return command;
    }

    private static async Task<int> RunAsync(string? only, string product)
    {
        List<Engine?> engines = product == "nodes" ? [null]
            : [.. Engine.Installed.Where(e => e.MigratesAtomically && e.Product.StartsWith(product, StringComparison.OrdinalIgnoreCase))];
        if (engines.Count == 0)
        {
            Console.WriteLine($"missing: {Engine.Install}");
            return 1;
        }

        var (results, watching, runs) = (new List<Result>(), new List<double>(), new List<SituationRun>());
        foreach (var engine in engines)
        {
            foreach (var mix in Mix.All.Where(mix => mix.Name == (only ?? mix.Name) && (engine is not null || mix.AppliesToNodes)))
            {
                Console.WriteLine($"\n{engine?.Name ?? "our nodes"}, {mix.Name}");
                results.Add(await RunAsync(engine, mix));
            }

            foreach (var situation in Situation.All.Where(s => s.Name == (only ?? s.Name) && (engine is not null || !s.SkipsNodes)))
            {
                Console.WriteLine($"\n{engine?.Name ?? "our nodes"}, {situation.Name}");
                runs.Add(await SituationRun.RunAsync(engine, situation.Name));
            }

            watching.AddRange(only is null or "idle" ? [await WatchCostAsync(engine)] : []);
        }

        var harmful = results.Count(result => result.IsHarmful);
        Console.WriteLine(
            $"RESULT truth attribution_error={results.Max(r => (double?)r.AttributionError):0} "
            + $"promise_error={results.Max(r => r.PromiseError):0} "
            + $"harmful_plans={harmful} plans={results.Count(r => r.PromiseError is not null)} "
            + $"wrong_causes={runs.Count(r => r.IsWrong)} unnamed={runs.Count(r => r.NamedAfter is null)} "
            + $"needless_plans={runs.Count(r => r.HasNeedlessPlan)} "
            + $"viral_named_s={runs.Where(r => r.Situation.Name == "viral").Max(r => r.NamedAfter):0} "
            + $"watch_percent={watching.Max(w => (double?)w):0.00}");
        var isTrue = runs.TrueForAll(run => run is { NamedAfter: not null, HasNeedlessPlan: false });
        return isTrue && harmful == 0 && watching.TrueForAll(percent => percent < 1) ? 0 : 1;
    }

    private static async Task<Result> RunAsync(Engine? engine, Mix mix)
    {
        using var cleanup = new Cleanup();
        List<TenantLoad> Start(TruthCluster servers, Cleanup owner, bool isOn) =>
            [.. mix.Tenants.Select((tenant, i) => owner.Add(new TenantLoad(tenant, i, servers) { IsOn = isOn }))];
        var cluster = await TruthCluster.StartAsync(engine, cleanup, (trial, owner) => Start(trial, owner, isOn: true), Busiest);
        var loads = Start(cluster, cleanup, isOn: false);
        var (hot, own) = (mix.Tenants[0].ReadsReplica ? 3 : 0, loads.FindAll(load => load.Tenant.Primary == 0));
        var (idle, alone) = ((await cluster.MeasureAsync(AloneSeconds))[hot], new List<double>());
        foreach (var load in own)
        {
            load.IsOn = true;
            alone.Add(Math.Max(0, (await cluster.MeasureAsync(AloneSeconds))[hot] - idle));
            load.IsOn = false;
        }

        loads.ForEach(load => load.IsOn = true);
        var free = await cluster.MeasureAsync(AloneSeconds);
        using var quota = mix.ThrottlesThird ? CpuQuota.Apply([cluster.Servers[2].Id], (int)(Quota * free[2]), null) : null;
        var console = await cluster.WatchAsync();
        await Task.Delay(TimeSpan.FromSeconds(WatchSeconds - (2 * MeasureSeconds)));
        var capacity = Math.Min(1000, (int)((await cluster.MeasureAsync(MeasureSeconds))[hot] / Busiest));
        capacity = await cluster.StateCapacityAsync(console, capacity);
        var before = await cluster.MeasureAsync(MeasureSeconds);

        var causes = await CausesAsync(console, cluster.NameOf(hot));
        double[] said = [.. own.Select(load => causes.Where(c => IsOf(c, load)).Sum(c => c.GetProperty("share").GetDouble()))];
        var errors = said.Zip(alone, (share, truth) => Math.Abs((share / Math.Max(1e-9, said.Sum())) - (truth / alone.Sum()))).ToList();
        Console.WriteLine($"  {before[hot]:0} of {capacity} millicores. Main cause: {causes[0].GetProperty("summary")}");
        Console.WriteLine($"  shares, each tenant alone: {Percents(alone, alone.Sum())}; explained: {Percents(said, said.Sum())}");
        if (mix.ThrottlesThird)
        {
            var third = (await CausesAsync(console, cluster.NameOf(2)))[0].GetProperty("summary");
            Console.WriteLine($"  the third primary has a quota of {Quota * free[2]:0} millicores. Main cause: {third}");
        }

        if (await CarryOutAsync(console) is not { } plan)
        {
            return new Result(100 * errors.Max(), null, false);
        }

        var after = await cluster.MeasureAsync(MeasureSeconds);
        var limits = (await console.GetAsync("/api/v1/nodes")).EnumerateArray()
            .ToDictionary(
                node => $"{node.GetProperty("name")}", node => node.GetProperty("capacity").GetProperty("cpuMillicores").GetInt32());
        var promises = plan.GetProperty("nodes").EnumerateArray()
            .ToDictionary(n => $"{n.GetProperty("name")}", n => n.GetProperty("after"));
        double[] promised = [.. after.Select((_, i) => promises[cluster.NameOf(i)].GetDouble() * limits[cluster.NameOf(i)])];
        Console.WriteLine(
            $"  before: {Percents(before, capacity)}; promised: {Percents(promised, capacity)}; after: {Percents(after, capacity)}");

        // A server at its quota cannot get busier, so what it was given counts.
        var isGiven = mix.ThrottlesThird && plan.GetProperty("moves").EnumerateArray()
            .Any(move =>
                $"{plan.GetProperty("primaries").GetProperty($"{move.GetProperty("move").GetProperty("to")}")}" == cluster.NameOf(2));
        return new Result(
            100 * errors.Max(), promised.Zip(after, (p, a) => 100 * Math.Abs(p - a) / capacity).Max(),
            after.Max() > before.Max() || isGiven);
    }

    /// <summary>Null if the planner has no plan.</summary>
    private static async Task<JsonElement?> CarryOutAsync(ConsoleClient console)
    {
        var began = TimeProvider.System.GetTimestamp();
        var path = $"/api/v1/plans/{(await console.PostAsync("/api/v1/plans", new { })).GetProperty("id")}";
        var plan = await console.GetAsync(path);
        Console.WriteLine($"  {plan.GetProperty("summary").GetProperty("reason")}");
        if (plan.GetProperty("moves").GetArrayLength() + plan.GetProperty("summary").GetProperty("transfers").GetInt32() == 0)
        {
            return null;
        }

        await console.PostAsync($"{path}/approve", new { reason = "benchmark" }, $"{plan.GetProperty("etag")}");
        for (var state = "Approved"; state != "Done";
            state = $"{(await console.GetAsync(path)).GetProperty("summary").GetProperty("state")}")
        {
            await (state is "Approved" or "Running" && TimeProvider.System.GetElapsedTime(began) < PlanLimit ? Task.Delay(500)
                : throw new InvalidOperationException($"The plan is {state}: {(await console.GetAsync(path)).GetProperty("log")}"));
        }

        return plan;
    }

    /// <summary>Per cent of a core, with keys in all slots, two hot slots of 4,000 and a million keys, and many connections.</summary>
    private static async Task<double> WatchCostAsync(Engine? engine)
    {
        using var cleanup = new Cleanup();
        var cluster = await TruthCluster.StartAsync(engine, cleanup, (_, _) => { }, utilisation: 0.02);
        await using (var client = await new PeakCluster(cluster.Servers, cluster.Ports, []).ConnectAsync())
        {
            await Task.WhenAll(Enumerable.Range(0, 60_000).Select(key => client.GetDatabase().StringSetAsync($"key:{key}", key)));
        }

        var stage = cleanup.Add(new Stage(cluster));
        foreach (var (key, neighbours) in cluster.Keys("key:").Zip([4000, 1_000_000]))
        {
            stage.Run(Situation.Fill(key, neighbours));
            stage.Send(50, _ => ["GET", key]);
        }

        // So near its limit, a server is asked for CLIENT LIST all the time.
        if (engine is not null)
        {
            stage.Run([["CONFIG", "SET", "maxclients", $"{Connections + 500}"]]);
            Enumerable.Range(0, Connections).ToList().ForEach(_ => cleanup.Add(new TcpClient("127.0.0.1", cluster.Ports[0])));
        }

        // Our nodes write checkpoints after the fill.
        await Task.Delay(TimeSpan.FromSeconds(2 * MeasureSeconds));
        var without = await cluster.MeasureAsync(3 * MeasureSeconds);
        await cluster.WatchAsync();
        await Task.Delay(TimeSpan.FromSeconds(MeasureSeconds));
        var percent = (await cluster.MeasureAsync(5 * MeasureSeconds)).Zip(without, (with, idle) => (with - idle) / 10).Max();
        await stage.CheckAsync();
        Console.WriteLine($"\n{engine?.Name ?? "our nodes"}: watching costs a server up to {percent:0.00} % of a core.");
        return percent;
    }

    private static async Task<List<JsonElement>> CausesAsync(ConsoleClient console, string server) =>
        [.. (await console.GetAsync($"/api/v1/nodes/{server}/causes")).GetProperty("causes").EnumerateArray()];

    private static bool IsOf(JsonElement cause, TenantLoad load) => load.Slot is { } slot ? $"{cause.GetProperty("slot")}" == $"{slot}"
        : string.Equals($"{cause.GetProperty("command")}", string.Join('|', load.Tenant.Command), StringComparison.OrdinalIgnoreCase);

    private static string Percents(IEnumerable<double> values, double whole) =>
        $"{string.Join('/', values.Select(v => $"{100 * v / whole:0}"))} %";

    /// <param name="PromiseError">Null without a plan.</param>
    private sealed record Result(double AttributionError, double? PromiseError, bool IsHarmful);
}
