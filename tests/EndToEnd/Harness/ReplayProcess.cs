using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Json;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>A replay of a request log, started as a person starts it. It says about once a second how many requests it has sent.</summary>
internal sealed class ReplayProcess : IAsyncDisposable
{
    // Not SIGINT: a shell ignores it in background jobs, and their children inherit that.
    private const int SigTerm = 15;

    private readonly ConcurrentQueue<string> progress = new();
    private readonly Process process;
    private readonly Task<string> output;

    private ReplayProcess(IEnumerable<string> arguments)
    {
        var own = new DirectoryInfo(AppContext.BaseDirectory);
        var start = new ProcessStartInfo(Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet") { RedirectStandardOutput = true, RedirectStandardError = true };
        string[] all = [Path.Combine(own.Parent!.Parent!.FullName, "ControlPlane", own.Name, "ShardConsole.ControlPlane.dll"), "replay", "--json", .. arguments];
        Array.ForEach(all, start.ArgumentList.Add);
        process = Process.Start(start)!;
        process.ErrorDataReceived += (_, e) => progress.Enqueue(e.Data ?? "");
        process.BeginErrorReadLine();
        output = process.StandardOutput.ReadToEndAsync();
    }

    /// <summary>Starts it.</summary>
    /// <param name="log">The log's file.</param>
    /// <param name="endpoints">Nodes, host:port.</param>
    /// <param name="flags">Of the command.</param>
    public static ReplayProcess Start(string log, IEnumerable<string> endpoints, params IEnumerable<string> flags) =>
        new([log, .. endpoints.SelectMany(e => new[] { "--endpoint", e }), .. flags]);

    /// <summary>Ends when it has sent requests after this call.</summary>
    public async Task SendsOnAsync()
    {
        // What it says next may have been on its way already; the one after that was not.
        var told = Told();
        await Eventually.TrueAsync("the replay sends on", () => Task.FromResult(Told() >= told + 2), () => string.Join('\n', progress));
    }

    /// <summary>Its report, when the log is at its end.</summary>
    public async Task<JsonElement> ReportAsync()
    {
        var text = await output;
        await process.WaitForExitAsync();
        var report = text.Split('\n').LastOrDefault(l => l.StartsWith('{'));
        Assert.True(report is not null, $"{text}\n{string.Join('\n', progress)}");
        return JsonSerializer.Deserialize<JsonElement>(report);
    }

    /// <summary>Lets it send no more, look for what it wrote, and report.</summary>
    public Task<JsonElement> StopAsync()
    {
        Assert.False(process.HasExited, "The replay has ended by itself.");
        _ = kill(process.Id, SigTerm);
        return ReportAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (!process.HasExited)
        {
            process.Kill();
            await process.WaitForExitAsync();
        }

        process.Dispose();
    }

    // Each line is of more requests than the one before.
    private int Told() => progress.Count(l => l.Contains(" sent, log time ", StringComparison.Ordinal) && !l.StartsWith("0 ", StringComparison.Ordinal));

#pragma warning disable SYSLIB1054, CA5392 // one call without marshalling does not need generated code
    [DllImport("libc", SetLastError = true)]
    private static extern int kill(int pid, int signal);
#pragma warning restore SYSLIB1054, CA5392
}
