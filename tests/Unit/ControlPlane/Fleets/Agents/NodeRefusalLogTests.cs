using System.Net;
using System.Security.Authentication;
using ShardConsole.ControlPlane.Fleets.Agents;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Fleets.Agents;

public sealed class NodeRefusalLogTests
{
    [Fact]
    public async Task Each_reason_is_logged_once_until_the_node_responds()
    {
        var log = new SaidLog<NodeRefusalLog>();
        using var node = new ScriptedNode();
        using var http = new HttpMessageInvoker(new NodeRefusalLog(node, log));

        foreach (var outcome in new[] { "refused", "tls", "tls", "401", "401", "200", "tls" })
        {
            node.Outcome = outcome;
            using var request = new HttpRequestMessage(HttpMethod.Get, "https://n1:7301/v1/state");
            await Record.ExceptionAsync(() => http.SendAsync(request, TestContext.Current.CancellationToken));
        }

        const string Tls = "The node at n1:7301 cannot be polled. The TLS handshake failed: It has expired.";
        const string Key = "The node at n1:7301 cannot be polled. It refuses the cluster key. ";
        Assert.Equal([Tls, Key + "Compare --cluster-key-file with the node's key.", Tls], log.Sentences);
    }

    private sealed class ScriptedNode : HttpMessageHandler
    {
        public string Outcome { get; set; } = "";

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Outcome switch
            {
                "refused" => throw new HttpRequestException(HttpRequestError.ConnectionError),
                "tls" => throw new HttpRequestException(
                    HttpRequestError.SecureConnectionError, "See the inner exception.", new AuthenticationException("It has expired.")),
                _ => Task.FromResult(new HttpResponseMessage(Outcome == "401" ? HttpStatusCode.Unauthorized : HttpStatusCode.OK)),
            };
    }
}
