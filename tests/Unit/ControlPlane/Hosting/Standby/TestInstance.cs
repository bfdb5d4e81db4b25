using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using ShardConsole.ControlPlane.Hosting.Standby;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;

namespace ShardConsole.Unit.ControlPlane.Hosting.Standby;

/// <summary>An instance's outer host on loopback, whose election state the test sets.</summary>
internal sealed class TestInstance : IAsyncDisposable
{
    private readonly WebApplication front;
    private readonly RequestForwarder forwarder;
    private readonly RequestRouter router;
    private WebApplication? application;

    private TestInstance(X509Certificate2? certificate)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            System.Net.IPAddress.Loopback, 0, port => _ = certificate is null ? port : port.UseHttps(certificate)));
        builder.Services.AddHttpForwarder();
        front = builder.Build();
        forwarder = ActivatorUtilities.CreateInstance<RequestForwarder>(front.Services, () => State);
        router = new RequestRouter(() => State, forwarder, "/console");
        front.Run(router.RouteAsync);
    }

    public ElectionState State { get; set; } = new(null, null, false, CancellationToken.None);

    public string Address { get; private set; } = "";

    public static async Task<TestInstance> StartAsync(X509Certificate2? certificate = null)
    {
        var instance = new TestInstance(certificate);
        await instance.front.StartAsync();
        instance.Address = instance.front.Urls.Single();
        return instance;
    }

    public async Task ActivateAsync(LeaseTerm term, Action<WebApplication> configure)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IServer>(router.Application = new ApplicationServer(term, [Address])).AddSingleton(term);
        application = builder.Build();
        configure(application);
        await application.StartAsync();
        State = State with { Term = term };
    }

    public void Follow(string address, Lease lease, string certificate = "", CancellationToken superseded = default)
    {
        var active = new Heartbeat(new Instance(lease.Holder, "host", address, "", false), certificate, lease.AcquiredAt, lease.AcquiredAt);
        State = new ElectionState(new LeaseView(lease.AcquiredAt, lease, [active]), null, false, superseded);
    }

    public async ValueTask DisposeAsync()
    {
        await (application?.DisposeAsync() ?? ValueTask.CompletedTask);
        await front.DisposeAsync();
        forwarder.Dispose();
    }
}
