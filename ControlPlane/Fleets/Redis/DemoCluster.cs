using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ShardConsole.ControlPlane.Fleets.LocalCluster;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>
/// Three Valkey primaries on this machine, for the demo. Their folders are kept, so a later start finds the same cluster.
/// </summary>
internal sealed class DemoCluster : IAsyncDisposable
{
    private const string Program = "valkey-server";
    private const int Primaries = 3;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly List<NodeProcess> processes = [];
    private readonly List<ServerAddress> addresses = [];

    /// <summary>The value for <see cref="RedisOptions.Seeds"/>.</summary>
    public string Seeds => string.Join(',', addresses);

    /// <param name="basePort">Server i listens on this port plus i, and its bus 100 above that. 0 picks free ports.</param>
    /// <exception cref="StartupException">valkey-server is missing, or does not start.</exception>
    public static async Task<DemoCluster> StartAsync(string dataFolder, int basePort, TimeProvider time, CancellationToken cancellation)
    {
        var cluster = new DemoCluster();
        try
        {
            await cluster.BootstrapAsync(dataFolder, basePort, time, cancellation);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(processes.Select(async process =>
    {
        await process.StopAsync(TimeSpan.FromSeconds(5));
        process.Dispose();
    }));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);

    private static int[] FreePorts(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToList();
        listeners.ForEach(listener => listener.Start());
        int[] ports = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        listeners.ForEach(listener => listener.Dispose());
        return ports;
    }

    private async Task BootstrapAsync(string dataFolder, int basePort, TimeProvider time, CancellationToken cancellation)
    {
        List<int[]> ports = basePort == 0 ? [.. FreePorts(2 * Primaries).Chunk(2)]
            : [.. Enumerable.Range(basePort + 1, Primaries).Select(port => new[] { port, port + 100 })];
        for (var i = 0; i < Primaries; i++)
        {
            await LaunchAsync(Path.Combine(dataFolder, $"valkey-{i + 1}"), ports[i][0], ports[i][1]);
        }

        var access = new RedisAccess(new RedisOptions { Seeds = Seeds }, TimeSpan.FromSeconds(5), time);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100), time);
        var (began, problem) = (time.GetTimestamp(), "its servers did not find each other");
        while (await timer.WaitForNextTickAsync(cancellation) && time.GetElapsedTime(began) < Patience)
        {
            try
            {
                if (Array.TrueForAll(await Task.WhenAll(ports.Select((_, i) => JoinAsync(i, ports, access, cancellation))), isOk => isOk))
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

    private async Task LaunchAsync(string folder, int port, int busPort)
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
        ];
        try
        {
            processes.Add(NodeProcess.Of(Process.Start(Program, arguments)));
            addresses.Add(new ServerAddress("127.0.0.1", port));
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new StartupException(
                $"--demo --fleet redis needs {Program} 9 or later on the PATH ({(e.NativeErrorCode == 2 ? "not found" : e.Message)}). "
                + "Install Valkey, or run --demo alone for a cluster of ShardConsole's own nodes.");
        }
    }

    /// <summary>Gives a new server its share of the slots and introduces it to the others. True once it serves.</summary>
    private async Task<bool> JoinAsync(int index, List<int[]> ports, RedisAccess access, CancellationToken cancellation)
    {
        using var server = await ServerConnection.OpenAsync(addresses[index], access, cancellation);
        var view = NodeEntry.ParseAll((await server.AskAsync("CLUSTER", "NODES")).ToString());
        if (view is [{ Slots.Count: 0 }])
        {
            await server.AskAsync("CLUSTER", "SET-CONFIG-EPOCH", index + 1).OrErrorAsync();
            await server.AskAsync("CLUSTER", "ADDSLOTSRANGE", index * Slot.Count / Primaries, ((index + 1) * Slot.Count / Primaries) - 1);
        }

        // The ports differ with each start.
        var missing = ports.Where(p => !view.Any(line => line.Port == p[0])).ToList();
        await Task.WhenAll(missing.Select(p => server.AskAsync("CLUSTER", "MEET", "127.0.0.1", p[0], p[1])));
        return missing.Count == 0 && !view.Any(line => line.InHandshake)
            && new ServerInfo((await server.AskAsync("CLUSTER", "INFO")).ToString())["cluster_state"] == "ok";
    }
}
