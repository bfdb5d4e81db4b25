using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.LocalCluster;

/// <summary>One running node program: started here, or found running after this program was killed.</summary>
internal sealed class NodeProcess : IDisposable
{
    private const int SigTerm = 15;
    private static readonly TimeSpan FileTimeResolution = TimeSpan.FromSeconds(2);

    private readonly Process process;

    private NodeProcess(Process process, bool adopted)
    {
        this.process = process;
        Adopted = adopted;
    }

    /// <summary>True when the process was already running.</summary>
    public bool Adopted { get; }

    /// <summary>The command line of an adopted process; null where the system does not show it.</summary>
    public IReadOnlyList<string>? Arguments { get; private init; }

    /// <summary>Operating system's id.</summary>
    public int Id => process.Id;

    /// <summary>Exit code, or null where it cannot be known (an adopted process is not our child).</summary>
    public int? ExitCode => Adopted ? null : process.ExitCode;

    /// <summary>Starts the node program. Its output goes to <paramref name="log"/> line by line.</summary>
    /// <exception cref="StartupException">The system cannot start it.</exception>
    public static NodeProcess Start(string agentPath, IReadOnlyList<string> arguments, Action<string> log)
    {
        string[] command = [.. AgentProgram.Command(agentPath), .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,

            // NodeLine reads text. The control plane logs each line again, in its own format.
            Environment = { ["SHARDCONSOLE_LOG_FORMAT"] = ConsoleLog.Text },
        };
        var process = Begin(start);
        process.OutputDataReceived += (_, e) => Forward(e.Data, log);
        process.ErrorDataReceived += (_, e) => Forward(e.Data, log);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new NodeProcess(process, adopted: false);
    }

    /// <summary>Wraps a process that the caller has started.</summary>
    public static NodeProcess Of(Process process) => new(process, adopted: false);

    /// <summary>The node that runs on <paramref name="folder"/> by its pid file, or null. The command line is compared, since a process id can come back.</summary>
    public static NodeProcess? Find(string pidFile, string folder) => Find(pidFile, folder, HostSystem.IsLinux);

    /// <summary>Without /proc the start time is compared: a process that has reused the id is younger than the pid file.</summary>
    internal static NodeProcess? Find(string pidFile, string folder, bool hasProcFs) =>
        FindByPidFile(pidFile, folder, hasProcFs) ?? (hasProcFs ? FindStarting(pidFile) : null);

    /// <summary>Ends when the process has ended.</summary>
    public Task WaitForExitAsync(CancellationToken cancellation) => process.WaitForExitAsync(cancellation);

    /// <summary>Asks the process to stop, waits, then kills it.</summary>
    public async Task StopAsync(TimeSpan patience)
    {
        if (process.HasExited)
        {
            return;
        }

        if (OperatingSystem.IsWindows())
        {
            // Windows has no SIGTERM. The node recovers as after a crash.
            process.Kill();
        }
        else
        {
            _ = kill(process.Id, SigTerm);
        }

        using var limit = new CancellationTokenSource(patience);
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => process.Dispose();

    private static NodeProcess? FindByPidFile(string pidFile, string folder, bool hasProcFs)
    {
        try
        {
            if (!File.Exists(pidFile) || ParseId(File.ReadAllText(pidFile).Split('\n')[0]) is not { } id)
            {
                return null;
            }

            using var found = Process.GetProcessById(id);
            var arguments = hasProcFs ? ArgumentsOf(id) : null;
            var isNode = arguments?.Contains(folder)
                ?? found.StartTime.ToUniversalTime() <= File.GetLastWriteTimeUtc(pidFile) + FileTimeResolution;
            return isNode ? new NodeProcess(Process.GetProcessById(id), adopted: true) { Arguments = arguments } : null;
        }
        catch (Exception e) when (IsGoneOrForeign(e))
        {
            return null;
        }
    }

    /// <summary>A server takes its folder and its ports before it writes its pid file, and loading its data can take minutes.</summary>
    private static NodeProcess? FindStarting(string pidFile)
    {
        static string? MountsOf(int id) => new FileInfo($"/proc/{id}/ns/mnt").LinkTarget;

        foreach (var id in Directory.EnumerateDirectories("/proc").Select(path => ParseId(Path.GetFileName(path))).OfType<int>())
        {
            try
            {
                // The same path in a container is another file.
                var arguments = ArgumentsOf(id);
                if (arguments.Zip(arguments.Skip(1)).Any(pair => pair.First is "--pid-file" or "--pidfile" && pair.Second == pidFile)
                    && MountsOf(id) == MountsOf(Environment.ProcessId))
                {
                    return new NodeProcess(Process.GetProcessById(id), adopted: true) { Arguments = arguments };
                }
            }
            catch (Exception e) when (IsGoneOrForeign(e))
            {
                // It is not the node.
            }
        }

        return null;
    }

    private static int? ParseId(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : null;

    private static string[] ArgumentsOf(int id) => File.ReadAllText($"/proc/{id}/cmdline").Split('\0');

    private static bool IsGoneOrForeign(Exception e) =>
        e is IOException or ArgumentException or UnauthorizedAccessException or InvalidOperationException
            or System.ComponentModel.Win32Exception;

    private static void Forward(string? line, Action<string> log)
    {
        if (!string.IsNullOrEmpty(line))
        {
            log(line);
        }
    }

    private static Process Begin(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new StartupException($"{start.FileName} cannot be started ({e.Message}). Reinstall ShardConsole, or set LocalCluster:AgentPath.");
        }
    }

#pragma warning disable SYSLIB1054, CA5392 // one call without marshalling does not need generated code
    [DllImport("libc", SetLastError = true)]
    private static extern int kill(int pid, int signal);
#pragma warning restore SYSLIB1054, CA5392
}
