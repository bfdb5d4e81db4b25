using System.IO.Compression;
using System.Net;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.Load;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Contracts;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Load;

public sealed class ReportClientTests
{
    private static readonly NodeStatus Status = new(1, 2, new NodeUse(0, 0, 0, 0), 0, default, false, [], []);

    [Fact]
    public async Task After_a_failure_the_next_instance_gets_the_latest_reports_again_without_a_pause()
    {
        var (options, time, buffer) = (new LoadOptions { RepeatedReports = 2 }, new FakeTimeProvider(), new ReportBuffer(10));
        var instances = new Instances { Fails = "a 4" };
        using var http = new HttpClient(instances);
        using var client = new ReportClient(
            options, buffer, new ExpectedLoad(options, time), http, [new Uri("http://a/"), new Uri("http://b/")], time,
            NullLogger<ReportClient>.Instance);
        for (var sequence = 1; sequence <= 5; sequence++)
        {
            buffer.Add(new LoadReport("cluster", new(1), 1, sequence, 0, 1000, [], [], Status));
        }

        await client.StartAsync(default);
        var posts = await instances.Posts.Reader.ReadAllAsync().Take(9).ToListAsync();
        await client.StopAsync(default);

        Assert.Equal(["a 1", "a 2", "a 3", "a 4", "b 1", "b 2", "b 3", "b 4", "b 5"], posts);
    }

    [Theory]
    [InlineData("a 1", 0)]
    [InlineData("a 2", 1)]
    public async Task A_control_plane_that_is_still_starting_causes_no_warning(string fails, int warnings)
    {
        var (options, time, buffer, log) = (new LoadOptions(), new FakeTimeProvider(), new ReportBuffer(10), new SaidLog<ReportClient>());
        var instances = new Instances { Fails = fails };
        using var http = new HttpClient(instances);
        using var client = new ReportClient(
            options, buffer, new ExpectedLoad(options, time), http, [new Uri("http://a/"), new Uri("http://b/")], time, log);
        buffer.Add(new LoadReport("cluster", new(1), 1, 1, 0, 1000, [], [], Status));
        buffer.Add(new LoadReport("cluster", new(1), 1, 2, 0, 1000, [], [], Status));

        await client.StartAsync(default);
        await instances.Posts.Reader.ReadAllAsync().FirstAsync(post => post == "b 2");
        await client.StopAsync(default);

        Assert.Equal(warnings, log.Sentences.Count(sentence => sentence.Contains("ServiceUnavailable", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("a 1", 0)]
    [InlineData("a 2", 1)]
    public async Task A_node_that_has_just_joined_logs_no_rejection(string fails, int errors)
    {
        var (options, time, buffer, log) = (new LoadOptions(), new FakeTimeProvider(), new ReportBuffer(10), new SaidLog<ReportClient>());
        var instances = new Instances { Fails = fails, Failure = HttpStatusCode.Conflict };
        using var http = new HttpClient(instances);
        using var client = new ReportClient(options, buffer, new ExpectedLoad(options, time), http, [new Uri("http://a/")], time, log);
        for (var sequence = 1; sequence <= 3; sequence++)
        {
            buffer.Add(new LoadReport("cluster", new(1), 1, sequence, 0, 1000, [], [], Status));
        }

        await client.StartAsync(default);
        await instances.Posts.Reader.ReadAllAsync().FirstAsync(post => post == "a 3");
        await client.StopAsync(default);

        Assert.Equal(errors, log.Sentences.Count(sentence => sentence.Contains("rejects", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_backlog_is_kept_until_enough_reports_have_followed_at_the_usual_pace()
    {
        var recent = new RecentReports(new LoadOptions { RepeatedReports = 2, BufferedReports = 4 });
        var kept = new List<string>();
        for (var sequence = 1; sequence <= 7; sequence++)
        {
            recent.Add(new LoadReport("cluster", new(1), 1, sequence, 0, 1000, [], [], Status), hasBacklog: sequence <= 4);
            kept.Add(string.Concat(recent.All.Select(report => report.Sequence)));
        }

        Assert.Equal(["1", "12", "123", "1234", "2345", "56", "67"], kept);
    }

    [Fact]
    public void Addresses_may_be_repeated_or_separated_by_commas_and_each_is_checked()
    {
        var (options, flag) = (new NodeOptions(), NodeFlag.All.Single(flag => flag is { Flag: "--control-plane", Many: true }));

        flag.TrySet(options, "http://a:5080, https://b/console");
        flag.TrySet(options, "c:5080");

        Assert.Equal(["http://a:5080", "https://b/console", "c:5080"], options.ControlPlaneUrls());
        Assert.StartsWith(
            "--control-plane c:5080 is not an address",
            Assert.Single(options.Problems(), problem => problem.StartsWith("--control-plane", StringComparison.Ordinal)),
            StringComparison.Ordinal);
    }

    private sealed class Instances : HttpMessageHandler
    {
        public HttpStatusCode Failure { get; init; } = HttpStatusCode.ServiceUnavailable;

        public Channel<string> Posts { get; } = Channel.CreateUnbounded<string>();

        public required string Fails { get; init; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await using var body = new GZipStream(await request.Content!.ReadAsStreamAsync(cancellationToken), CompressionMode.Decompress);
            var post = $"{request.RequestUri!.Host} {JsonSerializer.Deserialize<JsonElement>(body).GetProperty("sequence")}";
            Posts.Writer.TryWrite(post);
            return new HttpResponseMessage(post == Fails ? Failure : HttpStatusCode.NoContent);
        }
    }
}
