using System.ComponentModel.DataAnnotations;
using System.Globalization;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Operations;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Forecasting;
using ShardConsole.ControlPlane.Platform.QueryLogs;
using ShardConsole.ControlPlane.Platform.Tables;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Imports of historical query logs. The upload is streamed; nothing of it is held in memory.</summary>
internal static class QueryLogEndpoints
{
    private const int MaxFileName = 255;

    /// <summary>Maps GET, POST and DELETE query-logs.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var logs = api.MapGroup("/query-logs").WithTags("query-logs");
        logs.MapGet("", List).WithName("ListQueryLogs").WithSummary("List imports with their progress, summary and rejected lines, newest first")
            .WithDescription(Paging.Words).Produces<Page<ImportRow>>().ProducesValidationProblem();
        logs.MapGet("/{id:long}", Get).WithName("GetQueryLog").WithSummary("Get an import").Produces<ImportRow>().ProducesProblem(404);
        logs.MapPost("", UploadAsync).RequireAuthorization(Roles.Operator).WithName("ImportQueryLog").WithSummary("Upload a query log and queue its import")
            .WithDescription("CSV with timestamp,key,op, JSON Lines, MONITOR output, a Twitter cache trace or a web server's access log; plain, gzip or zstd. "
                + "Send it as a multipart file, or as the whole body with ?fileName=. "
                + "shift: auto (by whole weeks, if the log is outside the retained history), none or endNow. amplify, writeShare, spread (seconds): as for a replay. "
                + "columns: in order, such as timestamp,-,key,op, or by name, such as timestamp=when,key=url. zone: IANA zone of timestamps without an offset (default UTC). "
                + "timeFormat: auto, dayFirst, monthFirst, unix or spreadsheet. overMeasured: overwrite measured history.")
            .Produces<Outcome>(StatusCodes.Status202Accepted).ProducesValidationProblem().ProducesProblem(409).ProducesProblem(413)
            .WithMetadata(new FileUpload());
        logs.MapDelete("/{id:long}", CancelAsync).RequireAuthorization(Roles.Operator).WithName("CancelQueryLog").WithSummary("Cancel an import, or delete a completed import's history")
            .Produces<Outcome>().ProducesProblem(404).ProducesProblem(409);
    }

    private static IResult List(int? limit, string? cursor, HttpContext http, IImportDesk desk, ApiOptions options)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, "query-logs", limit, cursor, options.PageRows, options.MaxPageRows);
        return check.Refusal ?? Results.Ok(paging.Of("query-logs", desk.List(), i => i.Id, _ => "", http));
    }

    private static IResult Get(long id, IImportDesk desk) =>
        desk.List().FirstOrDefault(i => i.Id == id) is { } row ? Results.Ok(row) : Refusals.NotFound(string.Create(CultureInfo.InvariantCulture, $"There is no import {id}."));

    private static async Task<IResult> UploadAsync(
        string? fileName, [EnumDataType(typeof(ImportShift))] string? shift, int? amplify, double? writeShare, double? spread,
        bool? overMeasured, string? columns, string? zone, [EnumDataType(typeof(TimeFormat))] string? timeFormat, HttpContext http,
        IImportDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var settings = new ImportSettings(check.Word("shift", shift, ImportShift.Auto), check.Number("amplify", amplify, 1, 1, 100_000), writeShare ?? 0, spread ?? 0, overMeasured ?? false, columns ?? "",
            zone ?? "UTC", check.Word("timeFormat", timeFormat, TimeFormat.Auto));
        if (!TimeZones.TryFind(settings.Zone, out _))
        {
            check.Add("zone", $"\"{settings.Zone}\" {TimeZones.NotFound}");
        }

        if (LogColumns.Problem(settings.Columns) is { } problem)
        {
            check.Add("columns", problem);
        }

        if (settings.WriteShare is not (>= 0 and <= 1))
        {
            check.Add("writeShare", $"{settings.WriteShare} is outside 0..1.");
        }

        if (settings.SpreadSeconds is not (>= 0 and <= AmplifiedLog.MaxSpreadSeconds))
        {
            check.Add("spread", $"{settings.SpreadSeconds} is outside 0..{AmplifiedLog.MaxSpreadSeconds} seconds.");
        }

        // The desk stops at Import:MaxFileMegabytes while it reads.
        return check.Refusal ?? await FileBody.ReadAsync(http, file => TakeAsync(fileName ?? file.Name, file.Content, file.Field, settings, http, desk, cancellation), cancellation);
    }

    private static async Task<IResult> TakeAsync(string? fileName, Stream content, string field, ImportSettings settings, HttpContext http, IImportDesk desk, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var name = check.Text(field, fileName, 1, MaxFileName);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        var outcome = await desk.UploadAsync(name, content, settings, Caller.Of(http), cancellation);
        return outcome.Done ? Results.Accepted($"/api/v1/query-logs/{outcome.Id}", outcome with { Operation = OperationDesk.PathOf($"{OperationDesk.Import}{outcome.Id}") })
            : outcome.Code == "invalid" ? Refusals.Invalid(field, outcome.Detail)
            : Refusals.Of(outcome);
    }

    private static async Task<IResult> CancelAsync(long id, HttpContext http, IImportDesk desk, CancellationToken cancellation)
    {
        var outcome = await desk.CancelAsync(id, Caller.Of(http), cancellation);
        outcome = outcome.Code == "conflict" ? await desk.TakeBackAsync(id, Caller.Of(http), cancellation) : outcome;
        return outcome.Done ? Results.Ok(outcome) : Refusals.Of(outcome);
    }
}
