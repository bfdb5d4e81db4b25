using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;

namespace ShardConsole.Unit.ControlPlane.Platform.Election;

public sealed class LeaseTermTests
{
    private static readonly Uri Node = new("http://127.0.0.1:1/");

    private readonly FakeTimeProvider time = new();

    [Fact]
    public void A_renewal_counts_from_when_it_was_sent()
    {
        var (term, sent) = (Terms.Held(time), LeaseTerm.Moment.Now(time));
        time.Advance(Lease.Validity - TimeSpan.FromMilliseconds(1));
        Assert.True(term.IsHeld);

        time.Advance(TimeSpan.FromMilliseconds(1));
        term.Renew(sent);

        Assert.False(term.IsHeld);
    }

    [Fact]
    public void Either_clock_lets_a_renewal_lapse()
    {
        var (term, now) = (Terms.Held(time), LeaseTerm.Moment.Now(time));

        term.Renew(now with { Time = now.Time - Lease.Validity });
        Assert.False(term.IsHeld);

        term.Renew(now with { Timestamp = now.Timestamp - (time.TimestampFrequency * (long)Lease.Validity.TotalSeconds) });
        Assert.False(term.IsHeld);
    }

    [Fact]
    public async Task Without_the_lease_a_node_is_polled_but_sent_no_change()
    {
        var (term, wire) = (Terms.Held(time), new Wire());
        using var http = new HttpClient(LeaseHandler.Around(wire, term));
        await http.PostAsync(Node, new StringContent("start"));

        term.End();

        await Assert.ThrowsAsync<HttpRequestException>(() => http.PostAsync(Node, new StringContent("cancel")));
        await http.GetAsync(Node);
        Assert.Equal(["POST text/plain start", "GET  "], wire.Sent);
    }

    [Fact]
    public async Task A_change_is_not_sent_if_the_lease_lapses_while_connecting()
    {
        var wire = new Wire { Connect = () => time.Advance(Lease.Validity) };
        using var http = new HttpClient(LeaseHandler.Around(wire, Terms.Held(time)));

        await Assert.ThrowsAsync<HttpRequestException>(() => http.PostAsync(Node, new StringContent("start")));

        Assert.Empty(wire.Sent);
    }

    private sealed class Wire : HttpMessageHandler
    {
        public List<string> Sent { get; } = [];

        public Action? Connect { get; init; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Connect?.Invoke();
            using var body = new MemoryStream();
            await (request.Content?.CopyToAsync(body, cancellationToken) ?? Task.CompletedTask);
            var text = System.Text.Encoding.UTF8.GetString(body.ToArray());
            Sent.Add($"{request.Method} {request.Content?.Headers.ContentType?.MediaType} {text}");
            return new HttpResponseMessage();
        }
    }
}
