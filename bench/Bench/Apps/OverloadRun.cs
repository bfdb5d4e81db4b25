using System.Text;
using System.Text.Json;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.Bench;

/// <summary>
/// Three tenants of one kind of application overload one of three primaries, under a control plane with default settings and the manual's
/// policy. The primary's capacity is stated so that their measured load is 85 % of it.
/// </summary>
internal sealed class OverloadRun(Engine engine, string kind) : IDisposable
{
    public static readonly string[] Kinds = ["queue", "limiter", "sessions", "cache"];

    private const double Utilisation = 0.85, ComfortZone = 0.7;

    /// <summary>All primaries have to be within their comfort zones for this many windows in a row.</summary>
    private const int CalmWindows = 2;

    private static readonly TimeSpan Window = TimeSpan.FromSeconds(10), Allowed = TimeSpan.FromMinutes(3);
    private static readonly TimeProvider Time = TimeProvider.System;

    private readonly Cleanup cleanup = new();
    private readonly TaskCompletionSource ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly string stopFile = Path.Combine(Peer.Folder, Path.GetRandomFileName());
    private volatile string lastLine = "";

    /// <summary>Returns whether the run passed, and its line of the report.</summary>
    public async Task<(bool Passed, string Text)> RunAsync()
    {
        var cluster = cleanup.Add(new EngineCluster(engine, "--cluster-slot-stats-enabled", "yes", "--maxmemory", "500mb"));
        cluster.Create();
        var (primary, names) = (cluster.Servers[0], Tenants());
        var load = cleanup.Add(
            Peer.Start("node", ["bench/apps/node/overload.js", kind, $"{cluster.Ports[0]}", stopFile, .. names], line: Read));
        if (await Task.WhenAny(ready.Task, load.WaitForExitAsync()) != ready.Task)
        {
            return (false, lastLine);
        }

        await Task.Delay(Window / 2);
        var capacity = (int)(await MillicoresAsync(primary) / Utilisation);
        var console = await StartConsoleAsync(cluster.Ports[0], capacity);
        var named = await FirstCauseAsync(console, cluster.Ports[0]);

        await Checkout.Own.ApplyPolicyAsync(console);
        var (began, calmWindows, after) = (Time.GetTimestamp(), 0, Array.Empty<double>());
        while (calmWindows < CalmWindows && Time.GetElapsedTime(began) < Allowed - Window)
        {
            var hasMoved = await HasMovedAsync(console);
            after = await Task.WhenAll(cluster.Servers.Select(MillicoresAsync));
            calmWindows = hasMoved && after.Max() < ComfortZone * capacity ? calmWindows + 1 : 0;
        }

        var (isRelieved, seconds) = (calmWindows == CalmWindows, (Time.GetElapsedTime(began) - (CalmWindows * Window)).TotalSeconds);
        await File.WriteAllTextAsync(stopFile, "");
        await load.WaitForExitAsync().WaitAsync(Allowed);
        var isNamed = Array.Exists(names, name => named.Contains(name, StringComparison.Ordinal));
        var relief = isRelieved ? $"relieved in {seconds:0} s" : "not relieved";
        return (
            isNamed && isRelieved && lastLine.StartsWith("ok ", StringComparison.Ordinal),
            $"{relief}, to {string.Join('/', after.Select(used => $"{100 * used / capacity:0}"))} % of {capacity} millicores; "
                + $"first cause: {named}; {lastLine}");
    }

    public void Dispose() => cleanup.Dispose();

    private static async Task<double> MillicoresAsync(Peer server)
    {
        var (before, began) = (server.CpuSeconds(), Time.GetTimestamp());
        await Task.Delay(Window);
        return 1000 * (server.CpuSeconds() - before) / Time.GetElapsedTime(began).TotalSeconds;
    }

    // The names of keys take a few polls.
    private static async Task<string> FirstCauseAsync(ConsoleClient console, int port)
    {
        await Task.Delay(3 * Window);
        var causes = (await console.GetAsync($"/api/v1/nodes/{Uri.EscapeDataString($"127.0.0.1:{port}")}/causes")).GetProperty("causes");
        return causes.GetArrayLength() > 0 ? causes[0].GetProperty("summary").GetString()! : "none";
    }

    private static async Task<bool> HasMovedAsync(ConsoleClient console)
    {
        var plans = await console.GetAsync("/api/v1/plans");
        return (plans.ValueKind == JsonValueKind.Array ? plans : plans.GetProperty("items")).EnumerateArray()
            .Any(plan => plan.GetProperty("movesDone").GetInt32() > 0);
    }

    private Task<ConsoleClient> StartConsoleAsync(int port, int capacity)
    {
        var folder = Path.Combine(Peer.Folder, Path.GetRandomFileName());
        string[] command =
        [
            "dotnet", Checkout.Own.ControlPlane, "--data", folder, "--port", "0", "--fleet", "redis", "--redis", $"127.0.0.1:{port}",
            "--node-cpu", $"{capacity}", "--allow-moves",
        ];
        return ConsoleClient.StartAsync(command, folder, Time, started => cleanup.Add(started));
    }

    // A queue and a tenant's sessions need a hash tag. The keys of a limiter and a cache have none.
    private string[] Tenants() =>
    [
        .. Enumerable.Range(1, 100).Select(number => kind is "queue" or "sessions" ? $"{{shop-{number}}}" : $"{kind}:shop-{number}")
            .Where(name => Slot.Of(Encoding.UTF8.GetBytes(name)) < (Slot.Count / 3) - 1).Take(3),
    ];

    private void Read(string line)
    {
        lastLine = line.Length > 0 ? line : lastLine;
        if (line == "ready")
        {
            ready.TrySetResult();
        }
    }
}
