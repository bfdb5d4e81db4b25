namespace ShardConsole.EndToEnd.Engines;

/// <summary>Stops a server whenever it has used up its share of each 100 ms, as a cgroup's quota would. That needs no privilege.</summary>
internal sealed class Throttle : IDisposable
{
    private const int PeriodMs = 100;

    private readonly ManualResetEventSlim ending = new();
    private readonly Thread thread;

    public Throttle(EngineServer server, int millicores) => (thread = new Thread(() => Run(server, millicores))).Start();

    public void Dispose()
    {
        ending.Set();
        thread.Join();
        ending.Dispose();
    }

    private void Run(EngineServer server, int millicores)
    {
        var (began, start) = (TimeProvider.System.GetTimestamp(), server.CpuMs);
        long Elapsed() => (long)TimeProvider.System.GetElapsedTime(began).TotalMilliseconds;

        while (!ending.Wait(1))
        {
            var periods = 1 + (Elapsed() / PeriodMs);
            var quota = PeriodMs * millicores / 1000.0;
            var left = (periods * quota) - (server.CpuMs - start);

            // Time that was not used is lost with its period.
            start -= Math.Max(0, left - quota);
            if (left < 0)
            {
                server.Stall();
                ending.Wait((int)(PeriodMs - (Elapsed() % PeriodMs)));
                server.Resume();
            }
        }
    }
}
