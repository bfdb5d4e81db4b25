using System.Collections.Concurrent;
using System.Net;

namespace ShardConsole.ControlPlane.Fleets.Agents;

/// <summary>
/// Logs why a node that is running cannot be polled: a failed TLS handshake or a wrong cluster key. To the fleet both look like silence.
/// Each reason is logged once, until the node responds again.
/// </summary>
internal sealed partial class NodeRefusalLog(HttpMessageHandler inner, ILogger<NodeRefusalLog> log) : DelegatingHandler(inner)
{
    private readonly ConcurrentDictionary<string, string> logged = new();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var node = request.RequestUri!.Authority;
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (response.StatusCode == HttpStatusCode.Unauthorized)
            {
                LogOnce(node, "It refuses the cluster key. Compare --cluster-key-file with the node's key.");
            }
            else
            {
                logged.TryRemove(node, out _);
            }

            return response;
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.SecureConnectionError)
        {
            LogOnce(node, $"The TLS handshake failed: {e.GetBaseException().Message}");
            throw;
        }
    }

    private void LogOnce(string node, string reason)
    {
        if (logged.GetValueOrDefault(node) != reason)
        {
            logged[node] = reason;
            Refused(log, node, reason);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The node at {Node} cannot be polled. {Reason}")]
    private static partial void Refused(ILogger logger, string node, string reason);
}
