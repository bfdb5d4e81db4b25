using System.Globalization;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Fleets.Provisioning;

/// <summary>Starts and stops servers through the operator's program. A server's name is its address.</summary>
internal sealed class CommandProvisioner(ScalingOptions options, TimeProvider time) : IProvisioner
{
    private readonly ExternalCommand command = new("--provision-command", options.Command, options, time);

    public async Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation)
    {
        var (output, problem) = await RunAsync(
            ["start", request.Id, request.Count.ToString(CultureInfo.InvariantCulture)], request.Zones, cancellation);
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).ToLookup(IsAddress);
        problem ??= lines[false]
            .Select(line => $"{command.Path} start printed \"{ExternalCommand.Quote(line)}\", which is not HOST:PORT.").FirstOrDefault();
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

    private async Task<(string Output, string? Problem)> RunAsync(
        string[] arguments, IReadOnlyList<string> zones, CancellationToken cancellation)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(options.DeadlineSeconds), time);
        return await command.RunAsync(arguments, zones, deadline.Token, cancellation);
    }
}
