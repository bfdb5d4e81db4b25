using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;
using ShardConsole.ControlPlane.Api.Answers;
using ShardConsole.ControlPlane.Api.Callers;
using ShardConsole.ControlPlane.Api.Endpoints;
using ShardConsole.ControlPlane.Api.Live;
using ShardConsole.ControlPlane.Api.Monitoring;
using ShardConsole.ControlPlane.Api.OpenApi;
using ShardConsole.ControlPlane.Api.Operations;
using ShardConsole.ControlPlane.Api.Requests;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Backup;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Queries;

namespace ShardConsole.ControlPlane.Api;

/// <summary>
/// REST at /api/v1, its OpenAPI document at /swagger and the public hub. Needs the interfaces of Api/Model, <c>ISegmentList</c>, <c>IForecastTrigger</c>,
/// the audit trail, real time as <see cref="TimeProvider"/> and the policies of the roles.
/// </summary>
internal static class ApiRegistration
{
    /// <summary>Adds what REST and hub need.</summary>
    public static IServiceCollection AddApi(this IServiceCollection services, ApiOptions options)
    {
        services.AddSingleton(options).AddSingleton<IdempotencyStore>().AddSingleton<ClusterFeed>().AddHostedService(p => p.GetRequiredService<ClusterFeed>());
        services.AddSingleton<HubSubscribers>().AddSingleton<HubCallers>().AddHostedService(p => p.GetRequiredService<HubCallers>());
        services.Configure<JsonOptions>(json =>
        {
            ApiJson.Configure(json.SerializerOptions);

            // Of a misspelt field nobody would know that it was passed over: a plan meant for later would begin at once. The hub takes no objects.
            json.SerializerOptions.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
        });
        services.AddOptions<JsonOptions>().Configure<IClusterQueries>((json, queries) => NullUnknownFields(json.SerializerOptions, queries));
        services.AddSingleton<IDoctor, Doctor>().AddSingleton<IMoveGuard, Sharding.Approval.MoveGuard>().AddSingleton<BackupJob>();
        services.Configure<RouteHandlerOptions>(routes => routes.ThrowOnBadRequest = true);
        services.AddSingleton<ClusterOperations>().AddSingleton<OperationDesk>().AddHostedService(p => p.GetRequiredService<OperationDesk>());
        services.TryAddSingleton<IInstanceQueries, SingleInstance>();
        services.AddProblemDetails();

        // Of this hub alone: the console's circuits send more, and one that sends too much is closed.
        services.AddSignalR().AddHubOptions<ClusterHub>(hub => hub.MaximumReceiveMessageSize = 4096).AddJsonProtocol(json => ApiJson.Configure(json.PayloadSerializerOptions));
        services.AddOptions<JsonHubProtocolOptions>().Configure<IClusterQueries>((json, queries) => NullUnknownFields(json.PayloadSerializerOptions, queries));
        return services.AddSingleton(_ => new CallerLimits(options)).AddOpenApiDocument();
    }

    private static void NullUnknownFields(JsonSerializerOptions json, IClusterQueries queries) =>
        UnknownFields.Configure(json, () => queries.Summary().Capabilities);

    /// <summary>Puts the answers to errors and the limit of bodies in front of /api, and lets HEAD be asked of everything. Goes before routing and authentication.</summary>
    public static void UseApiErrors(this WebApplication app)
    {
        // HEAD is a GET of which the web server sends the head alone, whatever the endpoint writes. Pages take no other method: without this the sign-in page would ask to sign in.
        app.Use((context, next) =>
        {
            if (HttpMethods.IsHead(context.Request.Method))
            {
                context.Request.Method = HttpMethods.Get;
            }

            return next(context);
        });
        ErrorAnswers.Use(app);
        OutageAnswers.Use(app);
        BodyLimit.Use(app, app.Services.GetRequiredService<ApiOptions>());
    }

    /// <summary>Maps REST, hub and OpenAPI. Goes after authentication, authorization and the rate limiter.</summary>
    public static void MapApi(this WebApplication app)
    {
        AccessCheck.Use(app);
        MatchCheck.Use(app);
        var api = app.MapGroup("/api/v1").RequireAuthorization(Roles.Viewer).DisableAntiforgery()
            .AddEndpointFilter<RouteGroupBuilder, CsvFilter>().AddEndpointFilter<RouteGroupBuilder, IdempotencyFilter>().AddEndpointFilter<RouteGroupBuilder, BodyFilter>().AddEndpointFilterFactory(QueryFilter.Of)
            .AddEndpointFilter<RouteGroupBuilder, SupportFilter>().WithMetadata(new IdempotentAttribute());
        ClusterEndpoints.Map(api);
        InstanceEndpoints.Map(api);
        PeerEndpoints.Map(api);
        LoadEndpoints.Map(api);
        MapHistoryEndpoints.Map(api);
        IncidentEndpoints.Map(api);
        CapacityEndpoints.Map(api);
        KeyGroupEndpoints.Map(api);
        ClientEndpoints.Map(api);
        PrometheusEndpoints.Map(api);
        PlanEndpoints.Map(api);
        MigrationEndpoints.Map(api);
        PolicyEndpoints.Map(api);
        ConstraintEndpoints.Map(api);
        SettingsEndpoints.Map(api);
        ConfigurationEndpoints.Map(api);
        QueryLogEndpoints.Map(api);
        EventEndpoints.Map(api);
        PatternEndpoints.Map(api);
        WhatIfEndpoints.Map(api);
        MemberEndpoints.Map(api);
        ReplicaEndpoints.Map(api);
        IntegrityEndpoints.Map(api);
        DiagnosisEndpoints.Map(api);
        AuditEndpoints.Map(api);
        OperationEndpoints.Map(api);
        WebhookEndpoints.Map(app);
        BackupEndpoints.Map(app);
        app.MapHub<ClusterHub>(ClusterHub.Path);
        app.UseOpenApi();
    }
}
