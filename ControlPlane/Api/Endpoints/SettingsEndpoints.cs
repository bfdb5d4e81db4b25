using Microsoft.AspNetCore.Mvc;
using ShardConsole.ControlPlane.Administration.Settings.Core;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>The settings: looking at them, asking what a change would do, changing them, taking a change back.</summary>
internal static class SettingsEndpoints
{
    private const int MaxReason = 1000;

    /// <summary>Maps GET and PUT settings, POST preview and undo, GET versions.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var settings = api.MapGroup("/settings").WithTags("settings");
        var change = settings.MapGroup("").RequireAuthorization(Roles.Administrator);
        settings.MapGet("", Get).WithName("GetSettings").WithSummary("Get the current settings with their ranges, defaults and descriptions")
            .WithDescription("Includes windows and policies. The response has an ETag.").Produces<SettingsView>()
            .Produces(StatusCodes.Status304NotModified);
        settings.MapGet("/versions", async (int? limit, string? cursor, HttpContext http, ISettingsDesk desk, CancellationToken cancellation) =>
                Paging.Rows("versions", await desk.VersionsAsync(cancellation), v => v.Version, _ => "", limit, cursor, http)).WithName("ListSettingsVersions")
            .WithSummary("List settings versions with their changes, newest first").WithDescription(Paging.ArrayWords).Produces<IReadOnlyList<SettingsVersion>>().ProducesValidationProblem();
        settings.MapPost("/preview", PreviewAsync).WithName("PreviewSettings").WithSummary("Preview the changes and effects of new settings without saving them")
            .Produces<SettingsPreview>().ProducesValidationProblem();
        change.MapPut("", PutAsync).WithName("SaveSettings").WithSummary("Save settings as a new version; omitted fields are unchanged")
            .WithDescription("With If-Match, the request fails with 412 if the settings have changed.")
            .Produces<SettingsView>().ProducesValidationProblem().ProducesProblem(412);
        change.MapPost("/versions/{version:long}/undo", UndoAsync).WithName("UndoSettings").WithSummary("Undo the changes of one settings version, as a new version")
            .Produces<SettingsView>().ProducesProblem(404).ProducesProblem(409).ProducesProblem(412);
    }

    private static IResult Get(HttpContext http, ISettingsDesk desk)
    {
        var view = desk.Current();
        return EntityTag.Answer(http, view.Etag, view);
    }

    private static async Task<IResult> PreviewAsync(SettingsBody body, ISettingsDesk desk, CancellationToken cancellation)
    {
        // Whom the rule of four eyes binds depends on who saves it.
        var now = desk.Current().Values;
        var preview = await desk.PreviewAsync(body.Over(now) with { LoosenedFourEyes = now.LoosenedFourEyes }, cancellation);
        return preview.Problems.Count > 0 ? Refusals.Invalid(preview.Problems.ToDictionary()) : Results.Ok(preview);
    }

    private static async Task<IResult> PutAsync(
        SettingsBody body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, ISettingsDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body.Reason, 0, MaxReason);
        if (check.Refusal is null && SettingsCatalog.Problems(body.Over(desk.Current().Values), desk.Current().Values) is { Count: > 0 } problems)
        {
            return Refusals.Invalid(problems.ToDictionary());
        }

        return check.Refusal ?? Answer(http, desk, await SettingsChange.SaveAsync(desk, body.Over, EntityTag.Quoted(ifMatch), Caller.ActorOf(http), reason, cancellation));
    }

    private static async Task<IResult> UndoAsync(
        long version, [FromBody] ReasonBody? body, [FromHeader(Name = MatchCheck.Header)] string? ifMatch, HttpContext http, ISettingsDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var reason = check.Text("reason", body?.Reason, 0, MaxReason);
        return check.Refusal ?? Answer(http, desk, await desk.UndoAsync(version, EntityTag.Quoted(ifMatch), Caller.ActorOf(http), reason, cancellation));
    }

    private static IResult Answer(HttpContext http, ISettingsDesk desk, Outcome outcome) => outcome.Done ? Get(http, desk) : Refusals.Of(outcome);
}
