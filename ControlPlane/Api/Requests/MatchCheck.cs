using System.Reflection;
using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Api.Requests;

/// <summary>Refuses If-Match on a change of something that has no ETag: whoever sends it relies on it, and would overwrite what somebody else has changed.</summary>
internal static class MatchCheck
{
    /// <summary>Name of the header.</summary>
    public const string Header = "If-Match";

    /// <summary>Adds it. Goes after routing and authorization.</summary>
    public static void Use(IApplicationBuilder app) => app.Use((http, next) =>
        http.Request.Headers.IfMatch.Count > 0 && !HttpMethods.IsGet(http.Request.Method) && http.Request.Path.StartsWithSegments("/api/v1") && http.GetEndpoint() is RouteEndpoint endpoint && !Honours(endpoint)
            ? Refusals.Invalid("ifMatch", $"This resource has no ETag to compare with {http.Request.Headers.IfMatch}. Omit the {Header} header. Only plans, limits, settings, policies and constraints have ETags.").ExecuteAsync(http)
            : next(http));

    private static bool Honours(RouteEndpoint endpoint) =>
        endpoint.Metadata.GetMetadata<MethodInfo>()?.GetParameters().Any(p => p.GetCustomAttribute<FromHeaderAttribute>()?.Name == Header) == true;
}
