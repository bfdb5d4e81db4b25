using Microsoft.Extensions.Configuration;
using ShardConsole.NodeAgent.Hosting.Node;
using ShardConsole.NodeAgent.Platform.Options;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.NodeAgent.Platform.Options;

public sealed class NodeExposureTests
{
    private const string Tls = " --tls-certificate c --tls-key k --tls-ca ca";

    [Theory]
    [InlineData("--bind 0.0.0.0 --announce a", "no-password,clear-text")]
    [InlineData("--bind :: --announce a" + Tls, "no-password")]
    [InlineData("--bind 192.0.2.1 --password p", "clear-text")]
    [InlineData("--bind 192.0.2.1 --password p --tls-certificate c --tls-key k", "clear-text")]
    [InlineData("--bind 192.0.2.1 --insecure clear-text", "no-password")]
    [InlineData("--bind 192.0.2.1 --insecure no-password", "clear-text")]
    [InlineData("--control-plane https://a --control-plane http://b:5080", "clear-text")]
    public void Each_risk_beyond_loopback_is_refused_until_it_is_accepted(string flags, string risks)
    {
        Assert.Equal(risks.Split(','), Problems(flags).Select(problem => problem.Split("--insecure ")[^1].TrimEnd('.')));
        Assert.Empty(Problems($"{flags} --insecure {risks}"));
    }

    [Theory]
    [InlineData("--bind 192.0.2.1", false, true)]
    [InlineData("--bind 192.0.2.1", true, false)]
    [InlineData("--bind 192.0.2.1 --found 1", false, false)]
    [InlineData("--bind 192.0.2.1 --seed 192.0.2.2:7201", false, false)]
    [InlineData("--bind 127.0.0.1", false, false)]
    public void An_empty_folder_beyond_loopback_bootstraps_only_on_request(string flags, bool isMember, bool isRefused) =>
        Assert.Equal(isRefused, NodeExposure.BootstrapProblems(OptionsOf(flags), isMember).Any());

    [Theory]
    [InlineData("--bind 127.0.0.2 --control-plane http://127.0.0.1:5080")]
    [InlineData("--bind ::1 --control-plane http://[::1]:5080")]
    [InlineData("--bind localhost --control-plane http://localhost:5080")]
    [InlineData("--bind 192.0.2.1 --password p --control-plane https://console" + Tls)]
    public void Loopback_and_a_password_with_TLS_need_no_setting(string flags) => Assert.Empty(Problems(flags));

    [Fact]
    public void An_unknown_risk_is_named() => Assert.StartsWith("--insecure true is not", Assert.Single(Problems("--insecure true")));

    [Theory]
    [InlineData("secret", null)]
    [InlineData("", "secret")]
    [InlineData("secret", "secret")]
    public void Either_setting_of_the_password_protects_the_client_port(string flag, string? key)
    {
        var options = new NodeOptions { Password = flag };
        using var configuration = new ConfigurationManager { ["ClientProtocol:Password"] = key };

        ClientPassword.Unify(options, configuration);

        Assert.Equal(("secret", "secret"), (options.Password, configuration["ClientProtocol:Password"]));
    }

    [Fact]
    public void Two_passwords_are_refused()
    {
        using var configuration = new ConfigurationManager { ["ClientProtocol:Password"] = "one" };

        Assert.Throws<StartupException>(() => ClientPassword.Unify(new NodeOptions { Password = "other" }, configuration));
    }

    private static NodeOptions OptionsOf(string flags) => NodeOptionsReader.Read(flags.Split(' '), _ => null, null).Options;

    private static List<string> Problems(string flags)
    {
        var start = NodeOptionsReader.Read(flags.Split(' '), _ => null, null);
        return [.. start.Problems, .. NodeExposure.Problems(start.Options)];
    }
}
