using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ShardConsole.ControlPlane.Fleets.Redis;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Fleets.Redis;

public sealed class RedisAccessTests
{
    [Theory]
    [InlineData("127.0.0.2", "127.0.0.2", SslPolicyErrors.RemoteCertificateNameMismatch, true)]
    [InlineData("127.0.0.2", "second.test", SslPolicyErrors.RemoteCertificateNameMismatch, true)]
    [InlineData("127.0.0.2", "127.0.0.3", SslPolicyErrors.RemoteCertificateNameMismatch, false)]
    [InlineData("other.test", "second.test", SslPolicyErrors.RemoteCertificateNameMismatch, false)]
    [InlineData("127.0.0.2", "127.0.0.2", SslPolicyErrors.RemoteCertificateChainErrors, false)]
    public void A_trusted_certificate_may_name_the_server_or_any_seed(string host, string name, SslPolicyErrors errors, bool passes)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest("CN=server", key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        if (IPAddress.TryParse(name, out var address))
        {
            names.AddIpAddress(address);
        }
        else
        {
            names.AddDnsName(name);
        }

        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1));
        var options = Read(new RedisOptions { Seeds = "rediss://127.0.0.1,rediss://second.test" }).TlsOptions(host);

        var failure = Record.Exception(() => Assert.True(options.RemoteCertificateValidationCallback!(this, certificate, null, errors)));

        Assert.Equal(passes ? null : typeof(AuthenticationException), failure?.GetType());
    }

    [Theory]
    [InlineData("cache:7000, [::1]:7001,other", "cache:7000 [::1]:7001 other:6379", "default", "", false)]
    [InlineData("rediss://ops:p%40ss%2C@cache", "cache:6379", "ops", "p@ss,", true)]
    [InlineData("redis://:pw@[::1]:7000/0", "[::1]:7000", "default", "pw", false)]
    [InlineData("redis://pw@cache:1", "cache:1", "default", "pw", false)]
    public void Seeds_are_read(string seeds, string addresses, string user, string password, bool usesTls)
    {
        var access = Read(new RedisOptions { Seeds = seeds });

        Assert.Equal((addresses, user, password, usesTls), (string.Join(' ', access.Seeds), access.User, access.Password, access.UsesTls));
    }

    [Theory]
    [InlineData("cache:99999", "", "--redis cache:99999 is not an address")]
    [InlineData("redis://ops:s3cret,more@cache", "", "percent-encode")]
    [InlineData("ops:s3cret@cache:1", "", "percent-encode")]
    [InlineData("redis://a,rediss://b", "", "one scheme")]
    [InlineData("a:1", "a:1=b", "--redis-map a:1=b cannot be read")]
    [InlineData("a:1", "a=b,a=c", "names a twice")]
    public void A_wrong_address_is_refused_without_its_password(string seeds, string map, string expected)
    {
        var message = Assert.Throws<StartupException>(() => Read(new RedisOptions { Seeds = seeds, Map = map })).Message;

        Assert.Contains(expected, message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_exact_entry_of_the_map_wins_over_one_for_the_host()
    {
        var access = Read(new RedisOptions { Map = "10.0.0.1=nat, 10.0.0.1:7001=other:1" });

        Assert.Equal(
            [new ServerAddress("nat", 7000), new ServerAddress("other", 1), null],
            new ServerAddress[] { new("10.0.0.1", 7000), new("10.0.0.1", 7001), new("10.0.0.2", 7000) }.Select(access.Mapped));
    }

    [Theory]
    [InlineData("pass word\n")]
    [InlineData("pass word\r\n")]
    [InlineData("\uFEFFpass word")]
    public void A_password_file_is_read_as_editors_save_it(string content)
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, content);

        var access = Read(new RedisOptions { PasswordFile = file, Password = "from the environment" });

        File.Delete(file);
        Assert.Equal("pass word", access.Password);
    }

    private static RedisAccess Read(RedisOptions options) => new(options, TimeSpan.FromSeconds(1), TimeProvider.System);
}
