namespace ShardConsole.NodeAgent.Redis.Commands.Jobs;

/// <summary>
/// The threads that run jobs. They are not the thread pool's, because a script may keep one for seconds. They start on demand and end
/// when idle. The queue is bounded by its sources: one item per segment, and one per connection. Thread-safe.
/// </summary>
internal sealed class JobWorkers(ClientServices services)
{
    // More than the cores of a small node, so that a few slow scripts do not stop all others.
    private static readonly int MaxThreads = Math.Max(8, Environment.ProcessorCount);
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(60);

    private readonly Queue<Action<JobWorker>> queue = new();
    private readonly List<JobWorker> workers = [];
    private int idle;

    /// <summary>The memory of all Lua states.</summary>
    public long LuaBytes
    {
        get
        {
            lock (queue)
            {
                return workers.Sum(worker => worker.LuaBytes);
            }
        }
    }

    /// <summary>Kills the scripts that have run for that long. False if there is none.</summary>
    public bool KillScripts(TimeSpan minAge)
    {
        lock (queue)
        {
            return workers.Count(worker => worker.TryKill(minAge)) > 0;
        }
    }

    /// <summary>Runs the work on a worker. Never blocks.</summary>
    public void Post(Action<JobWorker> work)
    {
        lock (queue)
        {
            queue.Enqueue(work);
            Monitor.Pulse(queue);
            if (queue.Count > idle && workers.Count < MaxThreads)
            {
                var worker = new JobWorker(services);
                workers.Add(worker);
                idle++;
                new Thread(() => Run(worker)) { IsBackground = true, Name = "job worker" }.UnsafeStart();
            }
        }
    }

    private void Run(JobWorker worker)
    {
        using (worker)
        {
            for (var work = Take(worker, wasBusy: false); work is not null; work = Take(worker, wasBusy: true))
            {
                work(worker);
            }
        }
    }

    private Action<JobWorker>? Take(JobWorker worker, bool wasBusy)
    {
        lock (queue)
        {
            idle += wasBusy ? 1 : 0;
            while (queue.Count == 0 && Monitor.Wait(queue, MaxIdleTime))
            {
            }

            idle--;
            if (!queue.TryDequeue(out var work))
            {
                workers.Remove(worker);
            }

            return work;
        }
    }
}
