using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.Shared.Startup;

public sealed class MachineLimitsTests : IDisposable
{
    private const long Physical = 16_000_000 * 1024L;
    private const string Unified = "35 24 0:30 / /sys/fs/cgroup rw,nosuid shared:9 - cgroup2 cgroup2 rw,nsdelegate";

    private readonly DirectoryInfo root = Directory.CreateTempSubdirectory("limits-");

    public MachineLimitsTests() => Write("proc/meminfo", "MemTotal:       16000000 kB\nMemFree:          100 kB");

    public void Dispose() => root.Delete(recursive: true);

    [Theory]
    [InlineData("50000 100000", 500)]
    [InlineData("125000 50000", 2500)]
    [InlineData("max 100000", 8000)]
    [InlineData("6400000 100000", 8000)]
    [InlineData("50000 0", 8000)]
    [InlineData("nonsense", 8000)]
    public void A_quota_counts_as_a_fraction_of_a_core(string quota, int millicores)
    {
        Join("0::/", Unified);
        Write("sys/fs/cgroup/cpu.max", quota);

        Assert.Equal(new MachineLimits(millicores, Physical), Read());
    }

    [Fact]
    public void The_tightest_limit_among_the_ancestors_applies()
    {
        Join("0::/kubepods/pod:1/node", Unified);
        Write("sys/fs/cgroup/kubepods/cpu.max", "75000 100000");
        Write("sys/fs/cgroup/kubepods/memory.max", "9000");
        Write("sys/fs/cgroup/kubepods/pod:1/memory.high", "4000");
        Write("sys/fs/cgroup/kubepods/pod:1/node/cpu.max", "200000 100000");
        Write("sys/fs/cgroup/kubepods/pod:1/node/memory.max", "max");
        Write("sys/fs/cgroup/kubepods/other/cpu.max", "1000 100000");

        Assert.Equal(new MachineLimits(750, 4000), Read());
    }

    [Theory]
    [InlineData("0-1,4", 3000)]
    [InlineData("7", 1000)]
    [InlineData("", 8000)]
    [InlineData("3-1", 8000)]
    public void A_cpuset_limits_the_cores(string cpus, int millicores)
    {
        Join("0::/", Unified);
        Write("sys/fs/cgroup/cpuset.cpus.effective", cpus);

        Assert.Equal(millicores, Read().CpuMillicores);
    }

    [Theory]
    [InlineData("25000", 250)]
    [InlineData("-1", 4000)]
    public void A_v1_container_is_read_at_its_own_mounts(string quota, int millicores)
    {
        Join(
            "5:cpuset:/docker/a\n4:cpu,cpuacct:/docker/a\n3:memory:/docker/a\n0::/",
            "1 0 0:1 /docker/a /cgroups/cpu,cpuacct ro - cgroup cgroup rw,cpu,cpuacct",
            "2 0 0:1 /docker/b /cgroups/neighbour ro - cgroup cgroup rw,cpu,cpuacct",
            "3 0 0:2 /docker/a /cgroups/cpuset ro - cgroup cgroup rw,cpuset",
            @"4 0 0:3 /docker/a /cgroups/my\040memory ro - cgroup cgroup rw,memory",
            Unified);
        Write("cgroups/cpu,cpuacct/cpu.cfs_quota_us", quota);
        Write("cgroups/cpu,cpuacct/cpu.cfs_period_us", "100000");
        Write("cgroups/neighbour/cpu.cfs_quota_us", "1000");
        Write("cgroups/neighbour/cpu.cfs_period_us", "100000");
        Write("cgroups/cpuset/cpuset.effective_cpus", "0-3");
        Write("cgroups/my memory/memory.limit_in_bytes", "9223372036854771712");
        Write("cgroups/my memory/memory.stat", "cache 1\nhierarchical_memory_limit 5000");

        Assert.Equal(new MachineLimits(millicores, 5000), Read());
    }

    [Fact]
    public void Without_proc_the_runtime_s_figures_apply() =>
        Assert.Equal(new MachineLimits(2000, 77), MachineLimits.Read(Path.Combine(root.FullName, "missing"), 2, 77));

    private MachineLimits Read() => MachineLimits.Read(root.FullName, 8, 1);

    private void Join(string cgroups, params string[] mounts)
    {
        Write("proc/self/cgroup", cgroups);
        Write("proc/self/mountinfo", string.Join('\n', mounts));
    }

    private void Write(string file, string text)
    {
        var path = Path.Combine(root.FullName, file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text + "\n");
    }
}
