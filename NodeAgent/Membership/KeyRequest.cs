using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>At a node's first start: asks the seeds for the cluster key by a join token, and keeps it in the data folder.</summary>
internal static class KeyRequest
{
    /// <summary>How long one seed may take, milliseconds.</summary>
    private const int AnswerMs = 5_000;

    /// <summary>Asks, where the node was started with a token and its folder has no key yet.</summary>
    /// <returns>What the log should say of it; null where there is no token.</returns>
    /// <exception cref="StartupException">No seed gives the key; the message says of each why not.</exception>
    public static async Task<string?> MaybeAsync(NodeOptions options, TimeProvider time)
    {
        if (JoinToken.Read(options.JoinToken) is not { } token)
        {
            return null;
        }

        if (ClusterKey.Exists(options.ClusterKeyPath))
        {
            var isOurs = CryptographicOperations.FixedTimeEquals(JoinToken.SecretOf(ClusterKey.Load(options).Bytes.Span, token.Head), token.Secret);
            return $"The join token {token.Id} is ignored: {options.ClusterKeyPath} already holds a cluster key{(isOurs ? "" : ", which belongs to a different cluster. To join the token's cluster, set --data to an empty folder")}.";
        }

        var refusals = new List<string>();
        foreach (var seed in options.SeedAddresses())
        {
            var (key, refusal) = await AskAsync(seed, token, time);
            if (key is not null)
            {
                ClusterKey.Keep(options.ClusterKeyPath, key);
                return $"Fetched the cluster key from {seed} with join token {token.Id} and stored it in {options.ClusterKeyPath}.";
            }

            refusals.Add($"{seed} {refusal}");
        }

        throw new StartupException($"No seed accepted join token {token.Id}: {string.Join(' ', refusals)}");
    }

    private static async Task<(string? Key, string Refusal)> AskAsync(GossipAddress seed, JoinToken token, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(AnswerMs), time);
        try
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(seed.Host, seed.Port, limit.Token);
            await GossipNet.SendAsync(socket, JoinExchange.Greeting.ToArray(), limit.Token);
            var challenge = new byte[JoinExchange.ChallengeBytes];
            var head = new byte[JoinExchange.AnswerHeadBytes];
            if (!await GossipNet.FillAsync(socket, challenge, limit.Token))
            {
                return (null, "accepts the connection but does not respond: it is not a gossip port, is overloaded, or runs a version without join tokens. Correct --seed, or try again.");
            }

            using var own = ECDiffieHellman.Create(JoinExchange.Curve);
            var claim = JoinExchange.Claim(token, own, challenge);
            await GossipNet.SendAsync(socket, claim, limit.Token);
            if (!await GossipNet.FillAsync(socket, head, limit.Token))
            {
                return (null, "closed the connection without a response. Try again.");
            }

            var (verdict, now, length) = JoinExchange.ReadHead(head);
            if (verdict != JoinVerdict.Granted)
            {
                return (null, Words(verdict, token, now, time.GetUtcNow()));
            }

            var body = new byte[length];
            return await GossipNet.FillAsync(socket, body, limit.Token) && JoinExchange.Open(token, own, challenge, claim, head, body) is { } key
                ? (Encoding.UTF8.GetString(key), "")
                : (null, "sent a response that failed authentication: it is not a member of the token's cluster, or the traffic was altered. Correct --seed.");
        }
        catch (SocketException e)
        {
            return (null, $"cannot be reached ({e.Message}). Start it, or correct --seed.");
        }
        catch (OperationCanceledException)
        {
            return (null, $"did not respond within {AnswerMs / 1000} s. Start it, or correct --seed.");
        }
    }

    private static string Words(JoinVerdict verdict, JoinToken token, DateTimeOffset there, DateTimeOffset here) => verdict switch
    {
        JoinVerdict.Expired => $"reports that the token expired at {token.ExpiresAt:u} (its clock: {there:u}; this machine's: {here:u}). Get a new token, or correct the clock.",
        JoinVerdict.TooLong => $"reports that the token is valid for more than {JoinToken.MaxLife.Days} days, until {token.ExpiresAt:u} (its clock: {there:u}; this machine's: {here:u}). Check these clocks and the control plane's, and get a new token.",
        _ => "reports that the token was not issued by its cluster. Get a token from that cluster, or correct --seed.",
    };
}
