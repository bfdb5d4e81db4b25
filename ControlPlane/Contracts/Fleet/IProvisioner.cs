namespace ShardConsole.ControlPlane.Contracts.Fleet;

/// <summary>A request for servers.</summary>
/// <param name="Id">The same for every repetition of the request.</param>
/// <param name="Zones">The wanted zone of each server; empty if the cluster has no zones.</param>
/// <param name="Ticket">What <see cref="IProvisioner.PrepareAsync"/> returned before the first attempt.</param>
internal sealed record ServerRequest(string Id, int Count, IReadOnlyList<string> Zones, string Ticket);

/// <summary>The servers of a request, by the provisioner's names for them.</summary>
/// <param name="Problem">Why the request failed, although the listed servers may run; null if it succeeded.</param>
internal sealed record Delivery(IReadOnlyList<string> Names, string? Problem = null);

/// <summary>The port to whatever starts and stops servers. Every call is idempotent. One caller at a time.</summary>
/// <remarks>Each method may throw a <see cref="ProvisionException"/>.</remarks>
internal interface IProvisioner
{
    /// <summary>Changes nothing. Returns what the provisioner needs to recognise a repeated request, which the caller stores.</summary>
    Task<string> PrepareAsync(CancellationToken cancellation) => Task.FromResult("");

    Task<Delivery> StartAsync(ServerRequest request, CancellationToken cancellation);

    /// <summary>The present "host:port" of a server; null while it has none.</summary>
    Task<string?> LocateAsync(string name, CancellationToken cancellation) => Task.FromResult<string?>(name);

    /// <summary>All servers in the only order in which they can be stopped; null if any order will do.</summary>
    Task<IReadOnlyList<string>?> StopOrderAsync(CancellationToken cancellation) => Task.FromResult<IReadOnlyList<string>?>(null);

    /// <summary>The limits and the host of each server, as far as the provisioner knows them. Safe for concurrent use.</summary>
    Task<IReadOnlyList<ServerRule>> LimitsAsync(CancellationToken cancellation) => Task.FromResult<IReadOnlyList<ServerRule>>([]);

    Task StopAsync(IReadOnlyList<string> names, CancellationToken cancellation);
}

/// <summary>A provisioner failed or refused. The message names the cause and the remedy.</summary>
internal sealed class ProvisionException(string message) : Exception(message)
{
    /// <summary>The same call may succeed later.</summary>
    public bool IsTransient { get; init; }
}
