namespace ShardConsole.Bench.RealSize;

/// <summary>Times a PING every 5 ms. The server's CPU time during one tells its own freeze from that of a busy machine.</summary>
internal sealed class StallProbe : IDisposable
{
    private const double LeastStallMs = 20;

    private readonly RespPipe pipe;
    private readonly Worker worker;

    public StallProbe(Server server)
    {
        pipe = new RespPipe(server.Port);
        IsReplica = pipe.Query("INFO", "replication")[0].Contains("role:slave", StringComparison.Ordinal);
        worker = new Worker(0.005, () =>
        {
            var (cpu, began) = (server.CpuMs(), TimeProvider.System.GetTimestamp());
            pipe.Query("PING");
            var waited = TimeProvider.System.GetElapsedTime(began).TotalMilliseconds;
            FreezeMs = Math.Max(FreezeMs, Math.Min(waited, server.CpuMs() - cpu));
            StalledMs += waited >= LeastStallMs ? waited : 0;
        });
    }

    public bool IsReplica { get; }

    public double FreezeMs { get; private set; }

    public double StalledMs { get; private set; }

    public Task StopAsync() => worker.StopAsync();

    public void Dispose() => pipe.Dispose();
}
