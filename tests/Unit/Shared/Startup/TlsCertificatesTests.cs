using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Time.Testing;
using ShardConsole.Shared.Security;
using ShardConsole.Shared.Startup;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.Shared.Startup;

public sealed class TlsCertificatesTests : IDisposable
{
    // Chains are validated against the system's clock.
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds());

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("shardconsole-tls-");
    private readonly TestAuthority authority = new(Now);
    private readonly FakeTimeProvider time = new(Now);
    private readonly TlsCertificates certificates;

    public TlsCertificatesTests() => certificates = new TlsCertificates(time);

    private string Certificate => Path.Combine(folder.FullName, "node.pem");

    private string Key => Path.Combine(folder.FullName, "node.key");

    private string Ca => Path.Combine(folder.FullName, "ca.pem");

    public void Dispose()
    {
        authority.Dispose();
        folder.Delete(recursive: true);
    }

    [Fact]
    public void A_renewed_certificate_is_loaded_once()
    {
        authority.Issue("CN=old", Certificate, Key, toDay: 30);
        var server = certificates.LoadServer(Certificate, Key);
        Assert.Empty(certificates.Reload());

        authority.Issue("CN=new", Certificate, Key, toDay: 90);

        Assert.StartsWith($"Reloaded --tls-certificate {Certificate}.", Assert.Single(certificates.Reload()), StringComparison.Ordinal);
        Assert.Empty(certificates.Reload());
        Assert.Equal("CN=new", server().TargetCertificate.Subject);
        Assert.Equal([("tls-certificate", TimeSpan.FromDays(90))], certificates.Expiries);
    }

    [Theory]
    [InlineData("another key", "cannot be used together")]
    [InlineData("missing", "cannot be read")]
    [InlineData("empty", "holds no certificate")]
    [InlineData("expired", "is valid only from")]
    public void An_unusable_file_is_reported_and_the_old_certificate_stays(string damage, string reason)
    {
        authority.Issue("CN=old", Certificate, Key);
        var server = certificates.LoadServer(Certificate, Key);
        Action apply = damage switch
        {
            "another key" => () => authority.Issue("CN=new", Certificate, Key + ".new"),
            "missing" => () => File.Delete(Certificate),
            "empty" => () => File.WriteAllText(Certificate, ""),
            _ => () => authority.Issue("CN=new", Certificate, Key, fromDay: -9, toDay: -1),
        };
        apply();

        Assert.Empty(certificates.Reload());
        Assert.Equal("CN=old", server().TargetCertificate.Subject);
        Assert.Contains(reason, Assert.Single(certificates.Problems).Detail, StringComparison.Ordinal);

        authority.Issue("CN=new", Certificate, Key);
        Assert.Single(certificates.Reload());
        Assert.Empty(certificates.Problems);
    }

    [Theory]
    [InlineData(90, 75, null)]
    [InlineData(90, 77, "TLS certificate expires soon (--tls-certificate)")]
    [InlineData(90, 91, "TLS certificate expired (--tls-certificate)")]
    [InlineData(6, 4, null)]
    [InlineData(6, 5, "TLS certificate expires soon (--tls-certificate)")]
    public void Expiry_is_announced_in_proportion_to_the_lifetime(int lifetimeDays, int day, string? expected)
    {
        authority.Issue("CN=node", Certificate, Key, fromDay: 0, toDay: lifetimeDays);
        certificates.LoadServer(Certificate, Key);

        time.Advance(TimeSpan.FromDays(day));

        Assert.Equal(expected, certificates.Problems.SingleOrDefault()?.Title);
    }

    [Fact]
    public void A_CA_file_without_the_root_is_named_and_can_be_corrected_while_running()
    {
        authority.Issue("CN=node", Certificate, Key);
        File.WriteAllText(Ca, authority.IntermediatePem);
        var trust = certificates.LoadTrust("--tls-ca", Ca);
        Assert.Equal(
            $"--tls-ca {Ca} holds an intermediate certificate without its root. Add the certificate of \"CN=root\" to that file.",
            Refusal(trust));

        File.AppendAllText(Ca, "\n" + authority.RootPem);
        certificates.Reload();

        Assert.Null(Refusal(trust));
    }

    [Fact]
    public void An_expired_and_a_foreign_certificate_are_refused_with_their_reasons()
    {
        File.WriteAllText(Ca, $"{authority.RootPem}\n{authority.IntermediatePem}");
        var trust = certificates.LoadTrust("--tls-ca", Ca);
        authority.Issue("CN=node", Certificate, Key, fromDay: -9, toDay: -1);
        Assert.Contains($"to {Now.AddDays(-1):u}. Renew it", Refusal(trust), StringComparison.Ordinal);

        using var other = new TestAuthority(Now);
        other.Issue("CN=node", Certificate, Key);
        Assert.NotNull(Refusal(trust));
        File.WriteAllText(Ca, authority.RootPem);
        certificates.Reload();
        Assert.Contains($"is not trusted by --tls-ca {Ca}", Refusal(trust), StringComparison.Ordinal);
    }

    private string? Refusal(TlsTrust trust)
    {
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(Certificate));
        var failure = Record.Exception(() => trust.Require(certificate, null));
        return failure is null ? null : Assert.IsType<AuthenticationException>(failure).Message;
    }
}
