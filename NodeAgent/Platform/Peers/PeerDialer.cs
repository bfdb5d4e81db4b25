using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Platform.Peers;

/// <summary>Opens authenticated connections to one peer on one lane, over TLS if <paramref name="trust"/> is given.</summary>
/// <param name="complain">Receives the reason why a node that answered was rejected.</param>
internal sealed class PeerDialer(
    NodeId self, NodeId peer, PeerLane lane, byte[] key, PeerOptions options, TlsTrust? trust, Action<string>? complain)
{
    // TCP_USER_TIMEOUT of Linux (tcp(7)); .NET has no name for it.
    private const int Tcp = 6;
    private const int UserTimeout = 18;

    /// <summary>Connects and completes the handshake within <see cref="PeerOptions.HandshakeMs"/>, or throws.</summary>
    public async Task<Stream> DialAsync(DnsEndPoint address, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(options.HandshakeMs);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? stream = null;
        try
        {
            await socket.ConnectAsync(address, limit.Token);

            // Only now: .NET cannot connect to a host name with a socket that has a raw option.
            LimitSilence(socket);
            stream = await SecuredAsync(new NetworkStream(socket, ownsSocket: true), address, limit.Token);
            var call = PeerHandshake.Call(self, lane, RandomNumberGenerator.GetBytes(PeerHandshake.NonceBytes));
            await stream.WriteAsync(call, limit.Token);
            var answer = new byte[PeerHandshake.AnswerBytes];
            await stream.ReadExactlyAsync(answer, limit.Token);
            if (WhyNot(call, answer) is { } refusal)
            {
                complain?.Invoke($"The node at {address.Host}:{address.Port} {refusal}");
                throw new IOException(refusal);
            }

            await stream.WriteAsync(PeerHandshake.Proof(key, (byte)'C', call, answer), limit.Token);
            return stream;
        }
        catch
        {
            if (stream is not null)
            {
                await stream.DisposeAsync();
            }

            socket.Dispose();
            throw;
        }
    }

    private void LimitSilence(Socket socket)
    {
        try
        {
            if (HostSystem.IsLinux)
            {
                socket.SetRawSocketOption(Tcp, UserTimeout, BitConverter.GetBytes(options.SilentMs));
            }
        }
        catch (SocketException)
        {
            // The system lacks the option, so its default timeout applies.
        }
    }

    private string? WhyNot(byte[] call, byte[] answer) =>
        PeerHandshake.RefusedBy(answer) is not 0 and var version
            ? $"refused this node: it uses peer protocol version {version}, and this node uses {PeerHandshake.Version}. "
                + "Run the same or consecutive releases on both."
        : !PeerHandshake.IsGenuineAnswer(key, call, answer, out var listener) ? "has another cluster key. Compare the key files."
        : listener != peer ? $"is {listener}, not {peer}: another node has taken its address."
        : null;

    private async Task<Stream> SecuredAsync(Stream plain, DnsEndPoint address, CancellationToken cancellation)
    {
        if (trust is null)
        {
            return plain;
        }

        var tls = new SslStream(plain, leaveInnerStreamOpen: false, trust.RequireHost);
        try
        {
            await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = address.Host }, cancellation);
            return tls;
        }
        catch (Exception e)
        {
            if (e is AuthenticationException or IOException)
            {
                var remedy = e is IOException ? " Check that it runs with --tls-ca too." : "";
                var reason = e.GetBaseException().Message;
                complain?.Invoke($"The TLS handshake with the node at {address.Host}:{address.Port} failed: {reason}{remedy}");
            }

            await tls.DisposeAsync();
            throw;
        }
    }
}
