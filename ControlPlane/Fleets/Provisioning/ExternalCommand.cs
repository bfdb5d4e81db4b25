using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Runs an operator's program without a shell, and keeps the end of its output.</summary>
internal sealed class ExternalCommand
{
    private const string OwnVariables = "SHARDCONSOLE_";
    private const string ZonesVariable = "SHARDCONSOLE_ZONES";
    private const int KeptChunks = 64, ChunkLength = 4096, MaxQuoted = 200;

    /// <summary>A server that the program leaves running may hold its pipes open, so their end is awaited only this long.</summary>
    private static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(2);

    private readonly ScalingOptions options;
    private readonly TimeProvider time;

    /// <exception cref="StartupException">The program is missing or not executable.</exception>
    public ExternalCommand(string flag, string path, ScalingOptions options, TimeProvider time)
    {
        (Path, this.options, this.time) = (System.IO.Path.GetFullPath(path), options, time);
        const UnixFileMode executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (!File.Exists(Path) || (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(Path) & executable) == 0))
        {
            throw new StartupException($"{flag} {Path} is not an executable file. Give the path alone, without arguments.");
        }
    }

    public string Path { get; }

    public static string Quote(string text) =>
        string.Concat(text.Take(MaxQuoted).Select(c => char.IsControl(c) ? ' ' : c)) + (text.Length > MaxQuoted ? "…" : "");

    /// <param name="giveUp">Kills the program and its children.</param>
    /// <param name="cancellation">Leaves it running.</param>
    public async Task<(string Output, string? Problem)> RunAsync(
        string[] arguments, IReadOnlyList<string> zones, CancellationToken giveUp, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(Path, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };

        // The control plane's own variables hold its passwords.
        start.Environment.Keys.Where(name => name.StartsWith(OwnVariables, StringComparison.OrdinalIgnoreCase)).ToList()
            .ForEach(name => start.Environment.Remove(name));
        start.Environment[ZonesVariable] = string.Join(',', zones);

        using var process = new Process { StartInfo = start };
        try
        {
            process.Start();
        }
        catch (Win32Exception e)
        {
            return ("", $"{Path} cannot be run: {e.Message}");
        }

        process.StandardInput.Close();
        var (output, errors) = (new ConcurrentQueue<string>(), new ConcurrentQueue<string>());
        var reading = Task.WhenAll(ReadAsync(process.StandardOutput, output), ReadAsync(process.StandardError, errors));
        string? failure;
        try
        {
            await process.WaitForExitAsync(giveUp).WaitAsync(cancellation);
            failure = process.ExitCode == 0 ? null : $"exited with code {process.ExitCode}";
        }
        catch (OperationCanceledException) when (giveUp.IsCancellationRequested)
        {
            process.Kill(entireProcessTree: true);
            failure = $"did not finish within {options.DeadlineSeconds} s (Scaling:DeadlineSeconds)";
        }

        await reading.WaitAsync(OutputGrace, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var last = string.Concat(errors).TrimEnd().Split('\n')[^1].TrimEnd('.');
        return (
            string.Concat(output), failure is null ? null : $"{Path} {arguments[0]} {failure}{(last == "" ? "" : $": {Quote(last)}")}.");
    }

    private static async Task ReadAsync(StreamReader pipe, ConcurrentQueue<string> chunks)
    {
        var buffer = new char[ChunkLength];
        while (await pipe.ReadAsync(buffer) is > 0 and var read)
        {
            chunks.Enqueue(new string(buffer, 0, read));
            while (chunks.Count > KeptChunks && chunks.Sum(chunk => chunk.Length) > KeptChunks * ChunkLength)
            {
                chunks.TryDequeue(out _);
            }
        }
    }
}
