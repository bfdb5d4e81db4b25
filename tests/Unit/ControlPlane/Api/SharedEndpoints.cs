using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>
/// Compiles the handlers of the REST route groups once for all <see cref="ApiServer"/> instances, which saves over a second of CPU for
/// each. The handlers take their services from the request, so the servers share no state.
/// </summary>
internal static class SharedEndpoints
{
    private static readonly Lock Gate = new();
    private static List<Endpoint>? compiled;

    /// <summary>Replaces the route groups that were mapped. Other endpoints stay, because the hub is bound to its own server.</summary>
    public static void Use(IEndpointRouteBuilder routes)
    {
        var groups = routes.DataSources.Where(source => source.GetType().DeclaringType == typeof(RouteGroupBuilder)).ToList();
        lock (Gate)
        {
            compiled ??= [.. groups.SelectMany(group => group.Endpoints)];
        }

        groups.ForEach(group => routes.DataSources.Remove(group));
        routes.DataSources.Add(new DefaultEndpointDataSource(compiled));
    }
}
