using System.Globalization;

namespace ShardConsole.Shared.Startup;

/// <summary>
/// The CPU and memory that this process may use: the machine's, or less where a cgroup (v1 or v2) or one of its ancestors sets a limit.
/// The runtime's own figures do not serve, since it rounds a quota up to whole cores and reports 75 % of a memory limit.
/// </summary>
public sealed record MachineLimits(int CpuMillicores, long MemoryBytes)
{
    /// <summary>The limits of this process, read once.</summary>
    public static MachineLimits Current { get; } = HostSystem.IsLinux
        ? Read("/", Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)
        : new MachineLimits(1000 * Environment.ProcessorCount, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Reads the limits. A file that is missing or malformed sets no limit.</summary>
    /// <param name="root">The folder that holds proc and sys.</param>
    /// <param name="cores">The cores that the process may run on.</param>
    /// <param name="fallbackMemoryBytes">Used where the system has no /proc/meminfo.</param>
    public static MachineLimits Read(string root, int cores, long fallbackMemoryBytes)
    {
        var quotas = Cgroups(root, "cpu").Select(Quota);
        var cpusets = Cgroups(root, "cpuset").Select(Cpuset);
        var physical = 1024 * Field(Text(root, "proc/meminfo"), "MemTotal:") ?? fallbackMemoryBytes;
        return new MachineLimits(
            (int)quotas.Concat(cpusets).Append(1000L * cores).OfType<long>().Min(),
            Cgroups(root, "memory").SelectMany(Memory).Append(physical).OfType<long>().Min());
    }

    private static long? Quota(string cgroup)
    {
        var (quota, period) = Text(cgroup, "cpu.max").Split(' ') is [var first, var second]
            ? (first, second)
            : (Text(cgroup, "cpu.cfs_quota_us"), Text(cgroup, "cpu.cfs_period_us"));
        return (Positive(quota) * 1000.0 / Positive(period)) is { } millicores ? (long)Math.Max(1, Math.Round(millicores)) : null;
    }

    // A list such as "0-3,8".
    private static long? Cpuset(string cgroup)
    {
        long count = 0;
        var list = Text(cgroup, "cpuset.cpus.effective") is { Length: > 0 } unified ? unified : Text(cgroup, "cpuset.effective_cpus");
        foreach (var range in list.Split(',').Select(part => part.Split('-')))
        {
            if (Number(range[0]) is not { } first || Number(range[^1]) is not { } last || last < first)
            {
                return null;
            }

            count += last - first + 1;
        }

        return 1000 * count;
    }

    // In v1, memory.stat also has the limit of ancestors that a container cannot see.
    private static long?[] Memory(string cgroup) =>
    [
        Positive(Text(cgroup, "memory.max")), Positive(Text(cgroup, "memory.high")), Positive(Text(cgroup, "memory.limit_in_bytes")),
        Field(Text(cgroup, "memory.stat"), "hierarchical_memory_limit"),
    ];

    /// <summary>The folders of the process's cgroup and of its visible ancestors, for one controller.</summary>
    private static IEnumerable<string> Cgroups(string root, string controller)
    {
        // "4:cpu,cpuacct:/path" in v1, "0::/path" in v2. A host may have both, and then v1 has the controller.
        var groups = Text(root, "proc/self/cgroup").Split('\n').Select(line => line.Split(':', 3)).Where(g => g.Length == 3).ToList();
        var legacy = groups.Find(g => g[1].Split(',').Contains(controller));
        if ((legacy ?? groups.Find(g => g[1].Length == 0)) is not [_, _, var path])
        {
            yield break;
        }

        foreach (var line in Text(root, "proc/self/mountinfo").Split('\n'))
        {
            if (line.Split(" - ") is not [var mount, var system] || mount.Split(' ') is not [_, _, _, var top, var folder, ..]
                || system.Split(' ') is not [var type, _, var options]
                || (legacy is null ? type != "cgroup2" : type != "cgroup" || !options.Split(',').Contains(controller)))
            {
                continue;
            }

            // A container's mount starts at its own cgroup, and a mount of another branch says nothing about this process.
            var (own, mounted) = (Names(path), Names(Unescape(top)));
            if (own.Take(mounted.Length).SequenceEqual(mounted) && !own.Contains(".."))
            {
                for (var depth = mounted.Length; depth <= own.Length; depth++)
                {
                    yield return Path.Join([root, Unescape(folder), .. own[mounted.Length..depth]]);
                }
            }
        }
    }

    private static string[] Names(string path) => path.Split('/', StringSplitOptions.RemoveEmptyEntries);

    private static string Unescape(string path) =>
        path.Replace(@"\040", " ", StringComparison.Ordinal).Replace(@"\134", @"\", StringComparison.Ordinal);

    private static long? Field(string text, string name) => text.Split('\n')
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .Where(words => words.Length > 1 && words[0] == name).Select(words => Positive(words[1])).FirstOrDefault();

    // "max" and -1 mean no limit.
    private static long? Positive(string text) => Number(text) is > 0 and var number ? number : null;

    private static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string Text(string folder, string file)
    {
        var path = Path.Join(folder, file);
        try
        {
            return File.Exists(path) ? File.ReadAllText(path).Trim() : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
