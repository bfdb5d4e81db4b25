using Npgsql;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Platform.Data.Postgres;

public sealed class PostgresTlsTests : IDisposable
{
    private readonly DirectoryInfo home = Directory.CreateTempSubdirectory("shardconsole-unit-");

    public PostgresTlsTests() => File.WriteAllText(Path.Combine(home.CreateSubdirectory(".postgresql").FullName, "root.crt"), "");

    public void Dispose() => home.Delete(recursive: true);

    [Theory]
    [InlineData("sslmode=prefer", "", SslMode.Prefer)]
    [InlineData("sslmode=require", "", SslMode.Require)]
    [InlineData("sslmode=require&sslrootcert=$CA", "", SslMode.VerifyCA)]
    [InlineData("sslrootcert=$CA", "", SslMode.VerifyFull)]
    [InlineData("sslmode=require", "PGSSLROOTCERT=$CA", SslMode.VerifyCA)]
    [InlineData("sslmode=require", "HOME=$HOME", SslMode.VerifyCA)]
    [InlineData("sslmode=disable", "HOME=$HOME", SslMode.Disable)]
    [InlineData("sslrootcert=system", "", SslMode.VerifyFull)]
    [InlineData("", "PGSSLMODE=verify-full", SslMode.VerifyFull)]
    [InlineData("host=localhost", "PGREQUIRESSL=1", SslMode.Require)]
    public void Whatever_makes_libpq_verify_makes_us_verify(string query, string variable, SslMode mode) =>
        Assert.Equal(mode, Parse(query, variable).SslMode);

    [Theory]
    [InlineData("db", SslMode.VerifyFull)]
    [InlineData("10.0.0.1", SslMode.VerifyFull)]
    [InlineData("localhost,db", SslMode.VerifyFull)]
    [InlineData("localhost,127.0.0.1:6432,[::1]", SslMode.Prefer)]
    [InlineData("/run/postgresql", SslMode.Prefer)]
    public void A_server_on_another_machine_is_verified_by_default(string hosts, SslMode mode) =>
        Assert.Equal(mode, Parse($"host={hosts}", "").SslMode);

    [Theory]
    [InlineData("sslmode=require&sslrootcert=system", "", "needs sslmode=verify-full")]
    [InlineData("sslrootcert=system", "HOME=$HOME", "works only in the URL")]
    [InlineData("sslmode=verify-ca", "PGSSLCRL=/etc/ca.crl", "/etc/ca.crl cannot be checked")]
    [InlineData("sslcrl=/etc/ca.crl", "", "sslcrl is not supported")]
    [InlineData("", "PGSERVICE=main", "Unset PGSERVICE")]
    [InlineData("gssencmode=require", "", "gssencmode must be")]
    public void A_check_that_cannot_be_made_is_refused(string query, string variable, string problem) =>
        Assert.Contains(problem, Assert.Throws<StartupException>(() => Parse(query, variable)).Message);

    [Fact]
    public void The_default_CA_file_of_Windows_counts_too()
    {
        File.WriteAllText(Path.Combine(home.CreateSubdirectory("postgresql").FullName, "root.crt"), "");

        Assert.Equal(SslMode.VerifyCA, Parse("sslmode=require", "APPDATA=$HOME").SslMode);
    }

    [Fact]
    public void The_application_name_and_keepalives_apply()
    {
        var read = Parse("application_name=ops&fallback_application_name=x&keepalives=1&keepalives_idle=30&keepalives_interval=5", "");

        Assert.Equal(("ops", true, 30, 5), (read.ApplicationName, read.TcpKeepAlive, read.TcpKeepAliveTime, read.TcpKeepAliveInterval));
    }

    private NpgsqlConnectionStringBuilder Parse(string query, string variable)
    {
        string Fill(string text) => text.Replace("$CA", "$HOME/.postgresql/root.crt").Replace("$HOME", home.FullName);
        var pair = Fill(variable).Split('=');
        return PostgresUrl.Parse(
            new DatabaseOptions { Url = $"postgresql://db/c?{Fill(query)}" }, name => name == pair[0] ? pair[1] : null);
    }
}
