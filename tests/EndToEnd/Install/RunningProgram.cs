using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Install;

/// <summary>A child process and its output. Disposing kills it and its children.</summary>
internal sealed class RunningProgram : IDisposable
{
    private const int SigTerm = 15;

    private readonly ConcurrentQueue<string> lines = new();
    private readonly Process process;

    public RunningProgram(string folder, IReadOnlyList<string> command, IEnumerable<KeyValuePair<string, string>>? environment = null)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment ?? [])
        {
            start.Environment[name] = value;
        }

        process = Process.Start(start)!;
        process.OutputDataReceived += Collect;
        process.ErrorDataReceived += Collect;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        Evidence.Add(Path.GetFileName(command[0]), () => Output);
    }

    public int Id => process.Id;

    /// <summary>Standard output and standard error so far, without empty lines.</summary>
    public IReadOnlyCollection<string> Lines => lines;

    public string Output => string.Join('\n', lines);

    /// <summary>Runs a command that has to succeed, and returns its output.</summary>
    public static async Task<string> RunAsync(string folder, params string[] command)
    {
        using var program = new RunningProgram(folder, command);
        Assert.True(await program.WaitForExitAsync() == 0, $"{string.Join(' ', command)} failed:\n{program.Output}");
        return program.Output;
    }

    /// <summary>Skips the test if a tool is not on PATH.</summary>
    public static void SkipWithout(string tool) => Assert.SkipUnless(IsOnPath(tool), $"{tool} is not installed.");

    public static bool IsOnPath(string tool) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, tool)));

    /// <summary>Waits for a condition, and fails at once if the process exits first.</summary>
    public Task UntilAsync(string what, Func<Task<bool>> condition) => Eventually.TrueAsync(
        what,
        () =>
        {
            if (process.HasExited)
            {
                Assert.Fail($"Exit code {process.ExitCode} while waiting for: {what}.\n{Output}");
            }

            return condition();
        },
        () => Output);

    /// <summary>Sends SIGTERM and returns the exit code.</summary>
    public Task<int> StopAsync()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGTERM.");
        Assert.Equal(0, kill(process.Id, SigTerm));
        return WaitForExitAsync();
    }

    public async Task<int> WaitForExitAsync()
    {
        await Eventually.EndsAsync($"{process.StartInfo.FileName} exits", process.WaitForExitAsync());
        return process.ExitCode;
    }

    public void Dispose()
    {
        process.Kill(entireProcessTree: true);
        process.WaitForExit();
        process.Dispose();
    }

    private void Collect(object sender, DataReceivedEventArgs line)
    {
        if (!string.IsNullOrEmpty(line.Data))
        {
            lines.Enqueue(line.Data);
        }
    }

#pragma warning disable SYSLIB1054, CA5392 // one call without marshalling does not need generated code
    [DllImport("libc", SetLastError = true)]
    private static extern int kill(int pid, int signal);
#pragma warning restore SYSLIB1054, CA5392
}
