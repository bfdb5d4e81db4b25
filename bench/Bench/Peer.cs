using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace ShardConsole.Bench;

/// <summary>A server process that a benchmark starts, on a folder of its own, and kills at the end.</summary>
internal sealed class Peer : IDisposable
{
    private const int LinesKept = 20;
    private static int nextPort = RandomNumberGenerator.GetInt32(10_000, 30_000);

    private readonly Process process;
    private readonly Queue<string> lastLines = new();
    private bool disposed, isStopping;

    private Peer(Process process) => this.process = process;

    /// <summary>Folder with everything that the benchmarks write; removed at the end.</summary>
    public static string Folder { get; } = Directory.CreateTempSubdirectory("shardconsole-bench-").FullName;

    /// <summary>Removes <see cref="Folder"/> with all that is in it.</summary>
    public static void RemoveFolder() => Directory.Delete(Folder, recursive: true);

    /// <summary>Operating system's id.</summary>
    public int Id => process.Id;

    /// <summary>True while the process runs.</summary>
    public bool IsRunning => !process.HasExited;

    /// <summary>Starts a program, bound to one core where <paramref name="core"/> is given. Its output goes to <paramref name="line"/>; else it is shown where the program ends by itself.</summary>
    public static Peer Start(string program, IEnumerable<string> arguments, int? core = null, Action<string>? line = null)
    {
        var start = new ProcessStartInfo(core is null ? program : "taskset") { RedirectStandardOutput = true, RedirectStandardError = true };
        if (core is { } number)
        {
            start.ArgumentList.Add("-c");
            start.ArgumentList.Add(number.ToString(CultureInfo.InvariantCulture));
            start.ArgumentList.Add(program);
        }

        foreach (var argument in arguments)
        {
            start.ArgumentList.Add(argument);
        }

        var peer = new Peer(new Process { StartInfo = start, EnableRaisingEvents = line is null });
        void Take(string? text)
        {
            if (!string.IsNullOrEmpty(text))
            {
                (line ?? peer.Keep)(text);
            }
        }

        peer.process.OutputDataReceived += (_, e) => Take(e.Data);
        peer.process.ErrorDataReceived += (_, e) => Take(e.Data);
        if (line is null)
        {
            peer.process.Exited += (_, _) => peer.TellEnd(program);
        }

        if (!peer.process.Start())
        {
            throw new InvalidOperationException($"{program} could not be started.");
        }

        peer.process.BeginOutputReadLine();
        peer.process.BeginErrorReadLine();
        return peer;
    }

    /// <summary>The native node that bench/run has built; null if the portable one is measured.</summary>
    public static string? NativeNode => Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_NODE") is { Length: > 0 } path ? path : null;

    /// <summary>Starts one of our nodes.</summary>
    public static Peer StartNode(string[] arguments, int? core = null) =>
        NativeNode is { } native ? Start(native, arguments, core) : Start("dotnet", Product("NodeAgent", arguments), core);

    /// <summary>The portable program that was built beside the benchmarks.</summary>
    public static IEnumerable<string> Product(string project, params string[] arguments)
    {
        var here = new DirectoryInfo(AppContext.BaseDirectory);
        var dll = Path.Combine(here.Parent!.Parent!.FullName, project, here.Name, $"ShardConsole.{project}.dll");
        return [dll, .. arguments];
    }

    /// <summary>Free ports, different each time. They lie below those that the system gives to outgoing connections, which could take one before its server does.</summary>
    public static IReadOnlyList<int> FreePorts(int count)
    {
        var ports = new List<int>();
        while (ports.Count < count)
        {
            var port = Interlocked.Increment(ref nextPort);
            try
            {
                using var listener = new TcpListener(IPAddress.Loopback, port);
                listener.Start();
                ports.Add(port);
            }
            catch (SocketException)
            {
                // Taken.
            }
        }

        return ports;
    }

    /// <summary>Makes <see cref="FreePorts"/> search from this port on.</summary>
    public static void UsePortsFrom(int port) => nextPort = port - 1;

    /// <summary>Programs of the list that are not installed.</summary>
    public static IReadOnlyList<string> Missing(params string[] programs) =>
        [.. programs.Where(p => !(Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, p))))];

    /// <summary>Runs a program to its end and answers its output; throws where it fails, unless that is accepted.</summary>
    public static string Run(string program, IEnumerable<string> arguments, int? core = null, bool acceptFailure = false)
    {
        var text = new List<string>();
        using var peer = Start(program, arguments, core, l =>
        {
            lock (text)
            {
                text.Add(l);
            }
        });
        peer.process.WaitForExit();
        return peer.process.ExitCode == 0 || acceptFailure ? string.Join('\n', text) : throw new InvalidOperationException($"{program} ended with {peer.process.ExitCode}: {string.Join('\n', text)}");
    }

    /// <summary>Completes when the process has ended and its output is read.</summary>
    public Task WaitForExitAsync() => process.WaitForExitAsync();

    /// <summary>CPU time of the process so far, seconds.</summary>
    public double CpuSeconds()
    {
        process.Refresh();
        return process.TotalProcessorTime.TotalSeconds;
    }

    /// <summary>Physical memory of the process: now, and the most so far.</summary>
    public (double Now, double Most) Megabytes()
    {
        process.Refresh();
        return (process.WorkingSet64 / 1e6, process.PeakWorkingSet64 / 1e6);
    }

    /// <summary>Kills the process without asking.</summary>
    public void Dispose()
    {
        if (disposed)
        {
            return;
        }

        disposed = true;
        if (!process.HasExited)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
        }

        process.Dispose();
    }

    private void Keep(string text)
    {
        lock (lastLines)
        {
            lastLines.Enqueue(text);
            if (lastLines.Count > LinesKept)
            {
                lastLines.Dequeue();
            }
        }
    }

    /// <summary>Stops it gracefully.</summary>
    public Task StopAsync()
    {
        isStopping = true;
        Native.Signal(Id, Native.SigTerm);
        return WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
    }

    private void TellEnd(string program)
    {
        if (!disposed && !isStopping)
        {
            lock (lastLines)
            {
                Console.Error.WriteLine($"{program} ended by itself: {string.Join(Environment.NewLine, lastLines)}");
            }
        }
    }
}
