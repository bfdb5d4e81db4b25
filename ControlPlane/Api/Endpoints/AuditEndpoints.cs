using System.ComponentModel.DataAnnotations;
using System.Text;
using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Audit;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Platform.Data;

namespace ShardConsole.ControlPlane.Api.Endpoints;

/// <summary>Who changed what, and why.</summary>
internal static class AuditEndpoints
{
    private const int MaxText = 200;
    private const string Name = "audit";
    private const string CsvHead = "id,at,by,action,subject,detail,plan,hash\n";
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private static readonly AuditRow Example = new()
    {
        Id = 1207, At = new DateTimeOffset(2026, 11, 19, 2, 10, 0, TimeSpan.Zero), By = "ops-1", Action = "plan-approved", Subject = "plan 7c1e", Detail = "reviewed", Plan = "7c1e94d0", Hash = "52b8de37ff011f48",
    };

    /// <summary>Maps GET audit, audit/export and audit/verify.</summary>
    public static void Map(RouteGroupBuilder api)
    {
        var audit = api.MapGroup("/audit").WithTags("audit");
        audit.MapGet("", ListAsync).WithName("ListAudit")
            .WithSummary("List audit log entries, newest first").WithDescription($"who, what: exact match. plan: a plan id or its prefix. from, to: real time. text: substring search. automatic: false omits the entries of the planner, of policies and of running plans. {Paging.Words}")
            .Produces<Page<AuditRow>>().ProducesValidationProblem();
        audit.MapGet("/export", Export).WithName("ExportAudit").WithSummary("Export the audit log as NDJSON or CSV, oldest first")
            .WithDescription("format: ndjson or csv. Takes the same filters as GET /audit.").Produces(200, contentType: "application/x-ndjson", additionalContentTypes: "text/csv").ProducesValidationProblem()
            .WithMetadata(new AnswerExample("application/x-ndjson", JsonSerializer.Serialize(Example, Json) + "\n"), new AnswerExample("text/csv", $"{CsvHead}{AuditTrail.Csv(Example)}\n"));
        audit.MapGet("/verify", (AuditTrail trail, CancellationToken cancellation) => trail.VerifyAsync(cancellation)).WithName("VerifyAudit")
            .WithSummary("Verify the audit log's hash chain");
    }

    private static async Task<IResult> ListAsync(
        int? limit, string? cursor, string? who, string? what, string? plan, string? from, string? to, string? text, bool? automatic, HttpContext http, AuditTrail audit, ApiOptions options, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var paging = Paging.Read(check, Name, limit, cursor, options.PageRows, options.MaxPageRows);
        var filter = Filter(who, what, plan, from, to, text, automatic, check);
        if (check.Refusal is { } refusal)
        {
            return refusal;
        }

        // One more than asked for tells whether there is a next page.
        var rows = await audit.ListAsync(filter, paging.After?.Order ?? 0, paging.Limit + 1, cancellation);
        var next = rows.Count > paging.Limit ? PageCursor.Of(Name, rows[paging.Limit - 1].Id, "") : null;
        Paging.Link(http, next);
        return Results.Ok(new Page<AuditRow>([.. rows.Take(paging.Limit)], null, next));
    }

    private static IResult Export(
        [AllowedValues("ndjson", "csv")] string? format, string? who, string? what, string? plan, string? from, string? to, string? text,
        bool? automatic, AuditTrail audit, CancellationToken cancellation)
    {
        var check = new RequestCheck();
        var csv = string.Equals(format, "csv", StringComparison.OrdinalIgnoreCase);
        if (!csv && format is not (null or "" or "ndjson"))
        {
            check.Add("format", $"\"{format}\" is not one of ndjson, csv.");
        }

        var filter = Filter(who, what, plan, from, to, text, automatic, check);
        return check.Refusal ?? Results.Stream(
            async body =>
            {
                await using var writer = new StreamWriter(body, new UTF8Encoding(false), leaveOpen: true);
                await writer.WriteAsync(csv ? CsvHead : "");
                await foreach (var row in audit.ReadAsync(filter, cancellation))
                {
                    await writer.WriteAsync((csv ? AuditTrail.Csv(row) : JsonSerializer.Serialize(row, Json)) + "\n");
                }
            },
            csv ? "text/csv; charset=utf-8" : "application/x-ndjson", csv ? "audit.csv" : "audit.ndjson");
    }

    private static AuditFilter Filter(string? who, string? what, string? plan, string? from, string? to, string? text, bool? automatic, RequestCheck check) => new(
        who, what, plan, string.IsNullOrEmpty(from) ? null : check.Time("from", from, default), string.IsNullOrEmpty(to) ? null : check.Time("to", to, default),
        check.Text("text", text, 0, MaxText), automatic ?? true);
}
