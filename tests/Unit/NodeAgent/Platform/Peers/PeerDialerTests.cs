using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using ShardConsole.NodeAgent.Platform.Peers;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Security;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.NodeAgent.Platform.Peers;

public sealed class PeerDialerTests : IDisposable
{
    private static readonly NodeId Peer = new(2);
    private static readonly byte[] Key = new byte[32];

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-dialer-");
    private readonly TestAuthority authority = new(TimeProvider.System.GetUtcNow());
    private readonly TcpListener listener = new(IPAddress.Loopback, 0);
    private readonly List<string> complaints = [];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        listener.Dispose();
        authority.Dispose();
        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("localhost")]
    public async Task A_certificate_that_names_the_dialled_host_is_accepted(string host)
    {
        await DialAsync(host, certified: host);

        Assert.Empty(complaints);
    }

    [Theory]
    [InlineData("127.0.0.1", "wiki.example", "wiki.example")]
    [InlineData("localhost", "127.0.0.1", "127.0.0.1")]
    [InlineData("127.0.0.1", null, "no host")]
    public async Task A_certificate_of_the_same_CA_for_another_host_is_refused(string host, string? certified, string named)
    {
        await Assert.ThrowsAsync<AuthenticationException>(() => DialAsync(host, certified));

        Assert.EndsWith(
            $"The certificate \"CN=node\" is not valid for {host}: it names {named}. Add {host} to its subject alternative names, "
            + "or use one of its names in --announce and --seed-admin.",
            Assert.Single(complaints), StringComparison.Ordinal);
    }

    private async Task DialAsync(string host, string? certified)
    {
        var (certificateFile, keyFile) = (Path.Combine(folder.FullName, "tls.crt"), Path.Combine(folder.FullName, "tls.key"));
        authority.Issue("CN=node", certificateFile, keyFile, host: certified);
        using var certificate = X509Certificate2.CreateFromPemFile(certificateFile, keyFile);
        using var intermediate = X509Certificate2.CreateFromPem(authority.IntermediatePem);
        listener.Start();
        var serving = ServeAsync(SslStreamCertificateContext.Create(certificate, [intermediate], offline: true));
        var options = new PeerOptions { HandshakeMs = (int)Patience.Limit.TotalMilliseconds };
        var trust = TlsTrust.FromPem("--tls-ca", authority.RootPem);
        var dialer = new PeerDialer(new NodeId(1), Peer, PeerLane.Control, Key, options, trust, complaints.Add);
        try
        {
            await using var stream = await dialer.DialAsync(new DnsEndPoint(host, ((IPEndPoint)listener.LocalEndpoint).Port), Cancellation);
        }
        finally
        {
            // The server fails too when the dialler refuses it.
            await serving.WaitAsync(Patience.Limit, Cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(SslStreamCertificateContext certificate)
    {
        using var client = await listener.AcceptTcpClientAsync(Cancellation);
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = certificate }, Cancellation);
        var call = new byte[PeerHandshake.CallBytes];
        await tls.ReadExactlyAsync(call, Cancellation);
        await tls.WriteAsync(PeerHandshake.Answer(Key, Peer, call, new byte[PeerHandshake.NonceBytes]), Cancellation);
        await tls.ReadExactlyAsync(new byte[PeerHandshake.ProofBytes], Cancellation);
    }
}
