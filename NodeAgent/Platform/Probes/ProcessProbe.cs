using System.Globalization;
using System.IO.MemoryMappedFiles;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Probes;

/// <summary>The probe of a node in a soak. It counts in a mapped file, so that the counts survive a kill.</summary>
internal sealed class ProcessProbe : IProbe
{
    public const string Variable = "SHARDCONSOLE_TEST_THRESHOLDS";

    private readonly Lock gate = new();
    private readonly PathTally tally;
    private readonly (int Cluster, int Process, string[] Usual) seeds;
    private readonly TimeProvider time;

    private ProcessProbe((int Cluster, int Process, string[] Usual) seeds, MemoryMappedViewAccessor cells, TimeProvider time)
    {
        (this.seeds, this.time) = (seeds, time);
        tally = new PathTally(cell => cells.Write(cell * sizeof(long), cells.ReadInt64(cell * sizeof(long)) + 1));
    }

    /// <param name="text">The cluster's seed, the process's, and the names of any thresholds that keep their usual value.</param>
    /// <returns>Null if the variable is not set.</returns>
    /// <exception cref="StartupException">The value is malformed.</exception>
    public static ProcessProbe? Open(string? text, string dataFolder, TimeProvider time)
    {
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        if (text.Split(',') is not [var first, var second, .. var usual]
            || !int.TryParse(first, CultureInfo.InvariantCulture, out var cluster)
            || !int.TryParse(second, CultureInfo.InvariantCulture, out var process))
        {
            throw new StartupException($"{Variable}: '{text}' is not two seeds, such as 7,12. Only the soak tests set it; unset it.");
        }

        using var file = MemoryMappedFile.CreateFromFile(
            $"{dataFolder}.paths", FileMode.OpenOrCreate, null, PathTally.Paths * PathTally.Paths * sizeof(long));
        return new ProcessProbe((cluster, process, usual), file.CreateViewAccessor(), time);
    }

    public int? SeedOf(string threshold, bool isReplicated) =>
        seeds.Usual.Contains(threshold) ? null : isReplicated ? seeds.Cluster : seeds.Process;

    public void Hit(RarePath path)
    {
        lock (gate)
        {
            tally.Hit(path, (long)time.GetElapsedTime(0).TotalMilliseconds);
        }
    }
}
