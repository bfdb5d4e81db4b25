using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class ClientBlameTests
{
    [Fact]
    public void The_sender_of_a_command_is_named_with_its_library_and_hosts()
    {
        string[] Lines(int calls) =>
        [
            Line(1, "report", "scan", calls, host: "10.0.0.7"), Line(2, "report", "scan", calls / 2), Line(3, "shop", "get", 50 * calls),
            Line(4, "", "client|list", calls),
        ];

        var named = Blame("scan", Lines(0), Lines(1000), "cmdstat_scan:calls=1500,usec=1");

        Assert.Matches(@"^report \(user app, ioredis 5.11.0, 2\sconnections from 10.0.0.7 and 1\sother host\)$", named.Single().Describe());
    }

    [Fact]
    public void A_client_that_sent_few_of_the_calls_is_not_blamed() =>
        Assert.Empty(Blame("scan", [Line(1, "rare", "scan", 0)], [Line(1, "rare", "scan", 5)], "cmdstat_scan:calls=1500,usec=1"));

    [Fact]
    public void Requests_that_ran_no_command_show_who_is_redirected()
    {
        string[] before = [Line(1, "stale", "set", 1000), Line(2, "shop", "get", 9000)];
        string[] after = [Line(1, "stale", "set", 1200, redirects: 400), Line(2, "shop", "get", 90_000)];

        Assert.Equal("stale", Assert.Single(Blame(CommandLoad.Redirects, before, after, "errorstat_MOVED:count=400")).Client.Name);
    }

    [Fact]
    public void A_leak_is_the_client_whose_connections_grow_and_not_the_one_with_most()
    {
        string[] Lines(int leaked) => [.. Enumerable.Range(1, 300 + leaked).Select(id => Line(id, id <= 300 ? "pool" : "leak", "get", 1))];

        Assert.Equal("leak", Assert.Single(Blame(BlamedClients.OpenConnections, Lines(20), Lines(60), "")).Client.Name);
    }

    [Theory]
    [InlineData("")]
    [InlineData("id=x addr= name")]
    [InlineData("id=7 addr=10.0.0.1:1 flags=S cmd=replconf")]
    public void Other_lines_are_no_clients(string line) => Assert.Empty(ClientList.Parse(line));

    [Fact]
    public void A_name_is_bounded_and_cannot_imitate_a_field()
    {
        var client = ClientList.Parse(Line(1, $"user=root\u001b{new string('x', 500)}", "get", 1))[1].Who;

        Assert.Equal(("app", 65), (client.User, client.Name.Length));
        Assert.StartsWith("user=root?x", client.Name, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(100, 10)]
    [InlineData(10_000, 30)]
    public void The_list_is_read_less_often_as_it_grows(int connections, int seconds) =>
        Assert.Equal(seconds, ClientQuestions.Pause(new($"connected_clients:{connections}")).TotalSeconds);

    private static string Line(int id, string name, string command, long calls, long redirects = 0, string host = "10.0.0.9") =>
        $"id={id} addr={host}:{id} name={name} idle=0 flags=N qbuf=0 omem=0 cmd={command} user=app lib-name=ioredis lib-ver=5.11.0 "
        + $"tot-net-in={40 * (calls + redirects)} tot-net-out={(5 * calls) + (28 * redirects)} tot-cmds={calls}";

    private static IReadOnlyList<NamedClient> Blame(string cause, string[] before, string[] after, string info)
    {
        static ClientReading Read(int second, string[] lines, string info) =>
            new(DateTimeOffset.UnixEpoch.AddSeconds(second), new ServerInfo(info), ClientList.Parse(string.Join('\n', lines)));

        return ClientBlame.Of(Read(0, before, ""), Read(10, after, info), [cause]).FirstOrDefault()?.Clients ?? [];
    }
}
