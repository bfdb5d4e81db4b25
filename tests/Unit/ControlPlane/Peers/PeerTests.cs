using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Peers;
using ShardConsole.ControlPlane.Peers.Core;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.ControlPlane.Api;

namespace ShardConsole.Unit.ControlPlane.Peers;

public sealed class PeerTests : IDisposable
{
    private static readonly string Key = "sck_" + new string('7', 64);

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-");
    private readonly FakeTimeProvider time = new();
    private readonly PeerPoller poller;
    private Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> respond = (_, _) => Json(Brief());

    public PeerTests()
    {
        File.WriteAllText(Path.Combine(folder.FullName, "key"), Key + "\n");
        WritePeers("a");
        poller = new(
            new ControlPlaneOptions { Peers = PeersFile }, _ => new Handler((request, token) => respond(request, token)), time,
            NullLogger<PeerPoller>.Instance);
    }

    private string PeersFile => Path.Combine(folder.FullName, "peers.yaml");

    public void Dispose()
    {
        poller.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_peer_that_hangs_delays_no_other_and_is_shown_as_slow()
    {
        WritePeers("hangs", "works");
        respond = async (request, token) =>
        {
            Assert.Equal(
                ("/console/api/v1/cluster/brief", Key), (request.RequestUri!.AbsolutePath, request.Headers.Authorization?.Parameter));
            await Task.Delay(request.RequestUri.Host == "hangs.test" ? Timeout.InfiniteTimeSpan : TimeSpan.Zero, time, token);
            return await Json(Brief());
        };

        var first = poller.StartRound(default);
        await first[1];
        Assert.Equal([PeerContact.Connecting, PeerContact.Connected], poller.Current.Items.Select(entry => entry.Contact));
        await Assert.Single(poller.StartRound(default));

        time.Advance(PeerClient.Timeout);
        await first[0];
        Assert.Equal((PeerContact.Slow, null), (poller.Current.Items[0].Contact, poller.Current.Items[0].Brief));
    }

    [Theory]
    [InlineData(401, "", "Denied", "rejects the key")]
    [InlineData(503, "", "Unreachable", "HTTP 503")]
    [InlineData(302, "", "Unreachable", "HTTP 302")]
    [InlineData(200, "<html>", "Unreachable", "other than ShardConsole")]
    [InlineData(200, "{}", "Unreachable", "other than ShardConsole")]
    [InlineData(200, "null", "Unreachable", "other than ShardConsole")]
    public async Task A_peer_that_fails_loses_its_last_status(int code, string body, string contact, string problem)
    {
        Assert.Equal(ClusterStatus.Ok, (await PollAsync()).Brief?.Status);
        respond = (_, _) => Json(body, code);

        var entry = await PollAsync();

        Assert.Equal((contact, null, time.GetUtcNow()), ($"{entry.Contact}", entry.Brief, entry.SeenAt));
        Assert.Contains(problem, entry.Problem);
    }

    [Fact]
    public async Task What_a_peer_sends_is_limited()
    {
        respond = (_, _) => Json(Brief(("statusReason", "\u001b[2J\u202E" + new string('x', 9000)), ("status", 9), ("primaries", -1)));
        var brief = (await PollAsync()).Brief!;
        Assert.Equal(("[2J" + new string('x', 297), ClusterStatus.Down, null), (brief.StatusReason, brief.Status, brief.Primaries));

        respond = (_, _) => Json(Brief(("statusReason", new string('x', 1 << 20))));
        Assert.Null((await PollAsync()).Brief);

        respond = (_, _) => Json(Brief(("now", "0001-01-01T00:00:00Z"), ("nextOverloadAt", "9999-12-31T00:00:00Z")));
        Assert.StartsWith("in ", (await PollAsync()).Brief!.OverloadText);
    }

    [Fact]
    public async Task A_changed_file_is_followed_and_a_broken_one_keeps_the_peers()
    {
        await PollAsync();
        WritePeers("b");
        Assert.Equal("b", (await PollAsync()).Name);

        await File.WriteAllTextAsync(PeersFile, "peers:\n  - nam: c");
        Assert.Equal("b", (await PollAsync()).Name);
        Assert.Contains("line 2: peers[0].nam: unknown key", poller.Current.Problem);
    }

    [Theory]
    [InlineData("javascript:alert(1)")]
    [InlineData("https://user:password@a.test")]
    public void A_url_must_be_plain_http(string url)
    {
        File.WriteAllText(PeersFile, $"peers:\n  - {{name: a, keyFile: key, url: '{url}'}}");

        var message = Assert.Throws<StartupException>(() => PeerFile.Read(PeersFile)).Message;

        Assert.Contains("line 2: peers[0].url", message);
        Assert.DoesNotContain(url, message);
    }

    [Fact]
    public void The_worst_cluster_comes_first()
    {
        var calm = FakeDirectory.Calm;
        ClusterBrief?[] briefs =
        [
            calm with { Status = ClusterStatus.Down }, null, calm with { Status = ClusterStatus.Degraded },
            calm with { NextOverloadAt = calm.Now }, calm with { NextOverloadAt = calm.Now.AddHours(1) }, calm with { PrimariesNeeded = 4 },
            calm with { PlansWaiting = 1 }, calm,
        ];
        var entries = briefs.Select((brief, i) => new ClusterEntry($"{9 - i}", null, PeerContact.Connected, null, null, brief));

        Assert.Equal(briefs, PeerRules.WorstFirst(entries.Reverse()).Select(entry => entry.Brief));
    }

    [Fact]
    public void The_next_overload_is_the_earliest_of_shards_and_nodes()
    {
        var now = FakeCapacity.Midnight;
        ShardRow Shard(double load, int hour) =>
            new(new((ushort)hour), default, default, [], 1, 0, 0, 0, load, 0, null, 100, now.AddHours(hour));
        NodeRow Node(DimensionUse use) =>
            new(default, "n", "", NodeHealth.Alive, new(100, 1, 0, 0), null!, [use], [], [], "", 0, [], new Dictionary<string, int>())
            {
                CpuStarts = [now, now.AddHours(2)],
            };
        var idle = new DimensionUse("cpu", 0.1, 0, null, 0, 0.7);

        Assert.Null(PeerRules.NextOverload([], [Node(idle), Node(idle with { Now = 1, Evicts = true })], now));
        Assert.Equal(now.AddHours(2), PeerRules.NextOverload([Shard(1, 5)], [Node(idle with { PerStep = [0.1, 0.9] })], now));
        Assert.Equal(now.AddHours(3), PeerRules.NextOverload([Shard(1, 5)], [Node(idle with { FullAt = now.AddHours(3) })], now));
        Assert.Equal(now, PeerRules.NextOverload([Shard(1, 5), Shard(101, 6)], [], now));
    }

    private static string Brief(params (string Key, JsonNode Value)[] changes)
    {
        var brief = JsonSerializer.SerializeToNode(FakeDirectory.Calm, JsonSerializerOptions.Web)!;
        Array.ForEach(changes, change => brief[change.Key] = change.Value);
        return brief.ToJsonString();
    }

    private static Task<HttpResponseMessage> Json(string body, int code = 200) =>
        Task.FromResult(new HttpResponseMessage((HttpStatusCode)code) { Content = new StringContent(body) });

    private void WritePeers(params string[] names) => File.WriteAllLines(
        PeersFile, ["peers:", .. names.Select(name => $"  - {{name: {name}, url: 'https://{name}.test/console', keyFile: key}}")]);

    private async Task<ClusterEntry> PollAsync()
    {
        await Task.WhenAll(poller.StartRound(default));
        return Assert.Single(poller.Current.Items);
    }

    private sealed class Handler(Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> send) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            send(request, cancellationToken);
    }
}
