using Npgsql;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Platform.Data.Postgres;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Platform.Data.Postgres;

public sealed class PostgresUrlTests
{
    [Theory]
    [InlineData("postgresql://db/console", "db:5432", null, null, "console")]
    [InlineData("postgres://ann:p%40s;s=%2F:@db.example:6432/my%20db", "db.example:6432", "ann", "p@s;s=/:", "my db")]
    [InlineData("postgresql://ann@[::1],b:1/c?port=7", "[::1]:7,b:1", "ann", null, "c")]
    [InlineData("postgresql:///c?host=/run/postgresql&user=ann&password=x", "/run/postgresql", "ann", "x", "c")]
    public void A_URL_is_read_as_libpq_reads_it(string url, string host, string? user, string? password, string database)
    {
        var read = PostgresUrl.Parse(new DatabaseOptions { Url = url });

        Assert.Equal((host, user, password, database), (read.Host, read.Username, read.Password, read.Database));
    }

    [Fact]
    public void Parameters_apply()
    {
        var read = PostgresUrl.Parse(new DatabaseOptions { Url = "postgresql://a,b/c?sslmode=verify-full&connect_timeout=9" });

        Assert.Equal((SslMode.VerifyFull, 9), (read.SslMode, read.Timeout));
    }

    [Theory]
    [InlineData("Host=db;Password=S3CRET", "is not a PostgreSQL URL")]
    [InlineData("mysql://ann:S3CRET@db/c", "is not a PostgreSQL URL")]
    [InlineData("postgresql://ann:S3CRET@x@db/c", "percent-encode")]
    [InlineData("postgresql://ann:12/S3CRET@db", "percent-encode")]
    [InlineData("postgresql://ann:S3CRET/c", "no valid host")]
    [InlineData("postgresql://ann:S3CRET@db:70000/c", "a port outside")]
    [InlineData("postgresql://ann:S3CRET@/c", "no valid host")]
    [InlineData("postgresql://ann:S3CRET@db", "names no database")]
    [InlineData("postgresql://ann:S3CRET@db/c?ssl_mode=require", "the parameter ssl_mode is not supported")]
    [InlineData("postgresql://db/c?password=a&S3CRET", "one of the parameters is not supported")]
    [InlineData("postgresql://db/c?sslmode=3", "sslmode must be")]
    [InlineData("postgresql://db/c?connect_timeout=0", "connect_timeout must be")]
    [InlineData("postgresql://db/c?sslrootcert=/no/ca.pem", "/no/ca.pem does not exist")]
    public void A_wrong_URL_is_refused_without_its_password(string url, string problem)
    {
        var refusal = Assert.Throws<StartupException>(() => PostgresDatabase.From(new DatabaseOptions { Url = url }));

        Assert.Contains(problem, refusal.Message);
        Assert.DoesNotContain("S3CRET", refusal.Message);
    }

    [Fact]
    public void A_password_file_wins_over_the_variable_and_that_over_the_URL()
    {
        var options = new DatabaseOptions { Url = "postgresql://ann:url@db/c", Password = "variable" };
        Assert.Equal("variable", PostgresUrl.Parse(options).Password);

        options.PasswordFile = Path.GetTempFileName();
        File.WriteAllText(options.PasswordFile, " file \r\n");
        Assert.Equal(" file ", PostgresUrl.Parse(options).Password);

        File.Delete(options.PasswordFile);
        Assert.Contains("cannot be read", Assert.Throws<StartupException>(() => PostgresUrl.Parse(options)).Message);
    }
}
