using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class HostStartTests
{
    [Fact]
    public async Task A_host_that_is_told_to_stop_while_it_starts_ends_what_stood_already()
    {
        using var stop = new CancellationTokenSource();
        var (first, second) = (new Part(() => { }), new Part(stop.Cancel));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostedService>(first).AddSingleton<IHostedService>(second);
        using var host = builder.Build();

        Assert.False(await HostStart.TryAsync(host, () => host.StartAsync(stop.Token), stop.Token));

        Assert.True(first.Stopped);
    }

    [Fact]
    public async Task A_part_that_ends_the_program_while_it_starts_is_no_crash()
    {
        IHost? host = null;
        var (first, second) = (new Part(() => { }), new Part(() => host!.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication()));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostedService>(first).AddSingleton<IHostedService>(second).AddSingleton<IHostedService>(new Part(() => { }));
        using (host = builder.Build())
        {
            Assert.False(await HostStart.TryAsync(host, () => host.StartAsync(CancellationToken.None), CancellationToken.None));
        }

        Assert.True(first.Stopped);
    }

    [Fact]
    public async Task What_stood_already_ends_in_order_when_a_later_part_cannot_start()
    {
        var (first, second) = (new Part(() => { }), new Part(() => throw new IOException("taken")));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton<IHostedService>(first).AddSingleton<IHostedService>(second);
        using var host = builder.Build();

        Assert.Equal("taken", (await Assert.ThrowsAsync<IOException>(() => HostStart.TryAsync(host, () => host.StartAsync(CancellationToken.None), CancellationToken.None))).Message);

        Assert.True(first.Stopped);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    [InlineData("[::]")]
    [InlineData("*")]
    public void A_port_that_is_taken_is_noticed_before_anything_starts_however_its_address_is_written(string host)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var url = $"http://{host}:{((IPEndPoint)other.LocalEndpoint).Port}";

        Assert.StartsWith($"Cannot listen on {url}: ", Assert.Throws<StartupException>(() => ListenCheck.Check(url)).Message, StringComparison.Ordinal);
    }

    /// <summary>A part of a host that does something when it starts.</summary>
    private sealed class Part(Action starting) : IHostedService
    {
        public bool Stopped { get; private set; }

        public Task StartAsync(CancellationToken cancellationToken)
        {
            starting();
            cancellationToken.ThrowIfCancellationRequested();
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken)
        {
            Stopped = true;
            return Task.CompletedTask;
        }
    }
}
