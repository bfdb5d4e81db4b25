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

    private static readonly QueryParameter[] Parameters =
    [
        .. HeatmapView.Parameters,
        new("height", typeof(int), $"The most rows of segments, 1 to {HeatmapInput.MaxHeight}; default: {DefaultRows}."),
        new("after", typeof(string), "The id of a binary frame that the client has: header bytes 52 to 59, as 16 hexadecimal digits. "
            + "The response may then be a delta (kind 3) with only the changed columns."),
    ];

    /// <summary>Adds the endpoint. Callers need the policy "viewer".</summary>
    public static void Map(IEndpointRouteBuilder routes) =>
        routes.MapGet(Path, GetAsync).RequireAuthorization("viewer").WithName("GetHeatmap").WithTags("load")
            .WithSummary("Get the measured and forecast load of all segments over time")
            .WithDescription("With rows=shard or rows=node, this is the load history of shards or nodes, under the shard map of each time.")
            .Produces<HeatmapResponse>(StatusCodes.Status200OK, "application/json", HeatmapFrameWriter.MediaType)
            .Produces(StatusCodes.Status304NotModified).ProducesValidationProblem().ProducesProblem(StatusCodes.Status404NotFound).ProducesProblem(StatusCodes.Status503ServiceUnavailable)
            .WithMetadata([.. Parameters]);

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
