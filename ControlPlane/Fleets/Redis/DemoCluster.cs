using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>
/// Three Valkey primaries on this machine for the demo, and those that a resize adds. Each is named after its folder, which is kept, so
/// a later start finds the same cluster.
/// </summary>
internal sealed class DemoCluster(string dataFolder, int basePort) : IProvisioner, IAsyncDisposable
{
    private const string Program = "valkey-server";
    private const string Prefix = "valkey-";
    private const int Primaries = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<int, (NodeProcess Process, ServerAddress Address, int BusPort)> servers = new();

    /// <summary>The value for <see cref="RedisOptions.Seeds"/>.</summary>
    public string Seeds => string.Join(',', Enumerable.Range(1, Primaries).Select(number => servers[number].Address));

    /// <param name="basePort">Server i listens on this port plus i, and its bus 100 above that. 0 picks free ports.</param>
    /// <exception cref="StartupException">valkey-server is missing, or does not start.</exception>
    public static async Task<DemoCluster> StartAsync(string dataFolder, int basePort, TimeProvider time, CancellationToken cancellation)
    {
        var cluster = new DemoCluster(dataFolder, basePort);
        try
        {
            await cluster.BootstrapAsync(time, cancellation);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public Task<string> PrepareAsync(CancellationToken cancellation) => Task.FromResult(Text(servers.Keys.Max()));

    public async Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation)
    {
        var numbers = Enumerable.Range(int.Parse(request.Ticket, CultureInfo.InvariantCulture) + 1, request.Count).ToList();
        await LaunchAsync([.. numbers.Except(servers.Keys)]);
        return new Delivery(numbers.ConvertAll(number => Prefix + Text(number)));
    }

    public Task<string?> LocateAsync(string name, CancellationToken cancellation) =>
        Task.FromResult(servers.TryGetValue(NumberOf(name), out var server) ? server.Address.ToString() : null);

    public async Task StopAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        foreach (var number in names.Select(NumberOf).Where(servers.ContainsKey))
        {
            await StopAsync(number);
            Directory.Delete(FolderOf(number), recursive: true);
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(servers.Keys.Select(StopAsync));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static int NumberOf(string name) =>
        int.TryParse(name.AsSpan(name.LastIndexOf('-') + 1), CultureInfo.InvariantCulture, out var number) ? number : 0;

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        int[] ports = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(listener => listener.Dispose());
        return ports;
    }

    private string FolderOf(int number) => Path.Combine(dataFolder, Prefix + Text(number));

    private async Task StopAsync(int number)
    {
        if (servers.TryRemove(number, out var server))
        {
            await server.Process.StopAsync(TimeSpan.FromSeconds(5));
            server.Process.Dispose();
        }
    }

    private async Task BootstrapAsync(TimeProvider time, CancellationToken cancellation)
    {
        var kept = Directory.GetDirectories(dataFolder, $"{Prefix}*").Select(NumberOf).Where(number => number > 0);
        await LaunchAsync([.. Enumerable.Range(1, Primaries).Union(kept)]);
        var access = new RedisAccess(new RedisOptions { Seeds = Seeds }, TimeSpan.FromSeconds(5), time);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100), time);
        var (began, problem) = (time.GetTimestamp(), "its servers did not find each other");
        while (await timer.WaitForNextTickAsync(cancellation) && time.GetElapsedTime(began) < Patience)
        {
            try
            {
                if (Array.TrueForAll(await Task.WhenAll(servers.Keys.Select(n => JoinAsync(n, access, cancellation))), isOk => isOk))
                {
                    return;
                }
            }
            catch (ServerException e)
            {
                problem = e.Message;
            }
        }

        throw new StartupException($"The demo's Valkey Cluster did not start ({problem}). See the file \"log\" in {dataFolder}/valkey-1.");
    }

    private async Task LaunchAsync(int[] numbers)
    {
        var ports = basePort == 0 ? FreePorts(2 * numbers.Length).Chunk(2)
            : numbers.Select(n => new[] { basePort + n, basePort + n + 100 });
        foreach (var (number, pair) in numbers.Zip(ports))
        {
            await LaunchAsync(number, FolderOf(number), pair[0], pair[1]);
        }
    }

    private async Task LaunchAsync(int number, string folder, int port, int busPort)
    {
        // A killed control plane leaves its servers running.
        var pidFile = Path.Combine(Directory.CreateDirectory(folder).FullName, "pid");
        using (var orphan = NodeProcess.Find(pidFile, folder))
        {
            await (orphan?.StopAsync(Patience) ?? Task.CompletedTask);
        }

        string[] arguments =
        [
            "--bind", "127.0.0.1", "--port", Text(port), "--cluster-port", Text(busPort), "--dir", folder, "--pidfile", pidFile,
            "--logfile", "log", "--save", "", "--set-proc-title", "no", "--cluster-enabled", "yes", "--cluster-slot-stats-enabled", "yes",
            "--cluster-allow-replica-migration", "no", "--maxmemory", "1gb",
        ];
        try
        {
            servers[number] = (NodeProcess.Of(Process.Start(Program, arguments)), new ServerAddress("127.0.0.1", port), busPort);
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new StartupException(
                $"--demo --fleet redis needs {Program} 9 or later on the PATH ({(e.NativeErrorCode == 2 ? "not found" : e.Message)}). "
                + "Install Valkey, or run --demo alone for a cluster of ShardConsole's own nodes.");
        }
    }

    /// <summary>Gives a new founder its share of the slots, and introduces each member to the founders. True once it serves.</summary>
    private async Task<bool> JoinAsync(int number, RedisAccess access, CancellationToken cancellation)
    {
        using var server = await ServerConnection.OpenAsync(servers[number].Address, access, cancellation);
        var view = NodeEntry.ParseAll((await server.AskAsync("CLUSTER", "NODES")).ToString());
        if (view is [{ Slots.Count: 0 }])
        {
            // An interrupted resize joins or stops its own servers.
            if (number > Primaries)
            {
                return true;
            }

            await server.AskAsync("CLUSTER", "SET-CONFIG-EPOCH", number).OrErrorAsync();
            await server.AskAsync("CLUSTER", "ADDSLOTSRANGE", (number - 1) * Slot.Count / Primaries, (number * Slot.Count / Primaries) - 1);
        }

        // The ports differ with each start.
        var missing = Enumerable.Range(1, Primaries).Select(n => servers[n]).Where(s => !view.Any(l => l.Port == s.Address.Port)).ToList();
        await Task.WhenAll(missing.Select(s => server.AskAsync("CLUSTER", "MEET", "127.0.0.1", s.Address.Port, s.BusPort)));
        return missing.Count == 0 && !view.Any(line => line.InHandshake)
            && new ServerInfo((await server.AskAsync("CLUSTER", "INFO")).ToString())["cluster_state"] == "ok";
    }
}
