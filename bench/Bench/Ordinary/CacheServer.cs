using System.Net.Sockets;

namespace ShardConsole.Bench;

/// <summary>A Valkey server, or one of our nodes, that keeps its address and folder across restarts.</summary>
internal sealed class CacheServer(string name, OrdinarySettings settings, bool isClustered = true) : IDisposable
{
    public const int MaxMemoryBytes = 128 << 20;

    private readonly int busPort = Peer.FreePorts(1)[0];
    private Peer? process;
    private CpuQuota? quota;
    private volatile int processId;

    public string Name => name;

    public int Port { get; init; } = Peer.FreePorts(1)[0];

    /// <summary>Null for a Valkey server.</summary>
    public Func<Peer>? StartNode { get; init; }

    /// <summary>As the control plane names it.</summary>
    public string Address => StartNode is null ? $"127.0.0.1:{Port}" : name;

    /// <summary>The CPU time since its last start, in seconds of its whole quota; NaN while it is down.</summary>
    public double QuotaSeconds => processId is > 0 and var id ? 1000 * Native.CpuSeconds(id) / settings.QuotaMillicores : double.NaN;

    private string Folder => Path.Combine(Peer.Folder, name);

    public void Start()
    {
        string[] cluster = ["--cluster-enabled", "yes", "--cluster-port", $"{busPort}", "--cluster-slot-stats-enabled", "yes"];
        string[] arguments =
        [
            "--bind", "127.0.0.1", "--port", $"{Port}", "--dir", Directory.CreateDirectory(Folder).FullName, "--save", "",
            "--maxmemory", $"{MaxMemoryBytes}", "--maxmemory-policy", "volatile-lru", "--enable-debug-command", "local",
            "--logfile", Path.Combine(settings.Output, $"valkey-{name}.log"), .. isClustered ? cluster : [],
        ];
        process = StartNode?.Invoke() ?? Peer.Start("valkey-server", arguments, settings.Core, Console.Error.WriteLine);
        processId = process.Id;
    }

    /// <summary>Applies the CPU quota until the server stops. As in a container, its forks share it. Returns the mechanism.</summary>
    public string Limit()
    {
        quota = CpuQuota.Apply([processId], settings.QuotaMillicores, settings.Cgroup);
        return quota.Description;
    }

    public async Task StopAsync(bool keepData = false)
    {
        if (StartNode is null)
        {
            File.Delete(Path.Combine(Folder, "dump.rdb"));
            Query("CONFIG", "SET", "shutdown-on-sigterm", keepData ? "save" : "nosave");
        }

        await process!.StopAsync();
        Dispose();
    }

    /// <summary>Stops the process for a time. The quota is lifted meanwhile, since it may work by signals too.</summary>
    public async Task FreezeAsync(TimeSpan length)
    {
        quota?.Dispose();
        Native.Signal(processId, Native.SigStop);
        await Task.Delay(length);
        Native.Signal(processId, Native.SigCont);
        Limit();
    }

    public List<string> Query(params string[] words)
    {
        using var pipe = new RespPipe(Port);
        return pipe.Query(words);
    }

    /// <summary>Waits until the reply to a command contains a text.</summary>
    public async Task WaitForAsync(string command, string expected)
    {
        var reply = "";
        for (var attempt = 0; attempt < 360; attempt++)
        {
            try
            {
                reply = Query(command.Split(' '))[0];
                if (reply.Contains(expected, StringComparison.Ordinal))
                {
                    return;
                }
            }
            catch (Exception e) when (e is SocketException or IOException or InvalidOperationException)
            {
                reply = e.Message;
            }

            await Task.Delay(500);
        }

        throw new TimeoutException($"{name} did not answer {command} with \"{expected}\" within three minutes; last: {reply}");
    }

    public Task WaitForSyncAsync() =>
        StartNode is null ? WaitForAsync("INFO replication", "master_link_status:up") : WaitForAsync("CLUSTER INFO", "cluster_state:ok");

    public void Dispose()
    {
        processId = 0;
        quota?.Dispose();
        process?.Dispose();
    }
}
