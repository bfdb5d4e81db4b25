namespace ShardConsole.Bench;

/// <summary>A quota that needs no privilege: a process that has used its share of a period is stopped until the next period.</summary>
internal sealed class DutyCycleQuota : CpuQuota
{
    private const double PeriodSeconds = PeriodMicros / 1e6;
    private const double CheckSeconds = 0.002;

    private readonly IReadOnlyList<int> processIds;
    private readonly double shareSeconds;
    private readonly Thread thread;
    private volatile bool stopping;

    /// <param name="refusal">Why no cgroup is used.</param>
    public DutyCycleQuota(IReadOnlyList<int> processIds, int millicores, string refusal)
    {
        this.processIds = processIds;
        shareSeconds = PeriodSeconds * millicores / 1000;
        Description = $"SIGSTOP/SIGCONT duty cycling (no cgroup: {refusal})";
        thread = new Thread(Run) { IsBackground = true };
        thread.Start();
    }

    /// <inheritdoc/>
    public override string Description { get; }

    /// <inheritdoc/>
    public override void Dispose()
    {
        stopping = true;
        thread.Join();
    }

    private void Run()
    {
        var time = TimeProvider.System;
        var allowed = processIds.Select(id => Native.CpuSeconds(id) + shareSeconds).ToArray();
        var stopped = new bool[allowed.Length];
        var (began, period) = (time.GetTimestamp(), 0L);
        while (!stopping)
        {
            Native.Poll([], CheckSeconds);
            var current = (long)(time.GetElapsedTime(began).TotalSeconds / PeriodSeconds);
            for (var i = 0; i < allowed.Length; i++)
            {
                // As in a cgroup, an overdraft is carried into the next period and an unused share is not.
                var used = Native.CpuSeconds(processIds[i]);
                allowed[i] = current > period ? Math.Min(allowed[i], used) + shareSeconds : allowed[i];
                if (!double.IsNaN(used) && stopped[i] != used >= allowed[i])
                {
                    stopped[i] = !stopped[i];
                    Native.Signal(processIds[i], stopped[i] ? Native.SigStop : Native.SigCont);
                }
            }

            period = current;
        }

        foreach (var id in processIds.Where((_, i) => stopped[i]))
        {
            Native.Signal(id, Native.SigCont);
        }
    }
}
