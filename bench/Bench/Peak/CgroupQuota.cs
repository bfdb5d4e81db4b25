namespace ShardConsole.Bench;

/// <summary>One child cgroup per process, with a CFS quota. Supports cgroup v1 and v2, and changes no existing cgroup.</summary>
internal sealed class CgroupQuota : CpuQuota
{
    private const string Root = "/sys/fs/cgroup";
    private const string Members = "cgroup.procs";

    private readonly List<string> groups = [];
    private readonly string home;
    private bool isVersion2;

    private CgroupQuota(string home) => this.home = home;

    /// <inheritdoc/>
    public override string Description => isVersion2 ? "cgroup v2 (cpu.max)" : "cgroup v1 (cpu.cfs_quota_us)";

    /// <exception cref="IOException">There is no usable CPU controller.</exception>
    /// <exception cref="UnauthorizedAccessException">The system refuses.</exception>
    public static CgroupQuota Create(IReadOnlyList<int> processIds, int millicores, string? parent)
    {
        var quota = new CgroupQuota(OwnGroup());
        try
        {
            foreach (var id in processIds)
            {
                quota.Add(parent ?? quota.home, id, millicores * (PeriodMicros / 1000));
            }

            return quota;
        }
        catch
        {
            quota.Dispose();
            throw;
        }
    }

    /// <summary>Moves the processes back to where they started, since only an empty cgroup can be removed.</summary>
    public override void Dispose()
    {
        foreach (var group in groups)
        {
            var members = Path.Combine(group, Members);
            foreach (var id in File.Exists(members) ? File.ReadAllLines(members) : [])
            {
                try
                {
                    Write(home, Members, id);
                }
                catch (IOException)
                {
                    // The process ended after it was listed.
                }
            }

            Directory.Delete(group);
        }

        groups.Clear();
    }

    // A line is "id:controllers:path". The v2 line has no controllers, and applies unless v1 has taken "cpu".
    private static string OwnGroup()
    {
        var lines = File.ReadAllLines("/proc/self/cgroup").Select(line => line.Split(':', 3)).ToList();
        var own = lines.Find(line => line[1].Split(',').Contains("cpu")) ?? lines.Find(line => line[1].Length == 0)
            ?? throw new IOException("This system has no CPU controller.");
        return Path.Join(Root, own[1], own[2]);
    }

    // Opens without creating: a control file that is missing must fail.
    private static void Write(string group, string file, string value)
    {
        using var writer = new StreamWriter(new FileStream(Path.Combine(group, file), FileMode.Open, FileAccess.Write));
        writer.Write(value);
    }

    private void Add(string parent, int processId, int quotaMicros)
    {
        if (!File.Exists(Path.Combine(parent, Members)))
        {
            throw new IOException($"{parent} is not a cgroup.");
        }

        var group = Directory.CreateDirectory(Path.Combine(parent, $"shardconsole-bench-{processId}")).FullName;
        groups.Add(group);
        isVersion2 = File.Exists(Path.Combine(group, "cpu.max"));
        if (isVersion2)
        {
            Write(group, "cpu.max", $"{quotaMicros} {PeriodMicros}");
        }
        else if (File.Exists(Path.Combine(group, "cpu.cfs_quota_us")))
        {
            Write(group, "cpu.cfs_period_us", $"{PeriodMicros}");
            Write(group, "cpu.cfs_quota_us", $"{quotaMicros}");
        }
        else
        {
            throw new IOException($"{parent} does not enable the CPU controller for its children; name a cgroup that does with --cgroup.");
        }

        Write(group, Members, $"{processId}");
    }
}
