using System.Security.Cryptography;
using System.Text;
using ShardConsole.NodeAgent.Membership.Core;
using ShardConsole.Shared.Security;

namespace ShardConsole.Unit.NodeAgent.Membership;

/// <summary>Who gets the cluster key for a join token, and who does not.</summary>
public sealed class JoinExchangeTests : IDisposable
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);
    private static readonly byte[] Key = Encoding.UTF8.GetBytes("the key of this cluster");
    private static readonly byte[] Challenge = [.. Enumerable.Repeat((byte)7, JoinExchange.ChallengeBytes)];
    private readonly ECDiffieHellman node = ECDiffieHellman.Create(JoinExchange.Curve);
    private readonly ECDiffieHellman member = ECDiffieHellman.Create(JoinExchange.Curve);

    public void Dispose()
    {
        node.Dispose();
        member.Dispose();
    }

    [Fact]
    public void A_token_is_read_as_it_was_written_and_names_no_secret_by_its_id()
    {
        var token = Token();
        var read = JoinToken.Read(token.Text)!;

        Assert.Equal((token.Id, Now.AddHours(1), token.Text), (read.Id, read.ExpiresAt, read.Text));
        Assert.Equal("0102030405060708", token.Id);
        Assert.DoesNotContain(Convert.ToHexStringLower(token.Secret), token.Id + Convert.ToHexStringLower(token.Head), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("scj_")]
    [InlineData("sck_0123")]
    public void Other_texts_are_no_token(string text) => Assert.Null(JoinToken.Read(text));

    [Fact]
    public void A_token_that_was_cut_off_lengthened_or_holds_other_characters_is_none()
    {
        var text = Token().Text;
        Assert.All([text[..^1], text + "0", text.ToUpperInvariant(), text[..^1] + "g", " " + text[1..]], t => Assert.Null(JoinToken.Read(t)));
    }

    [Fact]
    public void Who_has_the_token_gets_the_key()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        Assert.Equal(JoinVerdict.Granted, JoinExchange.Judge(Key, Challenge, claim, Now));
        Assert.Equal(Key, Open(Token(), claim, Grant(claim)));
    }

    [Fact]
    public void No_byte_of_a_claim_can_be_changed()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        Assert.Equal(JoinExchange.ClaimBytes, claim.Length);
        Assert.All(Enumerable.Range(0, claim.Length), i => Assert.Equal(JoinVerdict.Foreign, JoinExchange.Judge(Key, Challenge, Forged(claim, i), Now)));
    }

    [Fact]
    public void A_claim_is_of_no_use_at_another_connection_or_another_cluster()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        Assert.Equal(JoinVerdict.Foreign, JoinExchange.Judge(Key, Forged(Challenge, 0), claim, Now));
        Assert.Equal(JoinVerdict.Foreign, JoinExchange.Judge("another cluster's key"u8, Challenge, claim, Now));
    }

    [Theory]
    [InlineData(3599, "Granted")]
    [InlineData(3600, "Expired")]
    [InlineData(-7 * 86_400, "TooLong")]
    public void The_member_s_clock_decides_whether_it_still_holds(int later, string verdict) =>
        Assert.Equal(verdict, $"{JoinExchange.Judge(Key, Challenge, JoinExchange.Claim(Token(), node, Challenge), Now.AddSeconds(later))}");

    [Fact]
    public void A_token_with_another_expiry_than_it_was_issued_with_is_foreign()
    {
        var longer = JoinToken.Issue(Key, new byte[JoinToken.IdBytes], Now.AddDays(1)).Text;
        var forged = JoinToken.Read(longer[..12] + Token().Text[12..])!;
        Assert.Equal(Now.AddDays(1), forged.ExpiresAt);
        Assert.Equal(JoinVerdict.Foreign, JoinExchange.Judge(Key, Challenge, JoinExchange.Claim(forged, node, Challenge), Now));
    }

    [Fact]
    public void No_byte_of_an_answer_can_be_changed_and_none_cut_off()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        var answer = Grant(claim);
        Assert.All(Enumerable.Range(0, answer.Length), i => Assert.Null(Open(Token(), claim, Forged(answer, i))));
        Assert.All(Enumerable.Range(JoinExchange.AnswerHeadBytes, answer.Length - JoinExchange.AnswerHeadBytes), i => Assert.Null(Open(Token(), claim, answer[..i])));
    }

    [Fact]
    public void An_answer_to_another_claim_or_by_somebody_without_the_secret_is_not_taken()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        using var later = ECDiffieHellman.Create(JoinExchange.Curve);
        Assert.Null(JoinExchange.Open(Token(), later, Challenge, JoinExchange.Claim(Token(), later, Challenge), Grant(claim)[..JoinExchange.AnswerHeadBytes], Grant(claim)[JoinExchange.AnswerHeadBytes..]));
        Assert.Null(Open(Token(), claim, JoinExchange.Grant("a false key that is offered"u8, member, Challenge, claim, Now)!));
    }

    [Fact]
    public void The_token_alone_does_not_open_what_was_recorded()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        var answer = Grant(claim);
        using var listener = ECDiffieHellman.Create(JoinExchange.Curve);
        Assert.Null(JoinExchange.Open(Token(), listener, Challenge, claim, answer[..JoinExchange.AnswerHeadBytes], answer[JoinExchange.AnswerHeadBytes..]));
    }

    [Fact]
    public void A_refusal_tells_the_member_s_clock()
    {
        var (verdict, now, bytes) = JoinExchange.ReadHead(JoinExchange.Refusal(JoinVerdict.Expired, Now));
        Assert.Equal((JoinVerdict.Expired, Now, 0), (verdict, now, bytes));
    }

    [Fact]
    public void A_claim_whose_public_key_is_none_gets_no_answer()
    {
        var claim = JoinExchange.Claim(Token(), node, Challenge);
        claim.AsSpan(JoinToken.HeadBytes, 64).Fill(1);
        Assert.Null(JoinExchange.Grant(Key, member, Challenge, claim, Now));
    }

    private static JoinToken Token() => JoinToken.Issue(Key, [1, 2, 3, 4, 5, 6, 7, 8], Now.AddHours(1));

    private static byte[] Forged(byte[] bytes, int at)
    {
        byte[] forged = [.. bytes];
        forged[at] ^= 1;
        return forged;
    }

    private byte[] Grant(byte[] claim) => JoinExchange.Grant(Key, member, Challenge, claim, Now)!;

    private byte[]? Open(JoinToken token, byte[] claim, byte[] answer) =>
        JoinExchange.Open(token, node, Challenge, claim, answer[..JoinExchange.AnswerHeadBytes], answer[JoinExchange.AnswerHeadBytes..]);
}
