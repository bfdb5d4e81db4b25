using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Client;

/// <summary>
/// A socket for commands whose replies are single lines. It covers what StackExchange.Redis does not: MONITOR, and the exact reason
/// why a connection fails. The library also ignores a wrong password where the default user is open.
/// </summary>
internal sealed class LineConnection : IDisposable
{
    /// <summary>The rest of a longer line is skipped. In MONITOR's output it is a value.</summary>
    private const int MostLineBytes = 2048;

    private readonly Stream stream;
    private readonly byte[] buffer = new byte[64 << 10];
    private int start;
    private int end;

    private LineConnection(Stream stream) => this.stream = stream;

    /// <summary>The server refuses clients that do not authenticate.</summary>
    public bool RequiresAuth { get; private set; }

    public long BytesRead { get; private set; }

    /// <summary>Connects and signs in.</summary>
    /// <exception cref="ServerException">That failed.</exception>
    public static async Task<LineConnection> OpenAsync(ServerAddress address, RedisAccess access, CancellationToken cancellation)
    {
        access.ReloadPassword();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(2 * access.Timeout);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        LineConnection? connection = null;
        var isOpen = false;
        try
        {
            await socket.ConnectAsync(address.Host, address.Port, limit.Token);
            Stream stream = new NetworkStream(socket, ownsSocket: true);
            connection = new LineConnection(access.UsesTls ? new SslStream(stream) : stream);
            if (connection.stream is SslStream tls)
            {
                await tls.AuthenticateAsClientAsync(access.TlsOptions(address.Host), limit.Token);
            }

            await connection.SignInAsync(access, limit.Token);
            isOpen = true;
            return connection;
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException
            || (e is OperationCanceledException && !cancellation.IsCancellationRequested))
        {
            throw Explain(e, access, isConnected: connection is not null);
        }
        finally
        {
            if (!isOpen)
            {
                connection?.Dispose();
                socket.Dispose();
            }
        }
    }

    public async Task<string> AskAsync(string[] command, CancellationToken cancellation)
    {
        var request = string.Concat(
            command.Select(word => $"${Encoding.UTF8.GetByteCount(word)}\r\n{word}\r\n").Prepend($"*{command.Length}\r\n"));
        await stream.WriteAsync(Encoding.UTF8.GetBytes(request), cancellation);
        return await ReadLineAsync(long.MaxValue, cancellation) ?? "";
    }

    /// <exception cref="ServerException">No reply came in time.</exception>
    public async Task<string> AskAsync(string[] command, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            return await AskAsync(command, limit.Token);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            throw ServerConnection.Silent();
        }
    }

    /// <summary>The next line; null once <paramref name="mostBytes"/> were read on this connection.</summary>
    public async ValueTask<string?> ReadLineAsync(long mostBytes, CancellationToken cancellation)
    {
        var line = new StringBuilder();
        while (true)
        {
            var found = Array.IndexOf(buffer, (byte)'\n', start, end - start);
            line.Append(Encoding.Latin1.GetString(buffer, start, Math.Min((found < 0 ? end : found) - start, MostLineBytes - line.Length)));
            if (found >= 0)
            {
                start = found + 1;
                return line.ToString().TrimEnd('\r');
            }

            if (BytesRead >= mostBytes)
            {
                return null;
            }

            (start, end) =
                (0, await stream.ReadAsync(buffer.AsMemory(0, (int)Math.Min(buffer.Length, mostBytes - BytesRead)), cancellation));
            BytesRead += end > 0 ? end : throw new EndOfStreamException();
        }
    }

    public void Dispose() => stream.Dispose();

    private static ServerException Explain(Exception e, RedisAccess access, bool isConnected)
    {
        var cause = e.GetBaseException().Message.TrimEnd('.');
        return (e, isConnected, access.UsesTls) switch
        {
            (_, false, _) => new(ServerFault.Unreachable, $"Cannot connect ({(e is SocketException ? cause : "timed out")}). "
                + "Check that the server runs and is reachable; behind NAT, name its address with --redis-map.")
            {
                IsSilence = e is not SocketException,
            },
            (OperationCanceledException, _, var tls) => new(ServerFault.Unreachable, "The server accepts connections but does not reply. "
                + $"Check that it is not stalled{(tls ? ", and that this is its TLS port" : "")}.")
            {
                IsSilence = true,
            },
            (AuthenticationException, _, _) when e.GetBaseException() is AuthenticationException => new(ServerFault.Misconfigured,
                $"The server's certificate is not trusted ({cause}). Name the CA that signed it with --redis-ca."),
            (_, _, true) =>
                new(ServerFault.Misconfigured, $"The server closed the TLS connection ({cause}). Check that this is its TLS port, and name "
                + "a client certificate that it accepts with --redis-certificate and --redis-key."),
            _ => new(ServerFault.Misconfigured, "The server closed the connection. If it expects TLS, use rediss:// or --redis-ca."),
        };
    }

    private static ServerException NotSignedIn(string message) => new(ServerFault.Misconfigured, message) { PollError = PollError.SignIn };

    private async Task SignInAsync(RedisAccess access, CancellationToken cancellation)
    {
        var reply = await AskAsync(["PING"], cancellation);
        RequiresAuth = reply.StartsWith("-NOAUTH", StringComparison.Ordinal);
        if (reply is not ['+' or '-', ..])
        {
            throw new ServerException(ServerFault.Misconfigured, "The server does not speak the Redis protocol. Use its client port.");
        }

        if (access.SignsIn && !reply.StartsWith("-DENIED", StringComparison.Ordinal) && PollErrors.Of(reply[1..]) != PollError.MaxClients)
        {
            // The reply is never shown: an error can quote the command.
            reply = await AskAsync(["AUTH", access.User, access.Password], cancellation) == "+OK" ? await AskAsync(["PING"], cancellation)
                : throw NotSignedIn($"The server refused the password of user {access.User}, or that user is missing or "
                    + "disabled there. Check --redis-user, and --redis-password-file or SHARDCONSOLE_Redis__Password.");
        }

        _ = reply.Split(' ')[0] switch
        {
            "+PONG" => reply,
            "-NOAUTH" => throw NotSignedIn(
                "The server requires a password. Give it with --redis-password-file or SHARDCONSOLE_Redis__Password, and the user with "
                + "--redis-user."),
            "-NOPERM" => throw ServerConnection.Denied(access.User, "ping"),
            _ => throw ServerException.OfState(reply[Math.Min(reply.Length, 1)..], ServerFault.Unreachable)
                ?? new ServerException(ServerFault.Unreachable, $"Unexpected reply to PING: {reply[1..Math.Min(reply.Length, 200)]}"),
        };
    }
}
