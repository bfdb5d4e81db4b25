using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>
/// Compiles the handlers of the REST route groups once for all servers of a test program, which saves over a second of CPU for
/// each. The handlers take their services from the request, so the servers share no state.
/// </summary>
internal static class SharedEndpoints
{
    // Compiled handlers keep the JSON options of their server, and those depend on the cluster's capabilities.
    private static readonly ConcurrentDictionary<FleetCapabilities, Lazy<List<Endpoint>>> Compiled = [];

    /// <summary>Replaces the route groups that were mapped. Other endpoints stay, because the hub is bound to its own server.</summary>
    public static void Use(IEndpointRouteBuilder routes, FleetCapabilities can)
    {
        var groups = routes.DataSources.Where(source => source.GetType().DeclaringType == typeof(RouteGroupBuilder)).ToList();
        var endpoints = Compiled.GetOrAdd(can, _ => new(() => [.. groups.SelectMany(group => group.Endpoints)])).Value;
        groups.ForEach(group => routes.DataSources.Remove(group));
        routes.DataSources.Add(new DefaultEndpointDataSource(endpoints));
    }
}
