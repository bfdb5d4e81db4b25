using System.Globalization;
using System.IO.Compression;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.OpenApi;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Heatmap;

/// <summary><c>GET /api/v1/heatmap</c>: a view as the binary frame, or as JSON where the caller does not ask for the binary form.</summary>
internal static class HeatmapEndpoint
{
    /// <summary>Path of the endpoint.</summary>
    public const string Path = "/api/v1/heatmap";

    private const int DefaultRows = 512;

    private const string Example = """
        {
          "sequence": 2952790, "epoch": 412, "now": "2026-11-19T02:10:00+00:00", "forecastMadeAt": "2026-11-19T02:05:00+00:00", "mode": "ActualAndForecast", "metric": "Cpu", "unit": "mcore", "firstForecastColumn": 1,
          "columns": [
            {"start": "2026-11-19T02:00:00+00:00", "seconds": 300, "tier": 1, "kind": "measured", "sum": 179, "values": [137, 42]},
            {"start": "2026-11-19T02:05:00+00:00", "seconds": 300, "tier": 1, "kind": "forecast", "sum": 190, "values": [148, null]}
          ],
          "rows": [
            {"firstSegment": 427, "count": 1, "shard": 7, "leader": "n3", "mean": 142},
            {"firstSegment": 428, "count": 1, "shard": 7, "leader": "n3", "mean": 42}
          ],
          "marks": {"segments": 1024, "slotsPerSegment": 16, "metric": "cpu", "unit": "mcore", "order": "shard", "rows": "seg", "nodes": [{"name": "n3"}], "hot": [], "moved": [], "plan": null}
        }
        """;

    /// <summary>Adds the endpoint. Callers need the policy "viewer".</summary>
    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet(Path, GetAsync).RequireAuthorization("viewer").WithName("GetHeatmap").WithTags("load")
            .WithSummary("Get the measured and forecast load of all segments over time")
            .WithDescription("Takes the query parameters of the console's heatmap page: range, ahead, metric, mode, lead, rows, order, node, shard, t0, t1, s0, s1 and plan. height limits the number of rows. "
                + "after is the id of a binary frame that the client already has (header bytes 52 to 59, as 16 hexadecimal digits); the response may then be a delta (kind 3) with only the changed columns.")
            .Produces(StatusCodes.Status200OK, contentType: "application/json", additionalContentTypes: HeatmapFrameWriter.MediaType)
            .Produces(StatusCodes.Status304NotModified).ProducesValidationProblem().ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status503ServiceUnavailable)
            .WithMetadata(new AnswerExample("application/json", Example));

    private static async Task<IResult> GetAsync(HttpContext context, HeatmapSource source, CancellationToken cancellation)
    {
        var query = context.Request.Query;
        var (view, parameter, error) = HeatmapView.Parse(name => query[name]);
        if (view is null)
        {
            return Refusals.Invalid(parameter!, error!);
        }

        var height = DefaultRows;
        if (query.TryGetValue("height", out var text) && (!int.TryParse(text, out height) || height is < 1 or > HeatmapInput.MaxHeight))
        {
            return Refusals.Invalid("height", $"height={text} is not a whole number from 1 to {HeatmapInput.MaxHeight}.");
        }

        ulong? after = null;
        if (query.TryGetValue("after", out var held) && held.ToString().Length > 0)
        {
            if (!ulong.TryParse(held, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var id))
            {
                return Refusals.Invalid("after", $"after={held} is not a frame id. Omit it to get a full frame.");
            }

            after = id;
        }

        var binary = context.Request.Headers.Accept.ToString().Contains(HeatmapFrameWriter.MediaType, StringComparison.OrdinalIgnoreCase);
        var tag = $"W/\"{source.Tag(view, height)}{(binary ? "b" : "j")}\"";
        context.Response.Headers.ETag = tag;
        context.Response.Headers.CacheControl = "private, no-cache";
        context.Response.Headers.Vary = "Accept, Accept-Encoding";
        if (context.Request.Headers.IfNoneMatch.ToString() == tag)
        {
            return TypedResults.StatusCode(StatusCodes.Status304NotModified);
        }

        var (frame, outcome) = await source.ReadAsync(view, height, cancellation);
        if (frame is null)
        {
            context.Response.Headers.Remove("ETag");
            return outcome.Code == "not-found" ? Refusals.NotFound(outcome.Detail) : Refusals.Problem(StatusCodes.Status503ServiceUnavailable, "unavailable", outcome.Detail);
        }

        if (!binary)
        {
            return TypedResults.Bytes(Compress(context, HeatmapFrameWriter.WriteJson(frame)), "application/json");
        }

        source.Remember(frame);
        var body = after is { } before && source.Since(before, frame) is { } delta ? HeatmapFrameWriter.Write(delta) : HeatmapFrameWriter.Write(frame);
        return TypedResults.Bytes(Compress(context, body), HeatmapFrameWriter.MediaType);
    }

    private static byte[] Compress(HttpContext context, byte[] body)
    {
        if (!context.Request.Headers.AcceptEncoding.ToString().Contains("br", StringComparison.OrdinalIgnoreCase))
        {
            return body;
        }

        context.Response.Headers.ContentEncoding = "br";
        using var output = new MemoryStream(body.Length / 2);
        using (var brotli = new BrotliStream(output, CompressionLevel.Fastest))
        {
            brotli.Write(body);
        }

        return output.ToArray();
    }
}
