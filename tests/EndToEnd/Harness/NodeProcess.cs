using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>One node of a cluster under test: its ports and folder stay, its process comes and goes.</summary>
internal sealed class NodeProcess(string name, int[] ports, string folder, IReadOnlyList<string> arguments) : IDisposable
{
    private const int KeptLines = 200;
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(15);
    private readonly ConcurrentQueue<string> output = new();
    private ReusableProcess? process;
    private bool isReusable;

    public string Name => name;

    public int ClientPort => ports[0];

    public int AdminPort => ports[3];

    public string Folder => folder;

    public string PidFile => folder + ".pid";

    public bool IsRunning => process is { HasExited: false };

    /// <summary>Its process id while it runs.</summary>
    public int ProcessId => process!.Id;

    public int ExitCode => process!.ExitCode;

    /// <summary>The group of the system that its next process runs in, by which <see cref="NetworkCut"/> knows its packets; null: the test's own.</summary>
    public int? SystemGroup { get; set; }

    /// <summary>By which its next process gets the cluster key; empty: it has it.</summary>
    public string JoinToken { get; set; } = "";

    /// <summary>Extra environment variables for its next process.</summary>
    public Dictionary<string, string> Variables { get; } = [];

    /// <summary>Gives each of its processes the seeds of its thresholds; empty for the usual ones.</summary>
    public Func<string> Thresholds { get; init; } = () => "";

    /// <summary>Port on which its peers call.</summary>
    public int PeerPort => ports[1];

    /// <summary>Port of its gossip.</summary>
    public int GossipPort => ports[2];

    /// <summary>The last lines that the node wrote.</summary>
    public string Output => string.Join('\n', output.Select(line => $"[{name}] {line}"));

    /// <summary>The native build that is tested instead of <see cref="Program"/>, if a variable names one.</summary>
    public static string? Native => Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_NODE") is { Length: > 0 } path ? path : null;

    /// <summary>The executable and the leading arguments that start a node.</summary>
    public static string[] Command => Native is { } native ? [native] : [Install.Checkout.Dotnet, Program];

    /// <summary>The portable build of the same configuration as this assembly.</summary>
    public static string Program
    {
        get
        {
            var own = new DirectoryInfo(AppContext.BaseDirectory);
            return Path.Combine(own.Parent!.Parent!.FullName, "NodeAgent", own.Name, "ShardConsole.NodeAgent.dll");
        }
    }

    /// <summary>Flags that name the node, its ports and its folder.</summary>
    public static List<string> Flags(string name, int[] ports, string folder)
    {
        string[] flags = ["--client-port", "--peer-port", "--gossip-port", "--admin-port"];
        List<string> all = ["--name", name, "--data", folder, "--pid-file", folder + ".pid"];
        for (var i = 0; i < flags.Length; i++)
        {
            all.AddRange([flags[i], ports[i].ToString(CultureInfo.InvariantCulture)]);
        }

        return all;
    }

    /// <summary>Sets the command line of its next process, and the ports at which that is reached.</summary>
    public void Reconfigure(int[] newPorts, IReadOnlyList<string> newArguments) => (ports, arguments) = (newPorts, newArguments);

    /// <summary>Starts the node; with <paramref name="failpoint"/> it dies or fails where that says.</summary>
    public void Start(string failpoint = "")
    {
        if (output.IsEmpty)
        {
            Evidence.Add(name, () => Output);
        }

        process?.Dispose();
        var thresholds = Thresholds();
        output.Enqueue($"(starts) {failpoint} {thresholds}");
        var variables = new Dictionary<string, string>(Variables)
        {
            ["SHARDCONSOLE_FAILPOINT"] = failpoint,
            ["SHARDCONSOLE_JOIN_TOKEN"] = JoinToken,
            ["SHARDCONSOLE_TEST_THRESHOLDS"] = thresholds,
        };

        isReusable = Native is null && failpoint.Length + thresholds.Length == 0 && Variables.Count == 0 && SystemGroup is null;
        if (isReusable)
        {
            process = ReusableProcess.Start(Program, arguments, variables, Keep, ReusableProcess.NodePool);
            return;
        }

        // setpriv becomes the node: the process id stays.
        string[] prefix = SystemGroup is { } group ? ["setpriv", "--regid", $"{group}", "--clear-groups"] : [];
        string[] command = [.. prefix, .. Command, .. arguments];
        var start = new ProcessStartInfo(command[0], command[1..]);
        foreach (var (variable, value) in variables)
        {
            start.Environment[variable] = value;
        }

        process = ReusableProcess.StartFresh(start, Keep);
    }

    /// <summary>kill -9.</summary>
    public async Task KillAsync()
    {
        output.Enqueue("(killed)");
        process!.Kill();
        await WaitForExitAsync();
    }

    /// <summary>SIGTERM: the node may finish.</summary>
    public async Task TerminateAsync()
    {
        Signal(15);
        await WaitForExitAsync();
    }

    /// <summary>SIGSTOP.</summary>
    public void Pause() => Signal(19);

    /// <summary>SIGCONT.</summary>
    public void Resume() => Signal(18);

    public Task WaitForExitAsync() => Eventually.EndsAsync($"{name} exits", process!.WaitForExitAsync());

    /// <summary>Ends the node when its test is over, and leaves its process to a later test where it can.</summary>
    public Task ReleaseAsync()
    {
        if (!isReusable || process is not { } running)
        {
            Dispose();
            return Task.CompletedTask;
        }

        process = null;
        return running.ReleaseAsync(StopPatience);
    }

    public void Dispose()
    {
        process?.Dispose();
        process = null;
    }

    private void Signal(int signal)
    {
        output.Enqueue($"(signal {signal})");
        isReusable = false;
        process!.Signal(signal);
    }

    private void Keep(string? line)
    {
        if (string.IsNullOrEmpty(line))
        {
            return;
        }

        output.Enqueue(line);
        if (output.Count > KeptLines)
        {
            _ = output.TryDequeue(out _);
        }
    }
}
