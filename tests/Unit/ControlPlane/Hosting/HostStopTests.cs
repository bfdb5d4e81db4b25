using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using ShardConsole.ControlPlane.Hosting;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class HostStopTests
{
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    [InlineData(2, false)]
    public async Task Parts_that_do_not_end_in_time_are_no_crash(int late, bool inTime)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.Configure<HostOptions>(o => o.ShutdownTimeout = late == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.Zero);
        for (var i = 0; i < late; i++)
        {
            builder.Services.AddSingleton<IHostedService>(new Endless());
        }

        using var host = builder.Build();
        await host.StartAsync(TestContext.Current.CancellationToken);
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Equal(inTime, await HostStop.WaitAsync(host, CancellationToken.None));
    }

    /// <summary>A part of a host that never ends by itself.</summary>
    private sealed class Endless : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);
    }
}
