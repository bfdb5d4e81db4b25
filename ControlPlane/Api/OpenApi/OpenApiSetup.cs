using Microsoft.OpenApi;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Cluster;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ShardConsole.ControlPlane.Api.OpenApi;

/// <summary>The OpenAPI document at /swagger/v1/swagger.json and its page at /swagger, both for whoever is signed in.</summary>
internal static class OpenApiSetup
{
    /// <summary>Name of the security scheme in the document.</summary>
    public const string Scheme = "ApiKey";

    private const string About = """
        The API offers everything that the console does. Times are model time in ISO 8601 (UTC), load scores are millicores, and null means unknown.
        Errors are problem details (RFC 9457) with a stable code. A POST with an Idempotency-Key header runs once per caller and key within 24 h; a retry gets
        the original response. Lists are paginated: pass a response's cursor to get the next page. Live updates use SignalR at /hubs/cluster.
        """;

    /// <summary>Adds the generator.</summary>
    public static IServiceCollection AddOpenApiDocument(this IServiceCollection services) => services.AddEndpointsApiExplorer().AddSwaggerGen(Configure);

    /// <summary>Serves the document, and the page for it. Goes after authorization: what has no policy of its own needs a viewer.</summary>
    public static void UseOpenApi(this WebApplication app)
    {
        app.MapSwagger().RequireAuthorization(Roles.Viewer);
        app.UseSwaggerUI(page =>
        {
            page.RoutePrefix = "swagger";
            page.DocumentTitle = "ShardConsole API";
            page.SwaggerEndpoint("v1/swagger.json", "ShardConsole v1");
        });
    }

    private static void Configure(SwaggerGenOptions generator)
    {
        generator.SwaggerDoc("v1", new OpenApiInfo { Title = "ShardConsole", Version = "v1", Description = About });
        generator.DocInclusionPredicate((_, description) => description.RelativePath?.StartsWith("api/v1/", StringComparison.Ordinal) == true);
        generator.AddSecurityDefinition(Scheme, new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "bearer",
            Description = "An API key: \"Authorization: Bearer sck_…\". Administrators create keys with POST /api/v1/tokens. The console's session cookie also works.",
        });
        generator.AddSecurityRequirement(document => new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(Scheme, document)] = [] });
        generator.CustomSchemaIds(SchemaId);
        MapScalars(generator);
        foreach (var comments in Directory.GetFiles(AppContext.BaseDirectory, "ShardConsole.ControlPlane*.xml"))
        {
            generator.IncludeXmlComments(comments);
        }

        generator.SchemaFilter<FieldSchemas>();
        generator.ParameterFilter<Annotations>();
        generator.OperationFilter<OperationDetails>();
        generator.OperationFilter<HttpConventions>();
        generator.DocumentFilter<SchemaVariants>();
        generator.DocumentFilter<BodyExamples>();
    }

    /// <summary>Types with their own JSON converter, and those whose default format is wrong.</summary>
    private static void MapScalars(SwaggerGenOptions generator)
    {
        static OpenApiSchema Text(string description) => new() { Type = JsonSchemaType.String, Description = description };

        generator.MapType<SegmentId>(() => new OpenApiSchema { Type = JsonSchemaType.Integer, Minimum = "0", Description = "A segment number." });
        generator.MapType<ShardId>(() => Text("A shard id, such as s-07."));
        generator.MapType<NodeId>(() => Text("A node id of 16 hexadecimal digits, or empty for none."));
        generator.MapType<GroupId>(() => Text("A shard id such as s-07, or \"meta\"."));
        generator.MapType<SlotSet>(() => Text("Slots and ranges of slots, such as \"16-31 40\"."));
        generator.MapType<uint>(() => new OpenApiSchema { Type = JsonSchemaType.Integer, Format = "int64" });

        // The format "time" requires an offset.
        generator.MapType<TimeOnly>(() => new OpenApiSchema { Type = JsonSchemaType.String, Format = "time-local" });
    }

    /// <summary>"PageOfSegmentRow" for a page of segment rows.</summary>
    private static string SchemaId(Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}Of{string.Concat(type.GetGenericArguments().Select(SchemaId))}"
        : type.Name;
}
