using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>
/// Threads of their own for what computes for seconds: forecasts, plans, replays. On the thread pool such work takes every thread that there is on a small machine,
/// and pages, their keep-alives and the node reports wait behind it. The shared threads yield to all others (5 nicer than the process, where the system is Linux). A parallel loop that is
/// started here runs on them alone. Tasks that are waiting are bounded by their callers: each has one computation at a time.
/// </summary>
internal sealed partial class ComputeThreads : TaskScheduler
{
    private const int Nicer = 5;

    /// <summary>It keeps the priority of the process, or a busy host would delay the plan for a saturated server.</summary>
    private static readonly ComputeThreads Reserved = new(1, nicer: 0);

    private readonly BlockingCollection<Task> tasks = [];

    /// <param name="count">Number of threads; they yield to the one that starts them.</param>
    internal ComputeThreads(int count, int nicer = Nicer)
    {
        MaximumConcurrencyLevel = count;
        for (var i = 0; i < count; i++)
        {
            new Thread(() => Run(nicer)) { IsBackground = true, Name = $"compute-{i}" }.Start();
        }
    }

    /// <summary>The process's threads: as many as it has processors.</summary>
    public static ComputeThreads Shared { get; } = new(Environment.ProcessorCount);

    /// <inheritdoc/>
    public override int MaximumConcurrencyLevel { get; }

    /// <summary>Runs work here, with what it awaits and the parallel loops that it starts on <see cref="TaskScheduler.Current"/>.</summary>
    public static Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellation) =>
        Task.Factory.StartNew(work, cancellation, TaskCreationOptions.DenyChildAttach, Shared).Unwrap();

    /// <inheritdoc cref="RunAsync{T}(Func{Task{T}}, CancellationToken)"/>
    public static Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellation) =>
        Task.Factory.StartNew(work, cancellation, TaskCreationOptions.DenyChildAttach, Shared);

    /// <summary>Runs work that must not queue behind a forecast, which holds all shared threads for as long as it trains.</summary>
    public static Task<T> RunUrgentAsync<T>(Func<T> work, CancellationToken cancellation) =>
        Task.Factory.StartNew(work, cancellation, TaskCreationOptions.DenyChildAttach, Reserved);

    /// <inheritdoc/>
    protected override void QueueTask(Task task) => tasks.Add(task);

    /// <inheritdoc/>
    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => Current == this && TryExecuteTask(task);

    /// <inheritdoc/>
    protected override IEnumerable<Task> GetScheduledTasks() => [.. tasks];

    private void Run(int nicer)
    {
        if (HostSystem.IsLinux)
        {
            // Of the calling thread, which begins with the niceness that the operator gave the process: a fixed one could put it before the others. Refused: it computes at the usual
            // priority, which is right too.
            _ = SetPriority(0, 0, GetPriority(0, 0) + nicer);
        }

        foreach (var task in tasks.GetConsumingEnumerable())
        {
            TryExecuteTask(task);
        }
    }

    [LibraryImport("libc", EntryPoint = "getpriority")]
    private static partial int GetPriority(int which, int who);

    [LibraryImport("libc", EntryPoint = "setpriority", SetLastError = true)]
    private static partial int SetPriority(int which, int who, int priority);
}
