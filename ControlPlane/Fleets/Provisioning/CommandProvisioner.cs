using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Starts and stops servers through the operator's program. A server's name is its address.</summary>
internal sealed class CommandProvisioner : IProvisioner
{
    private const string OwnVariables = "SHARDCONSOLE_";
    private const string ZonesVariable = "SHARDCONSOLE_ZONES";
    private const int KeptChunks = 64, ChunkLength = 4096, MaxQuoted = 200;

    /// <summary>A server that the program leaves running may hold its pipes open, so their end is awaited only this long.</summary>
    private static readonly TimeSpan OutputGrace = TimeSpan.FromSeconds(2);

    private readonly string path;
    private readonly TimeSpan deadline;
    private readonly TimeProvider time;

    /// <exception cref="StartupException">The program is missing or not executable.</exception>
    public CommandProvisioner(ScalingOptions options, TimeProvider time)
    {
        (path, deadline, this.time) = (Path.GetFullPath(options.Command), TimeSpan.FromSeconds(options.DeadlineSeconds), time);
        const UnixFileMode executable = UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
        if (!File.Exists(path) || (!OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & executable) == 0))
        {
            throw new StartupException($"--provision-command {path} is not an executable file. Give the path alone, without arguments.");
        }
    }

    public async Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation)
    {
        var (output, problem) = await RunAsync(
            ["start", request.Id, request.Count.ToString(CultureInfo.InvariantCulture)], request.Zones, cancellation);
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).ToLookup(IsAddress);
        problem ??= lines[false].Select(line => $"{path} start printed \"{Quote(line)}\", which is not HOST:PORT.").FirstOrDefault();
        return new Delivery(
            [.. lines[true]], problem is null ? null : $"{problem} Check for servers that request {request.Id} left running.");
    }

    public async Task StopAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        if ((await RunAsync(["stop", .. names], [], cancellation)).Problem is { } problem)
        {
            throw new ProvisionException(problem);
        }
    }

    // A name is an argument of "stop", so it must not look like an option.
    private static bool IsAddress(string line) => line.LastIndexOf(':') is > 0 and var colon && line[0] != '-'
        && ushort.TryParse(line.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
        && Uri.CheckHostName(line[..colon]) is not UriHostNameType.Unknown and var kind
        && (kind == UriHostNameType.IPv6) == (line[0] == '[');

    private static string Quote(string text) =>
        string.Concat(text.Take(MaxQuoted).Select(c => char.IsControl(c) ? ' ' : c)) + (text.Length > MaxQuoted ? "…" : "");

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

    private async Task<(string Output, string? Problem)> RunAsync(
        string[] arguments, IReadOnlyList<string> zones, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(path, arguments)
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
            return ("", $"{path} cannot be run: {e.Message}");
        }

        process.StandardInput.Close();
        var (output, errors) = (new ConcurrentQueue<string>(), new ConcurrentQueue<string>());
        var reading = Task.WhenAll(ReadAsync(process.StandardOutput, output), ReadAsync(process.StandardError, errors));
        string? failure;
        try
        {
            await process.WaitForExitAsync(cancellation).WaitAsync(deadline, time, cancellation);
            failure = process.ExitCode == 0 ? null : $"exited with code {process.ExitCode}";
        }
        catch (TimeoutException)
        {
            process.Kill(entireProcessTree: true);
            failure = $"did not finish within {deadline.TotalSeconds:0} s (Scaling:DeadlineSeconds)";
        }

        await reading.WaitAsync(OutputGrace, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var last = string.Concat(errors).TrimEnd().Split('\n')[^1].TrimEnd('.');
        return (
            string.Concat(output), failure is null ? null : $"{path} {arguments[0]} {failure}{(last == "" ? "" : $": {Quote(last)}")}.");
    }
}
