using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Hosting.Standby;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.ControlPlane.Platform.Election;

namespace ShardConsole.Unit.ControlPlane.Hosting.Standby;

/// <summary>An active instance and a standby on loopback.</summary>
public sealed class RequestRouterTests : IAsyncLifetime
{
    private readonly FakeTimeProvider time = new();
    private readonly HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly TaskCompletionSource hanging = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private LeaseTerm term = null!;
    private TestInstance active = null!;
    private TestInstance standby = null!;

    public async ValueTask InitializeAsync()
    {
        (term, active, standby) = (Terms.Held(time), await TestInstance.StartAsync(), await TestInstance.StartAsync());
        await active.ActivateAsync(term, Application);
        standby.Follow(active.Address, term.Lease);
    }

    public async ValueTask DisposeAsync()
    {
        http.Dispose();
        await standby.DisposeAsync();
        await active.DisposeAsync();
    }

    [Fact]
    public async Task A_forwarded_request_keeps_its_host_its_target_and_its_peer()
    {
        Assert.SkipUnless(HostSystem.IsLinux, "Only Linux has a second loopback address.");
        using var other = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = FromSecondAddressAsync });
        other.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.7");
        other.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");

        var seen = await other.GetStringAsync($"{standby.Address}/a%2Fb/%2525?q=%26");

        // The standby's own address is a trusted proxy here, and must not lend that trust to its callers.
        Assert.Equal($"127.0.0.2 {standby.Address}/a%2Fb/%2525?q=%26", seen);
    }

    [Fact]
    public async Task A_trusted_proxy_in_front_of_a_standby_is_trusted()
    {
        http.DefaultRequestHeaders.Add("X-Forwarded-For", "203.0.113.7");
        http.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");

        using var response = await http.GetAsync(standby.Address);

        Assert.StartsWith("203.0.113.7 https://", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Equal("max-age=1", Assert.Single(response.Headers.GetValues("Strict-Transport-Security")));
    }

    [Fact]
    public async Task A_caller_cannot_pose_as_a_standby()
    {
        http.DefaultRequestHeaders.Add(ForwardedCaller.Header, "guess https 203.0.113.7");

        await AssertUnavailableAsync(active.Address, "not from a standby");
        await AssertUnavailableAsync(standby.Address, "forwarded to a standby");
    }

    [Fact]
    public Task A_request_is_forwarded_once_at_most()
    {
        standby.Follow(standby.Address, term.Lease);

        return AssertUnavailableAsync(standby.Address, "--announce");
    }

    [Fact]
    public async Task Without_an_active_instance_only_the_liveness_probe_succeeds()
    {
        standby.Follow(active.Address, term.Lease with { ExpiresAt = term.Lease.AcquiredAt });

        await AssertUnavailableAsync(standby.Address + "/health", "No control plane instance is active");
        await AssertUnavailableAsync(standby.Address + "/console/api/v1/plans", "\"code\":\"unavailable\"");
        Assert.Equal("ok", await http.GetStringAsync(standby.Address + "/live"));
        Assert.Equal("ok", await http.GetStringAsync(standby.Address + "/console/live"));
    }

    [Fact]
    public async Task A_lapsed_lease_stops_everything_after_a_pause_but_only_reports_and_readiness_during_an_outage()
    {
        time.Advance(Lease.Validity);
        await AssertUnavailableAsync(active.Address, "confirming its lease");

        active.State = active.State with { IsDatabaseDown = true };

        await AssertUnavailableAsync(active.Address + AdminRoutes.LoadIntake, "cannot write to its database");
        await AssertUnavailableAsync(active.Address + AdminRoutes.Health, "cannot write to its database");
        Assert.EndsWith("/plans", await http.GetStringAsync(standby.Address + "/plans"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_that_hangs_ends_with_the_takeover_and_its_outcome_is_unknown()
    {
        using var takeover = new CancellationTokenSource();
        standby.Follow(active.Address, term.Lease, superseded: takeover.Token);
        var change = http.PostAsync(standby.Address + "/api/hang", new StringContent("{}"));
        await hanging.Task;

        await takeover.CancelAsync();

        using var response = await change;
        Assert.Equal(HttpStatusCode.BadGateway, response.StatusCode);
        Assert.Contains("\"code\":\"unknown\"", await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_WebSocket_passes_through_a_standby_and_closes_with_the_term()
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri("ws" + standby.Address[4..]), http, default);
        var buffer = new byte[1];
        await socket.SendAsync(new byte[] { 7 }, WebSocketMessageType.Binary, endOfMessage: true, default(CancellationToken));
        await socket.ReceiveAsync(buffer, default(CancellationToken));
        Assert.Equal(7, buffer[0]);

        term.End();

        await Assert.ThrowsAsync<WebSocketException>(() => socket.ReceiveAsync(buffer, default(CancellationToken)));
    }

    [Fact]
    public async Task Over_TLS_a_standby_accepts_only_the_published_certificate_and_the_callers_scheme_survives()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var ephemeral = new CertificateRequest("CN=console.example", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(time.GetUtcNow(), time.GetUtcNow().AddYears(100));

        // Windows cannot serve TLS with an ephemeral key.
        using var certificate = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), null);
        await using var secured = await TestInstance.StartAsync(certificate);
        await secured.ActivateAsync(term, Application);

        standby.Follow(secured.Address, term.Lease, "another hash");
        using var change = await http.PostAsync(standby.Address, new StringContent("{}"));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, change.StatusCode);

        standby.Follow(secured.Address, term.Lease, certificate.GetCertHashString(HashAlgorithmName.SHA256));
        Assert.Equal($"127.0.0.1 {standby.Address}/", await http.GetStringAsync(standby.Address));
    }

    [Fact]
    public async Task The_application_has_its_own_services_until_the_response_has_started()
    {
        using var response = await http.GetAsync(active.Address + "/empty");

        Assert.Equal(term.Lease.Session, Assert.Single(response.Headers.GetValues("Session")));
    }

    private static async ValueTask<Stream> FromSecondAddressAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(IPEndPoint.Parse("127.0.0.2:0"));
        await socket.ConnectAsync(IPAddress.Loopback, context.DnsEndPoint.Port, cancellation);
        return new NetworkStream(socket, ownsSocket: true);
    }

    private async Task AssertUnavailableAsync(string url, string reason)
    {
        using var response = await http.GetAsync(url);
        Assert.Equal((HttpStatusCode.ServiceUnavailable, "2"), (response.StatusCode, response.Headers.RetryAfter?.ToString()));
        Assert.Contains(reason, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    private void Application(WebApplication app)
    {
        TrustedProxies.Use(app, "127.0.0.1");
        app.UseWebSockets();
        app.Run(async context =>
        {
            var request = context.Request;
            if (context.WebSockets.IsWebSocketRequest)
            {
                using var socket = await context.WebSockets.AcceptWebSocketAsync();
                var buffer = new byte[1];
                await socket.ReceiveAsync(buffer, context.RequestAborted);
                await socket.SendAsync(buffer, WebSocketMessageType.Binary, endOfMessage: true, context.RequestAborted);
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
            }
            else if (request.Path == "/api/hang")
            {
                hanging.SetResult();
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
            }
            else if (request.Path == "/empty")
            {
                context.Response.OnStarting(() =>
                {
                    context.Response.Headers["Session"] = context.RequestServices.GetRequiredService<LeaseTerm>().Lease.Session;
                    return Task.CompletedTask;
                });
            }
            else
            {
                var target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
                context.Response.Headers.StrictTransportSecurity = "max-age=1";
                await context.Response.WriteAsync($"{context.Connection.RemoteIpAddress} {request.Scheme}://{request.Host}{target}");
            }
        });
    }
}
