using System.Net;

namespace ShardConsole.ControlPlane.Platform.Election;

/// <summary>Sends a request with a body, which every change and webhook is, only while this instance holds the lease.</summary>
internal sealed class LeaseHandler(HttpMessageHandler inner, LeaseTerm term) : DelegatingHandler(inner)
{
    /// <param name="term">Null with SQLite, where there is no lease.</param>
    public static HttpMessageHandler Around(HttpMessageHandler inner, LeaseTerm? term) =>
        term is null ? inner : new LeaseHandler(inner, term);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Content is { } body)
        {
            Require(term);
            var guarded = new GuardedContent(await body.ReadAsByteArrayAsync(cancellationToken), term);
            guarded.Headers.ContentType = body.Headers.ContentType;
            request.Content = guarded;
            body.Dispose();
        }

        return await base.SendAsync(request, cancellationToken);
    }

    private static void Require(LeaseTerm term)
    {
        if (!term.IsHeld)
        {
            throw new HttpRequestException("not sent, because this control plane instance cannot confirm its lease");
        }
    }

    /// <summary>Checks again once the connection is open: name resolution and the handshake can outlast the lease.</summary>
    private sealed class GuardedContent(byte[] body, LeaseTerm term) : ByteArrayContent(body)
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context, CancellationToken cancellationToken)
        {
            Require(term);
            return base.SerializeToStreamAsync(stream, context);
        }
    }
}
