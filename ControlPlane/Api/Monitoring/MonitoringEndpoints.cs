using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Api.Monitoring;

/// <summary>/live, /health and /metrics of the control plane. They respond in plain text and never redirect to the sign-in page.</summary>
internal static class MonitoringEndpoints
{
    private const string MetricsScope = "cluster";

    public static IServiceCollection AddMonitoring(this IServiceCollection services) =>
        services.AddSingleton<Readiness>().AddSingleton<JobMetrics>().AddSingleton<MetricsExporter>()
            .AddSingleton<IJobStatus>(provider => provider.GetRequiredService<JobMetrics>());

    public static void MapMonitoring(this IEndpointRouteBuilder routes)
    {
        var open = routes.MapGroup("").AllowAnonymous().ExcludeFromDescription();
        open.MapGet(AdminRoutes.Live, () => Results.Text("ok"));
        open.MapGet(AdminRoutes.Health, (Readiness readiness) => readiness.NotServing is { } reason
            ? Results.Text(reason, statusCode: StatusCodes.Status503ServiceUnavailable) : Results.Text("ok"));
        open.MapGet(AdminRoutes.Metrics, async (HttpContext http, ApiOptions options, MetricsExporter exporter) =>
            (options.ProtectMetrics ? Refusal(http) : null) ?? Results.Bytes(await exporter.ExportAsync(), MetricsExporter.ContentType));
    }

    private static IResult? Refusal(HttpContext http)
    {
        if (http.User.Identity is not { IsAuthenticated: true })
        {
            http.Response.Headers.WWWAuthenticate = "Bearer";
            return Results.Text(
                "Metrics need a valid API key in the header \"Authorization: Bearer\".", statusCode: StatusCodes.Status401Unauthorized);
        }

        return AccessCheck.AreasOf(http) is { Count: > 0 } scopes && !scopes.Contains(MetricsScope)
            ? Results.Text($"Metrics need an API key with the scope \"{MetricsScope}\".", statusCode: StatusCodes.Status403Forbidden)
            : null;
    }
}
