using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Net.Http.Headers;
using ShardConsole.ControlPlane.Platform.Election;
using ShardConsole.ControlPlane.Platform.Election.Core;
using Yarp.ReverseProxy.Forwarder;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>Forwards requests and WebSockets to the active instance.</summary>
internal sealed partial class RequestForwarder(IHttpForwarder forwarder, Func<ElectionState> election, ILogger<RequestForwarder> log)
    : IDisposable
{
    // A plan or a backup can be silent for minutes. A takeover ends the wait for an instance that hangs.
    private static readonly ForwarderRequestConfig Config = new()
    {
        ActivityTimeout = TimeSpan.FromHours(1),
        Version = System.Net.HttpVersion.Version11,
    };

    private readonly HttpMessageInvoker client = new(new SocketsHttpHandler
    {
        UseProxy = false,
        UseCookies = false,
        AllowAutoRedirect = false,
        ActivityHeadersPropagator = null,
        RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8,
        ConnectTimeout = TimeSpan.FromSeconds(5),
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),

        // The console's certificate rarely names an instance's own address, so the one that it published is pinned.
        SslOptions =
        {
            RemoteCertificateValidationCallback = (_, shown, _, _) =>
                election().View?.Active is { } active && shown?.GetCertHashString(HashAlgorithmName.SHA256) == active.Certificate,
        },
    });

    private long loggedTerm;

    public async Task ForwardAsync(HttpContext http, Instance active, Lease lease, CancellationToken superseded)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
        {
            // The active instance knows each endpoint's limit.
            limit.MaxRequestBodySize = null;
        }

        var error = await forwarder.SendAsync(http, active.Address, client, Config, new Transformer(lease.Token), superseded);
        if (error == ForwarderError.None || http.Response.HasStarted || http.RequestAborted.IsCancellationRequested)
        {
            return;
        }

        var cause = http.GetForwarderErrorFeature()?.Exception;
        var wasNotSent = cause is HttpRequestException
        {
            HttpRequestError: HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError
                or HttpRequestError.SecureConnectionError,
        } or OperationCanceledException { InnerException: TimeoutException };
        if (wasNotSent && Interlocked.Exchange(ref loggedTerm, lease.Term) != lease.Term)
        {
            NotReached(log, active.Host, active.Address, cause!.GetBaseException().Message);
        }

        http.Response.Clear();
        await (wasNotSent || HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method)
            ? Unavailable.WriteAsync(http, "The active control plane instance does not respond. If it is down, a standby takes over.")
            : Unavailable.WriteUnknownAsync(http));
    }

    public void Dispose() => client.Dispose();

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The active instance {Host} cannot be reached at {Address} ({Reason}). If it is up, check its --bind and --announce")]
    private static partial void NotReached(ILogger logger, string host, string address, string reason);

    private sealed class Transformer(string token) : HttpTransformer
    {
        private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

        public override async ValueTask TransformRequestAsync(
            HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            proxyRequest.Headers.TryAddWithoutValidation(ForwardedCaller.Header, ForwardedCaller.Describe(httpContext, token));

            // The decoded path cannot tell "%2F" from "%252F".
            if (httpContext.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget is ['/', ..] target)
            {
                proxyRequest.RequestUri = new Uri(destinationPrefix + target, Verbatim);
            }
        }

        public override ValueTask<bool> TransformResponseAsync(
            HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
        {
            // The library drops this header.
            if (proxyResponse is not null && proxyResponse.Headers.TryGetValues(HeaderNames.StrictTransportSecurity, out var values))
            {
                httpContext.Response.Headers.StrictTransportSecurity = values.ToArray();
            }

            return base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        }
    }
}
