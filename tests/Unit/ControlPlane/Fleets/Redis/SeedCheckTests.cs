using System.Net;
using System.Net.Sockets;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

[Trait("Tier", "Slow")]
public sealed class SeedCheckTests
{
    [Fact]
    public async Task A_seed_that_is_silent_once_is_asked_again()
    {
        using var seed = new TcpListener(IPAddress.Loopback, 0);
        seed.Start();
        var access = new RedisAccess(new RedisOptions { Seeds = $"{seed.LocalEndpoint}" }, TimeSpan.FromSeconds(3), TimeProvider.System);
        using var client = new ClusterClient(access, TimeProvider.System);

        var check = Assert.ThrowsAsync<StartupException>(() => client.CheckSeedsAsync([], "", default));
        using var ignored = await seed.AcceptSocketAsync();
        var second = seed.AcceptSocketAsync();
        Assert.Same(second, await Task.WhenAny(second, check));
        using var answered = await second;
        await answered.SendAsync("HTTP/1.1 400\r\n"u8.ToArray());

        Assert.Contains("does not speak the Redis protocol", (await check).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_seed_that_never_answers_stops_the_start()
    {
        using var seed = new TcpListener(IPAddress.Loopback, 0);
        seed.Start();
        var access = new RedisAccess(new RedisOptions { Seeds = $"{seed.LocalEndpoint}" }, TimeSpan.FromSeconds(1), TimeProvider.System);
        using var client = new ClusterClient(access, TimeProvider.System);

        var error = await Assert.ThrowsAsync<StartupException>(() => client.CheckSeedsAsync([], "", default));

        Assert.StartsWith($"{seed.LocalEndpoint}: ", error.Message, StringComparison.Ordinal);
    }
}
