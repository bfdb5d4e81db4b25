using System.Net.Sockets;
using System.Security.Cryptography;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Security;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>Gives the cluster key to new nodes that have a join token. What a stranger costs is a challenge and two hashes: a key pair is drawn for genuine tokens alone.</summary>
internal sealed partial class KeyGiver(ReadOnlyMemory<byte> key, GossipCounters counters, TimeProvider time, ILogger log)
{
    /// <summary>Answers a caller whose greeting was read.</summary>
    /// <param name="from">Its address, for the log.</param>
    public async Task ServeAsync(Socket socket, string from, CancellationToken cancellation)
    {
        var challenge = RandomNumberGenerator.GetBytes(JoinExchange.ChallengeBytes);
        await GossipNet.SendAsync(socket, challenge, cancellation);
        var claim = new byte[JoinExchange.ClaimBytes];
        if (!await GossipNet.FillAsync(socket, claim, cancellation))
        {
            Interlocked.Increment(ref counters.Rubbish);
            return;
        }

        var now = time.GetUtcNow();
        var verdict = JoinExchange.Judge(key.Span, challenge, claim, now);
        if (verdict != JoinVerdict.Granted)
        {
            counters.Refuse($"from {from}: its join token {JoinToken.IdOf(claim)} {WhyNot(verdict, JoinToken.ExpiryOf(claim))}");
            await GossipNet.SendAsync(socket, JoinExchange.Refusal(verdict, now), cancellation);
            return;
        }

        using var own = ECDiffieHellman.Create(JoinExchange.Curve);
        if (JoinExchange.Grant(key.Span, own, challenge, claim, now) is not { } answer)
        {
            counters.Refuse($"from {from}: its request with join token {JoinToken.IdOf(claim)} is malformed");
            return;
        }

        await GossipNet.SendAsync(socket, answer, cancellation);
        Gave(log, from, JoinToken.IdOf(claim), JoinToken.ExpiryOf(claim));
    }

    private static string WhyNot(JoinVerdict verdict, DateTimeOffset expiresAt) => verdict switch
    {
        JoinVerdict.Expired => $"expired at {expiresAt:u}",
        JoinVerdict.TooLong => $"expires at {expiresAt:u}, beyond the maximum lifetime: compare this machine's clock with the control plane's",
        _ => "was not issued by this cluster",
    };

    [LoggerMessage(Level = LogLevel.Information, Message = "The node at {From} fetched the cluster key with join token {Token}, which expires at {ExpiresAt:u}")]
    private static partial void Gave(ILogger logger, string from, string token, DateTimeOffset expiresAt);
}
