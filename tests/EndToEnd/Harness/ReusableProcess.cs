using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>
/// A process that runs a node or a control plane. Most of a short run's CPU time is JIT compilation, so a process that its test leaves
/// running is stopped by SIGTERM and runs the program again for a later test (see <see cref="StartupHook"/>).
/// A process that a test kills or terminates really ends, and so does every process on Windows, which has no SIGTERM.
/// </summary>
internal sealed class ReusableProcess : IDisposable
{
    public const string HookVariable = "DOTNET_STARTUP_HOOKS";
    public const string NodePool = "node";
    public const string Returned = "The entry point returned ";

    private const int SigTerm = 15;

    private static readonly ConcurrentDictionary<string, ConcurrentStack<ReusableProcess>> Idle = [];

    private readonly Process process;
    private readonly string? pool;
    private volatile Action<string> log;
    private volatile TaskCompletionSource<bool>? release;

    private ReusableProcess(ProcessStartInfo start, string? pool, Action<string> log)
    {
        (this.pool, this.log) = (pool, log);
        (start.RedirectStandardInput, start.RedirectStandardOutput, start.RedirectStandardError) = (true, true, true);
        process = Process.Start(start)!;
        process.OutputDataReceived += (_, e) => OnOutput(e.Data);
        process.ErrorDataReceived += (_, e) => this.log(e.Data ?? "");
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
    }

    public int Id => process.Id;

    public bool HasExited => process.HasExited;

    public int ExitCode => process.ExitCode;

    /// <summary>Starts a node that is never reused, for settings that outlive a run of the program.</summary>
    public static ReusableProcess StartFresh(ProcessStartInfo start, Action<string> log) => new(start, null, log);

    /// <param name="pool">Only runs with the same name share a process.</param>
    public static ReusableProcess Start(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string> variables, Action<string> log, string pool)
    {
        if (!IdleOf(pool).TryPop(out var taken) || taken.HasExited)
        {
            var start = new ProcessStartInfo(Install.Checkout.Dotnet, [program]);
            start.Environment[HookVariable] = typeof(StartupHook).Assembly.Location;
            taken = new ReusableProcess(start, pool, log);
        }

        (taken.log, taken.release) = (log, null);
        taken.process.StandardInput.WriteLine(JsonSerializer.Serialize(new { arguments, variables }));
        return taken;
    }

    public void Signal(int signal)
    {
        Assert.SkipUnless(HostSystem.IsLinux, "This test sends signals by Linux's numbers.");
        Assert.Equal(0, kill(process.Id, signal));
    }

    public void Kill(bool entireProcessTree = false) => process.Kill(entireProcessTree);

    public Task WaitForExitAsync(CancellationToken cancellation = default) => process.WaitForExitAsync(cancellation);

    /// <summary>Stops the program, and keeps the process if it stopped cleanly in time. The caller must not use it afterwards.</summary>
    public async Task ReleaseAsync(TimeSpan patience)
    {
        var stopped = release = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!OperatingSystem.IsWindows() && !process.HasExited && kill(process.Id, SigTerm) == 0
            && await Task.WhenAny(stopped.Task, process.WaitForExitAsync(), Task.Delay(patience)) == stopped.Task && await stopped.Task)
        {
            IdleOf(pool!).Push(this);
            return;
        }

        Dispose();
    }

    public void Dispose()
    {
        if (!process.HasExited)
        {
            // Finding the children reads all of /proc, and a node has none.
            process.Kill(entireProcessTree: pool is not (null or NodePool));
            process.WaitForExit();
        }

        process.Dispose();
    }

    private static ConcurrentStack<ReusableProcess> IdleOf(string pool) => Idle.GetOrAdd(pool, _ => []);

    private void OnOutput(string? line)
    {
        if (line?.StartsWith(Returned, StringComparison.Ordinal) != true)
        {
            log(line ?? "");
        }
        else if (release is { } stopped)
        {
            stopped.TrySetResult(line == $"{Returned}0");
        }
        else
        {
            // At the end of its input the process exits with the program's code.
            process.StandardInput.Close();
        }
    }

#pragma warning disable SYSLIB1054, CA5392 // one call without marshalling does not need generated code
    [DllImport("libc", SetLastError = true)]
    private static extern int kill(int pid, int signal);
#pragma warning restore SYSLIB1054, CA5392
}
