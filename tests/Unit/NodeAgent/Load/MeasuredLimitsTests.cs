using ShardConsole.NodeAgent.Load;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class MeasuredLimitsTests
{
    private const long MiB = 1 << 20;

    private readonly ThreadLimit cpu = new();
    private readonly DiskLimit disk = new();

    [Fact]
    public void A_thread_that_does_two_fifths_of_the_work_saturates_at_two_and_a_half_cores()
    {
        Repeat(100, () => cpu.Add(30, 29));
        Repeat(14, () => cpu.Add(1000, 400));
        Assert.Equal(0, cpu.Millicores);

        cpu.Add(1000, 400);
        Assert.Equal(2500, cpu.Millicores);
    }

    [Fact]
    public void The_thread_limit_ignores_noise_and_idle_time_but_follows_another_workload()
    {
        Repeat(15, () => cpu.Add(1000, 400));
        Repeat(500, () => cpu.Add(1000, 370));
        Repeat(5000, () => cpu.Add(20, 19));
        Assert.Equal(2500, cpu.Millicores);

        Repeat(1000, () => cpu.Add(1000, 800));
        Assert.InRange(cpu.Millicores, 1200, 1450);
    }

    [Theory]
    [InlineData(2000)]
    [InlineData(10)]
    public void A_writer_that_is_always_busy_with_small_commits_leaves_the_disk_nearly_idle(int commitsPerSecond)
    {
        var bytes = commitsPerSecond * MiB / 64;
        Repeat(100, () => disk.Add(new DiskInterval(1, bytes, commitsPerSecond, 1, 1)));

        Assert.Equal((64 * bytes, true), (disk.BytesPerSecond, disk.IsEstimated));
    }

    [Fact]
    public void Waiting_for_large_commits_measures_the_disk()
    {
        Repeat(10, () => disk.Add(new DiskInterval(1, MiB, 100, 0.05, 0.04)));
        Repeat(3, () => disk.Add(new DiskInterval(1, 50 * MiB, 25, 0.6, 0.5)));

        Assert.Equal((100 * MiB, false), (disk.BytesPerSecond, disk.IsEstimated));
    }

    [Fact]
    public void Commits_that_are_slow_for_want_of_a_core_do_not_measure_the_disk()
    {
        Repeat(100, () => disk.Add(new DiskInterval(1, 2 * MiB, 1, 1, 0.02)));

        Assert.True(disk.IsEstimated);
    }

    [Fact]
    public void A_neighbour_s_burst_does_not_lower_the_capacity_but_a_lasting_slowdown_does()
    {
        Repeat(3, () => disk.Add(new DiskInterval(1, 100 * MiB, 50, 1, 1)));
        Repeat(100, () => disk.Add(new DiskInterval(1, 10 * MiB, 5, 1, 1)));
        Assert.Equal(100 * MiB, disk.BytesPerSecond);

        Repeat(200, () => disk.Add(new DiskInterval(1, 10 * MiB, 5, 1, 1)));
        Assert.Equal(10 * MiB, disk.BytesPerSecond);
    }

    [Fact]
    public void After_a_slow_measurement_small_commits_count_as_half_busy_at_most()
    {
        Repeat(3, () => disk.Add(new DiskInterval(1, 2 * MiB, 1, 1, 1)));
        disk.Add(new DiskInterval(1, 8 * MiB, 500, 1, 1));

        Assert.Equal(16 * MiB, disk.BytesPerSecond);
    }

    [Fact]
    public void A_disk_without_counted_bytes_or_with_few_commits_has_no_capacity()
    {
        Repeat(10, () => disk.Add(new DiskInterval(1, 0, 1000, 1, 1)));
        disk.Add(new DiskInterval(1, 4096, 1, 0.5, 0.5));

        Assert.Equal(0, disk.BytesPerSecond);
    }

    [Fact]
    public void Only_threads_that_serve_are_read_and_each_since_the_last_reading()
    {
        var tasks = Directory.CreateTempSubdirectory("tasks-");
        void Thread(int id, string name, string statistics)
        {
            var folder = tasks.CreateSubdirectory($"{id}").FullName;
            File.WriteAllText(Path.Combine(folder, "comm"), name + "\n");
            File.WriteAllText(Path.Combine(folder, "schedstat"), statistics + "\n");
        }

        var threads = new ServingThreads(tasks.FullName);
        Thread(1, "raft loop", "1000000000 0 5");
        Thread(2, ".NET Tiered Com", "0 0 0");
        Assert.Empty(threads.Read());
        Thread(1, "raft loop", "1500000000 250000000 9");
        Thread(2, ".NET Tiered Com", "900000000 0 0");
        Thread(3, "clients 1", "700000000 0 0");
        Assert.Equal([new ThreadTime("raft loop", 0.5, 0.25)], threads.Read());

        tasks.Delete(recursive: true);
        Assert.Empty(threads.Read());
    }

    private static void Repeat(int count, Action action)
    {
        for (var i = 0; i < count; i++)
        {
            action();
        }
    }
}
