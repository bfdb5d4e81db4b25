namespace ShardConsole.Bench;

/// <summary>Limits each of the benchmark's servers to a share of a core, until it is disposed.</summary>
internal abstract class CpuQuota : IDisposable
{
    /// <summary>The accounting period: the default of Linux, Docker and Kubernetes.</summary>
    protected const int PeriodMicros = 100_000;

    /// <summary>The mechanism, for the report.</summary>
    public abstract string Description { get; }

    /// <summary>Uses cgroups, or signals if the system refuses to create one.</summary>
    /// <param name="parent">The cgroup in which to create them; null for this process's own.</param>
    public static CpuQuota Apply(IReadOnlyList<int> processIds, int millicores, string? parent)
    {
        try
        {
            return CgroupQuota.Create(processIds, millicores, parent);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new DutyCycleQuota(processIds, millicores, e.Message);
        }
    }

    /// <inheritdoc/>
    public abstract void Dispose();
}
