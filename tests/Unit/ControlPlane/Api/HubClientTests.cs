using System.Text.Json;
using Microsoft.AspNetCore.Http.Connections;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Live;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Unit.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Api;

/// <summary>The public hub, driven by the SignalR client that scripts use.</summary>
public sealed class HubClientTests
{
    [Fact]
    public async Task A_change_reaches_a_client_as_the_events_that_it_subscribed_to()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await using var client = Client(server, server.KeyOf(Roles.Viewer));
        var summary = new TaskCompletionSource<JsonElement>(TaskCreationOptions.RunContinuationsAsynchronously);
        var plan = new TaskCompletionSource<JsonElement>(TaskCreationOptions.RunContinuationsAsynchronously);
        client.On<JsonElement>(ClusterFeed.Summary, s => summary.TrySetResult(s));
        client.On<JsonElement>(ClusterFeed.Plan, p => plan.TrySetResult(p));
        await client.StartAsync();
        await client.InvokeAsync<long>("Subscribe", new[] { ClusterFeed.Summary, ClusterFeed.Plan });

        var made = await server.World.ProposeAsync(PlanWorld.Of("told", 2));
        server.Cluster.RaiseChanged();

        Assert.Equal("test", (await summary.Task.WaitAsync(Patience.Limit)).GetProperty("name").GetString());
        var told = await plan.Task.WaitAsync(Patience.Limit);
        Assert.Equal((made.Id, "Proposed"), (told.GetProperty("id").GetString(), told.GetProperty("state").GetString()));
    }

    [Fact]
    public async Task A_topic_that_does_not_exist_and_a_client_without_a_key_are_refused()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await using var client = Client(server, server.KeyOf(Roles.Viewer));
        await client.StartAsync();
        await using var nobody = Client(server, "sck_none");

        var refusal = await Assert.ThrowsAsync<HubException>(() => client.InvokeAsync<long>("Subscribe", new[] { "odd" }));
        Assert.Contains("topic \"odd\"", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<HttpRequestException>(() => nobody.StartAsync());
    }

    [Fact]
    public async Task A_key_that_is_bound_to_areas_hears_of_these_alone()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await using var client = Client(server, await server.NewKeyAsync(Roles.Viewer, "ann", "plans"));
        await client.StartAsync();

        await client.InvokeAsync<long>("Subscribe", new[] { ClusterFeed.Plan, ClusterFeed.Changed });
        foreach (var (topic, scope) in new[] { (ClusterFeed.Summary, "cluster"), (ClusterFeed.Migrations, "migrations") })
        {
            var refusal = await Assert.ThrowsAsync<HubException>(() => client.InvokeAsync<long>("Subscribe", new[] { ClusterFeed.Plan, topic }));
            Assert.Matches($"plans.*scope \"{scope}\"", refusal.Message);
        }
    }

    [Fact]
    public async Task A_connection_ends_with_the_key_that_it_was_opened_with()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        var keys = server.Of<ApiKeyStore>();
        var (key, secret) = await keys.CreateAsync("dashboard", Roles.Viewer, "test", TimeSpan.FromDays(1), default);
        await using var client = SocketClient(server, "Authorization", $"Bearer {secret}");
        var closed = await ListenAsync(client);

        await keys.RevokeAsync(key!.Id, default);

        await closed.WaitAsync(Patience.Limit);
    }

    [Fact]
    [Trait("Tier", "Slow")]
    public async Task A_connection_ends_with_the_session_that_it_was_opened_with()
    {
        await using var server = new ApiServer();
        await server.InitializeAsync();
        await server.Of<UserStore>().AddAsync("ann", "a long password 2", Roles.Viewer, default);
        var signedIn = await server.SendAsync("POST", "/api/v1/session", null, """{"name":"ann","password":"a long password 2"}""");
        await using var client = SocketClient(server, "Cookie", signedIn.Header("Set-Cookie")!.Split(';')[0]);
        var closed = await ListenAsync(client);

        await server.Of<SessionStore>().EndAsync(Assert.Single(await server.Of<SessionStore>().ListAsync(default)).Id, default);

        await closed.WaitAsync(Patience.Limit);
    }

    // Done when the connection is closed.
    private static async Task<Task> ListenAsync(HubConnection client)
    {
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        client.Closed += _ =>
        {
            closed.TrySetResult();
            return Task.CompletedTask;
        };
        await client.StartAsync();
        await client.InvokeAsync<long>("Subscribe", new[] { ClusterFeed.Changed });
        return closed.Task;
    }

    // Over one socket, which asks for nothing again.
    private static HubConnection SocketClient(ApiServer server, string header, string value) => new HubConnectionBuilder().WithUrl("http://localhost/hubs/cluster", options =>
    {
        options.SkipNegotiation = true;
        options.Transports = HttpTransportType.WebSockets;
        options.WebSocketFactory = async (context, cancellation) => await server.Sockets(header, value).ConnectAsync(context.Uri, cancellation);
    }).Build();

    // This client polls; the messages are the same over WebSockets.
    private static HubConnection Client(ApiServer server, string key) => new HubConnectionBuilder().WithUrl("http://localhost/hubs/cluster", options =>
    {
        options.HttpMessageHandlerFactory = _ => server.Handler;
        options.Transports = HttpTransportType.LongPolling;
        options.AccessTokenProvider = () => Task.FromResult<string?>(key);
    }).Build();
}
