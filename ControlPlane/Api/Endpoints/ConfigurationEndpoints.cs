using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Settings, policies, windows, constraints, events and webhooks as one YAML file.</summary>
internal static class ConfigurationEndpoints
{
    private const int MaxReason = 1000;

    public static void Map(RouteGroupBuilder api)
    {
        var group = api.MapGroup("/configuration").WithTags("configuration").RequireAuthorization(Roles.Administrator);
        group.MapGet("", ExportAsync).WithName("ExportConfiguration").WithSummary("Export the configuration as YAML, without secrets");
        group.MapPost("/apply", ApplyAsync).WithName("ApplyConfiguration").WithSummary("Apply a configuration file, whole or not at all")
            .Produces<ConfigurationResult>().ProducesValidationProblem();
    }

    private static async Task<ConfigurationExport> ExportAsync(ConfigApplier desk, CancellationToken cancellation) =>
        new(await desk.ExportAsync(cancellation));

    private static async Task<IResult> ApplyAsync(
        ConfigurationBody body, HttpContext http, ConfigApplier desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 0, MaxReason);
        try
        {
            return check.Refusal ?? Results.Ok(await desk.ApplyAsync(body with { Reason = reason }, Caller.ActorOf(http), cancellation));
        }
        catch (InputException e)
        {
            return Refusals.Invalid("file", e.Message);
        }
    }
}
