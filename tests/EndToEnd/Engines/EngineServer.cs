using System.Diagnostics;
using System.Runtime.InteropServices;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>One Valkey or Redis process in a folder of its own.</summary>
internal sealed class EngineServer : IAsyncDisposable
{
    /// <summary>The tests' own user, so that a test can turn the default user off.</summary>
    public const string Admin = "admin";
    public const string AdminPassword = "admin-secret-1";

    private const int SigKill = 9;
    private const int SigCont = 18;
    private const int SigStop = 19;

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-engine-");
    private readonly string program;
    private readonly string[] settings;
    private Process? process;
    private string finalLog = "";

    /// <param name="settings">Lines of the configuration file. {port} and {tls} stand for the server's ports.</param>
    public EngineServer(Engine engine, params string[] settings)
    {
        (Engine, program, this.settings) = (engine, EnginePrograms.Require(engine), settings);
        (Port, BusPort, TlsPort) = FreePorts.Take(3) is var ports ? (ports[0], ports[1], ports[2]) : default;
        Evidence.Add($"{engine} at {Name}", () => Log, async () => IsUp ? (await RunAsync("CLUSTER NODES")).Text! : "killed or stalled");
    }

    public Engine Engine { get; }

    public int Port { get; private set; }

    public int BusPort { get; }

    public int TlsPort { get; }

    public string Id { get; private set; } = "";

    public string Name => $"127.0.0.1:{Port}";

    /// <summary>False while it is killed or stalled.</summary>
    public bool IsUp { get; private set; }

    /// <summary>The CPU time of its main thread.</summary>
    public double CpuMs => long.Parse(File.ReadAllText($"/proc/{process!.Id}/schedstat").Split(' ')[0], null) / 1e6;

    public string Log => Path.Combine(folder.FullName, "log") is var path && File.Exists(path) ? File.ReadAllText(path) : finalLog;

    /// <summary>Sets the cluster state that the server starts with.</summary>
    public void WriteNodesFile(params string[] lines) => File.WriteAllLines(Path.Combine(folder.FullName, "nodes.conf"), lines);

    public async Task StartAsync(bool onNewPort = false)
    {
        Port = onNewPort ? FreePorts.Take(1)[0] : Port;
        string[] lines =
        [
            "bind 127.0.0.1", $"port {Port}", $"cluster-port {BusPort}", $"dir {folder.FullName}", "logfile log", "save \"\"",
            "cluster-enabled yes", "repl-diskless-sync-delay 0", "enable-debug-command yes", "maxmemory 1gb",

            // Long enough that a busy machine causes no failover. Tests that need one ask for it.
            "cluster-node-timeout 60000", "cluster-ping-interval 200", $"user {Admin} on >{AdminPassword} ~* &* +@all",
            Engine == Engine.Redis7 ? "" : "cluster-slot-stats-enabled yes",
            EnginePrograms.ProtectsBus(Engine) ? "cluster-bus-port-protected-mode no" : "",
            .. settings.Select(line =>
                line.Replace("{port}", $"{Port}", StringComparison.Ordinal).Replace("{tls}", $"{TlsPort}", StringComparison.Ordinal)),
        ];
        var file = Path.Combine(folder.FullName, "server.conf");
        await File.WriteAllLinesAsync(
            file, lines.Where(line => Engine != Engine.Redis7 || !line.StartsWith("cluster-ping", StringComparison.Ordinal)));
        process = Process.Start(program, file);
        await Eventually.TrueAsync($"{Name} answers", async () =>
        {
            Assert.False(process.HasExited, process.HasExited && File.Exists(Path.Combine(folder.FullName, "log"))
                ? Log : "It did not start.");
            return (await TryAsync("PING")).Text == "PONG";
        });
        (Id, IsUp) = ((await TryAsync("CLUSTER", "MYID")).Text!, true);
    }

    public async Task<RespConnection> ConnectAsync()
    {
        var connection = await RespConnection.OpenAsync(Port);
        await connection.ExecuteAsync("AUTH", Admin, AdminPassword);
        return connection;
    }

    /// <summary>The reply, which may be an error.</summary>
    public async Task<RespReply> TryAsync(params string[] command)
    {
        using var connection = await ConnectAsync();
        return await connection.ExecuteAsync(command);
    }

    /// <summary>Runs a command whose words are separated by spaces. An error reply fails the test.</summary>
    public async Task<RespReply> RunAsync(string command)
    {
        var reply = await TryAsync(command.Split(' '));
        Assert.False(reply.IsError, $"{Name} answered {command} with {reply}");
        return reply;
    }

    public async Task<ServerInfo> InfoAsync(string section = "everything") => new((await RunAsync($"INFO {section}")).Text!);

    public async Task<IReadOnlyList<NodeEntry>> NodesAsync() => NodeEntry.ParseAll((await RunAsync("CLUSTER NODES")).Text!);

    /// <summary>The atomic migrations that it lists, ended ones too.</summary>
    public async Task<List<EngineJob>> JobsAsync() =>
    [
        .. (await RunAsync(Engine == Engine.Valkey ? "CLUSTER GETSLOTMIGRATIONS" : "CLUSTER MIGRATION STATUS ALL")).Items.Select(job =>
            EngineJob.Parse(
                Engine == Engine.Valkey ? MigrationDialect.Export : MigrationDialect.Import,
                job.Items.Chunk(2).ToDictionary(pair => pair[0].Text!, pair => pair[1].Text ?? ""))),
    ];

    public void Stall() => IsUp = kill(process!.Id, SigStop) != 0;

    public void Resume() => IsUp = kill(process!.Id, SigCont) == 0;

    /// <summary>Ends a fork that a test has slowed down. Redis leaves it running after its job has failed.</summary>
    public void KillFork() => SignalFork(SigKill);

    /// <summary>Stops the fork, so that it ignores the server's request to end.</summary>
    public void StallFork() => SignalFork(SigStop);

    public async Task KillAsync()
    {
        IsUp = false;
        if (process is not null)
        {
            // Killing the process tree would read all of /proc. The server is stopped first, so that it starts no further fork.
            if (!process.HasExited)
            {
                _ = kill(process.Id, SigStop);
                KillFork();
                process.Kill();
            }

            await process.WaitForExitAsync();
            process.Dispose();
            process = null;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        finalLog = Log;
        folder.Delete(recursive: true);
    }

    private void SignalFork(int signal)
    {
        var children = File.ReadAllText($"/proc/{process!.Id}/task/{process.Id}/children");
        foreach (var child in children.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            _ = kill(int.Parse(child, null), signal);
        }
    }

#pragma warning disable SYSLIB1054, CA5392 // one call without marshalling does not need generated code
    [DllImport("libc", SetLastError = true)]
    private static extern int kill(int pid, int signal);
#pragma warning restore SYSLIB1054, CA5392
}
