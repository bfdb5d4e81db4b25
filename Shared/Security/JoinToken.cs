using System.Buffers.Binary;
using System.Security.Cryptography;

namespace ShardConsole.Shared.Security;

/// <summary>
/// Lets a new node ask a member for the cluster key, until it expires. Nobody keeps tokens: the secret is made of the cluster key, the id and the expiry, so whoever has the key can
/// issue one and check any. It has no way to be taken back, and serves any number of nodes.
/// </summary>
public sealed class JoinToken
{
    /// <summary>Bytes of the id, which is drawn by whoever issues the token.</summary>
    public const int IdBytes = 8;

    /// <summary>Bytes that name a token and are no secret: its expiry and its id.</summary>
    public const int HeadBytes = 4 + IdBytes;

    private const string Prefix = "scj_";
    private const int SecretBytes = 32;
    private const int TextLength = 4 + (2 * (HeadBytes + SecretBytes));

    private readonly byte[] head;
    private readonly byte[] secret;

    private JoinToken(byte[] head, byte[] secret) => (this.head, this.secret) = (head, secret);

    /// <summary>Life where none is asked for.</summary>
    public static TimeSpan UsualLife { get; } = TimeSpan.FromHours(1);

    /// <summary>Longest life.</summary>
    public static TimeSpan MaxLife { get; } = TimeSpan.FromDays(7);

    /// <summary>Names it in logs and in the audit; no secret.</summary>
    public string Id => IdOf(head);

    /// <summary>After this moment, by the clock of the member that is asked, it opens nothing.</summary>
    public DateTimeOffset ExpiresAt => ExpiryOf(head);

    /// <summary>Expiry and id, as a node shows them to a member.</summary>
    public ReadOnlySpan<byte> Head => head;

    /// <summary>Never sent and never logged.</summary>
    public ReadOnlySpan<byte> Secret => secret;

    /// <summary>What an operator hands to the new node, secret and all.</summary>
    public string Text => Prefix + Convert.ToHexStringLower(head) + Convert.ToHexStringLower(secret);

    /// <summary>Issues one.</summary>
    /// <param name="clusterKey">The key as UTF-8.</param>
    /// <param name="id">Drawn at random, <see cref="IdBytes"/> long.</param>
    /// <param name="expiresAt">Whole seconds count.</param>
    public static JoinToken Issue(ReadOnlySpan<byte> clusterKey, ReadOnlySpan<byte> id, DateTimeOffset expiresAt)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(id.Length, IdBytes);
        var head = new byte[HeadBytes];
        BinaryPrimitives.WriteUInt32BigEndian(head, checked((uint)expiresAt.ToUnixTimeSeconds()));
        id.CopyTo(head.AsSpan(4));
        return new JoinToken(head, SecretOf(clusterKey, head));
    }

    /// <summary>Reads <see cref="Text"/>; null for anything else. Whose it is, only a member can say.</summary>
    public static JoinToken? Read(string text)
    {
        if (text.Length != TextLength || !text.StartsWith(Prefix, StringComparison.Ordinal) || text.AsSpan(Prefix.Length).ContainsAnyExcept("0123456789abcdef"))
        {
            return null;
        }

        var bytes = Convert.FromHexString(text.AsSpan(Prefix.Length));
        return new JoinToken(bytes[..HeadBytes], bytes[HeadBytes..]);
    }

    /// <summary>What is wrong with a text that <see cref="Read"/> does not take, without repeating it: most of it may be right.</summary>
    public static string WhyNot(string text) =>
        $"{text.Length} characters and is not a valid token: a token starts with {Prefix}, continues in hexadecimal and has {TextLength} characters. Copy all of it";

    /// <summary>The secret that belongs to a head in the cluster with this key.</summary>
    /// <remarks>The label sets it apart from everything else that the key authenticates: no message between nodes begins like it.</remarks>
    public static byte[] SecretOf(ReadOnlySpan<byte> clusterKey, ReadOnlySpan<byte> head) => HMACSHA256.HashData(clusterKey, [.. "ShardConsole join token"u8, .. head]);

    /// <summary>The id that a head names.</summary>
    public static string IdOf(ReadOnlySpan<byte> head) => Convert.ToHexStringLower(head[4..HeadBytes]);

    /// <summary>The expiry that a head names.</summary>
    public static DateTimeOffset ExpiryOf(ReadOnlySpan<byte> head) => DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadUInt32BigEndian(head));
}
