using System.Collections.Concurrent;
using System.Globalization;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>The control plane with its local nodes, started as a person starts it, in a folder of its own on free ports.</summary>
internal sealed class ConsoleProcess : IAsyncDisposable
{
    /// <summary>The environment variable with the number of segments of local nodes. Fewer segments make forecasts cheaper.</summary>
    public const string Segments = "SHARDCONSOLE_Node__Segments";

    private readonly ConcurrentQueue<string> output = new();
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-");
    private readonly List<string> arguments;
    private readonly Dictionary<string, string> environment;
    private ReusableProcess process;

    private ConsoleProcess(Dictionary<string, string> environment, Func<string, List<string>> argumentsIn)
    {
        this.environment = environment;
        arguments = argumentsIn(folder.FullName);
        process = Launch();
        Evidence.Add("the control plane", () => Output);
    }

    /// <summary>The program that is tested: the one of the same configuration as this assembly.</summary>
    public static string Program
    {
        get
        {
            var own = new DirectoryInfo(AppContext.BaseDirectory);
            return Path.Combine(own.Parent!.Parent!.FullName, "ControlPlane", own.Name, "ShardConsole.ControlPlane.dll");
        }
    }

    /// <summary>Four days of simulated history instead of fourteen: learning it is most of a simulated cluster's CPU time.</summary>
    public static Dictionary<string, string> ShortHistory => new() { ["SHARDCONSOLE_Simulated__Days"] = "4" };

    /// <summary>Its data folder.</summary>
    public string Folder => folder.FullName;

    /// <summary>All that it wrote.</summary>
    public string Output => string.Join('\n', output);

    /// <summary>The link that creates the administrator.</summary>
    public string SetupLink { get; private set; } = "";

    /// <summary>Starts it and waits for the link.</summary>
    public static Task<ConsoleProcess> StartAsync(params string[] flags) => StartAsync([], flags);

    /// <summary>The same, with environment variables for settings that have no flag. Local nodes inherit them.</summary>
    public static Task<ConsoleProcess> StartAsync(Dictionary<string, string> environment, params string[] flags) =>
        StartAsync(environment, folder => ["--data", folder, "--port", "0", "--base-port", "0", .. flags]);

    /// <summary>The same, with a function that makes the whole command line from a temporary folder.</summary>
    public static async Task<ConsoleProcess> StartAsync(Dictionary<string, string> environment, Func<string, List<string>> argumentsIn)
    {
        var console = new ConsoleProcess(environment, argumentsIn);
        console.SetupLink = await Eventually.ValueAsync(
            "the link of the first sign-in", () => Task.FromResult(console.Lines().Select(Link).FirstOrDefault(l => l is not null)), () => console.Output);
        return console;
    }

    /// <summary>Kills it without warning (SIGKILL), but not its nodes, and starts it again at the same address. Ends when that answers.</summary>
    public async Task KillAndStartAsync()
    {
        process.Kill();
        await process.WaitForExitAsync();
        process.Dispose();
        arguments[arguments.IndexOf("--port") + 1] = new Uri(SetupLink).Port.ToString(CultureInfo.InvariantCulture);
        output.Clear();
        process = Launch();
        await Eventually.TrueAsync("it listens again", () => Task.FromResult(Lines().Any(l => l.StartsWith("Console at", StringComparison.Ordinal))), () => Output);
    }

    /// <summary>Keeps it from running for a time, as a machine without spare CPU would.</summary>
    public async Task PauseAsync(int seconds)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows has no SIGSTOP.");
        using var pause = System.Diagnostics.Process.Start("sh", ["-c", $"kill -STOP {process.Id}; sleep {seconds}; kill -CONT {process.Id}"]);
        await pause.WaitForExitAsync();
    }

    /// <summary>Asks it to stop, which stops its nodes, and removes the folder.</summary>
    public ValueTask DisposeAsync()
    {
        Teardown.DeleteAfter(process.ReleaseAsync(Eventually.Guard), Folder);
        return ValueTask.CompletedTask;
    }

    /// <summary>Fails if the program has ended, so that a wait for a line ends at once.</summary>
    private ConcurrentQueue<string> Lines() => process.HasExited ? throw new InvalidOperationException($"Exit code {process.ExitCode}:\n{Output}") : output;

    private ReusableProcess Launch()
    {
        // On the real clock a look that found nothing would cost a test a minute.
        var variables = new Dictionary<string, string>(environment);
        variables.TryAdd("SHARDCONSOLE_Planning__LookSeconds", "2");

        // Hangfire keeps its logger factory in a static field, and its PostgreSQL storage would meet a disposed one.
        var pool = arguments.Contains("--database") ? Folder : "control plane";
        return ReusableProcess.Start(Program, arguments, variables, output.Enqueue, pool);
    }

    private static string? Link(string line)
    {
        var at = line.StartsWith("First sign-in", StringComparison.Ordinal) ? line.IndexOf("http", StringComparison.Ordinal) : -1;
        return at < 0 ? null : line[at..].Trim();
    }
}
