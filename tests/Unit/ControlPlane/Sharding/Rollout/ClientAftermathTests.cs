using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Sharding.Rollout.Core;

namespace ShardConsole.Unit.ControlPlane.Sharding.Rollout;

public sealed class ClientAftermathTests
{
    private static readonly DateTimeOffset Moved = DateTimeOffset.UnixEpoch;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Redirects_that_last_are_found_within_two_minutes_and_end_with_the_client(int seed)
    {
        var random = new Random(seed);
        WatchedServer[] servers = [Server("a", 0, second => Redirects(second < 200 ? random.Next(20, 60) : 0)), Server("b", 0, _ => Calm)];

        var trouble = FirstTrouble(servers)!;

        Assert.Equal((ClientTroubleKind.Redirects, "a"), (trouble.Kind, trouble.Node));
        Assert.InRange((trouble.FoundAt - Moved).TotalSeconds, 60, 110);
        Assert.False(ClientAftermath.HasEnded(trouble, servers, Moved.AddSeconds(200)));
        Assert.True(ClientAftermath.HasEnded(trouble, servers, Moved.AddSeconds(240)));
        Assert.False(ClientAftermath.HasEnded(trouble, [servers[0] with { Samples = [] }, servers[1]], Moved.AddSeconds(240)));
    }

    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    [InlineData(45)]
    public void Redirects_that_fade_are_no_trouble(double halfLifeSeconds) =>
        Assert.Null(FirstTrouble([Server("a", 0, second => Redirects(900 * Math.Pow(0.5, second / halfLifeSeconds)))]));

    [Fact]
    public void Errors_on_a_new_server_name_their_code()
    {
        var trouble = FirstTrouble([Server("a", 0, _ => Calm), Server("new", 0, _ => Errors(8)) with { Before = null }]);

        Assert.Equal((ClientTroubleKind.Errors, "new", "NOSCRIPT"), (trouble?.Kind, trouble?.Node, trouble?.Code));
        Assert.Contains("SCRIPT LOAD", trouble!.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Errors_that_moved_with_their_slots_grew_with_the_traffic_or_began_later_are_no_trouble()
    {
        Assert.Null(FirstTrouble([Server("a", 30, _ => Calm), Server("b", 0, _ => Errors(35))]));
        Assert.Null(FirstTrouble([Server("a", 30, _ => Errors(90) with { CommandsPerSecond = 3000 })]));
        Assert.Null(FirstTrouble([Server("a", 0, second => Errors(second > 100 ? 50 : 0))]));
        Assert.Null(FirstTrouble([Server("a", 0, _ => Errors(50)) with { Before = null }]));
    }

    private static ClientFigures Calm => Errors(0);

    private static ClientFigures Errors(double rate) => new(1000, null, null, null, rate) { RedirectsPerSecond = 0 };

    private static ClientFigures Redirects(double rate) => Calm with { RedirectsPerSecond = rate };

    private static WatchedServer Server(string name, double usualErrors, Func<int, ClientFigures> at) => new(name, Errors(usualErrors),
    [
        .. Enumerable.Range(0, 60).Select(k => new ClientSample(Moved.AddSeconds(5 * k), Moved.AddSeconds(5 * (k + 1)), at(5 * k))
        {
            MainError = new("NOSCRIPT", 1),
        }),
    ]);

    private static ClientTrouble? FirstTrouble(WatchedServer[] servers) => Enumerable.Range(1, 60).Select(k => Moved.AddSeconds(5 * k))
        .Select(now => ClientAftermath.Find(servers, Moved, now, now)).FirstOrDefault(trouble => trouble is not null);
}
