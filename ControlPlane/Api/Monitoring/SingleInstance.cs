using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>The list of instances with SQLite: this one.</summary>
internal sealed class SingleInstance(TimeProvider time, IServer? server = null) : IInstanceQueries
{
    public static readonly string Version = typeof(SingleInstance).Assembly.GetName().Version?.ToString(3) ?? "";

    private readonly DateTimeOffset startedAt = ProcessStart();

    public InstanceList Current()
    {
        var (now, address) = (time.GetUtcNow(), server?.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault() ?? "");
        return new InstanceList(
            SharedDatabase: false, Term: 0, now,
            [new InstanceView(Environment.MachineName, address, Version, InstanceRole.Active, startedAt, now, startedAt)]);
    }

    private static DateTimeOffset ProcessStart()
    {
        using var process = System.Diagnostics.Process.GetCurrentProcess();
        return process.StartTime.ToUniversalTime();
    }
}
