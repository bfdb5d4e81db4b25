using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Peers.Core;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Peers;

/// <summary>Asks one peer about its cluster. Every failure becomes an entry that names the cause.</summary>
/// <param name="connect">Creates the handler for a peer.</param>
internal sealed class PeerClient(Peer peer, Func<Peer, HttpMessageHandler> connect, TimeProvider time) : IDisposable
{
    public static readonly TimeSpan Slow = TimeSpan.FromSeconds(2);
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private const int MaxResponseBytes = 256 << 10;
    private const int MaxCause = 200;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private HttpClient? http;
    private volatile ClusterEntry entry = new(peer.Name, peer.Url.AbsoluteUri, PeerContact.Connecting, null, null, null);

    public ClusterEntry Entry => entry;

    public static HttpMessageHandler Connect(Peer peer)
    {
        X509ChainPolicy? policy = null;
        if (peer.Ca is not null)
        {
            policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            policy.CustomTrustStore.ImportFromPemFile(peer.Ca);
        }

        var handler = OutboundHttp.NewHandler();
        (handler.SslOptions.CertificateChainPolicy, handler.UseProxy) = (policy, !peer.Url.IsLoopback);
        return handler;
    }

    public async Task PollAsync(CancellationToken stopping)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        var (contact, problem, brief) = await TryReadAsync(cancellation.Token);
        entry = entry with
        {
            Contact = contact,
            Problem = problem,
            SeenAt = brief is null ? entry.SeenAt : time.GetUtcNow(),
            Brief = brief is null ? null : PeerRules.Limited(brief),
        };
    }

    public void Dispose() => http?.Dispose();

    private async Task<(PeerContact Contact, string? Problem, ClusterBrief? Brief)> TryReadAsync(CancellationToken cancellation)
    {
        try
        {
            return await ReadAsync(cancellation);
        }
        catch (OperationCanceledException)
        {
            return (PeerContact.Slow, $"It did not respond within {Timeout.TotalSeconds} s. Check its load and the network.", null);
        }
        catch (StartupException e)
        {
            return (PeerContact.Denied, e.Message, null);
        }
        catch (HttpRequestException e) when (e.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
        {
            return (PeerContact.Denied, $"It rejects the key in {peer.KeyFile}. Create a viewer's key with the scope \"cluster\" there.",
                null);
        }
        catch (Exception e) when (e is JsonException or HttpRequestException { StatusCode: not null })
        {
            var cause = e is HttpRequestException { StatusCode: { } code } ? $"HTTP {(int)code}"
                : "something other than ShardConsole's API";
            return (PeerContact.Unreachable, $"It responds with {cause}. Check its url, including any path base.", null);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or UnauthorizedAccessException or CryptographicException)
        {
            // The next try reads the CA again, which may have been renewed.
            http?.Dispose();
            http = null;
            var cause = PeerRules.Plain(e.GetBaseException().Message, MaxCause).TrimEnd('.');
            return (PeerContact.Unreachable, $"{cause}. Check that its control plane runs, and its url and ca.", null);
        }
    }

    private async Task<(PeerContact Contact, string? Problem, ClusterBrief? Brief)> ReadAsync(CancellationToken cancellation)
    {
        var (started, key) = (time.GetTimestamp(), SecretFile.Read("keyFile", peer.KeyFile));
        if (!ApiKeyStore.IsWellFormed(key))
        {
            return (PeerContact.Denied, $"{peer.KeyFile} holds no API key. A key is \"sck_\" and 64 hexadecimal digits.", null);
        }

        var brief = await GetBriefAsync(key, cancellation);
        return time.GetElapsedTime(started) is var took && took > Slow
            ? (PeerContact.Slow, $"It took {Show.Duration(took)} to respond.", brief) : (PeerContact.Connected, null, brief);
    }

    private async Task<ClusterBrief> GetBriefAsync(string key, CancellationToken cancellation)
    {
        http ??= new HttpClient(connect(peer)) { MaxResponseContentBufferSize = MaxResponseBytes };
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(peer.Url, "api/v1/cluster/brief"));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        using var response = await http.SendAsync(request, cancellation);
        var body = await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancellation);
        return JsonSerializer.Deserialize<ClusterBrief>(body, Json) ?? throw new JsonException();
    }
}
