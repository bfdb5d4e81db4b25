using Microsoft.Extensions.Configuration;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.Shared.Startup;

namespace ShardConsole.Unit.ControlPlane.Hosting;

public sealed class HostExposureTests
{
    private const string Remote = "LocalCluster:Nodes=0 Fleet:SeedAdmin=";

    [Theory]
    [InlineData("ControlPlane:Bind=0.0.0.0", "The console at http://0.0.0.0:5080 ")]
    [InlineData("ControlPlane:Bind=:: Security:Insecure=no-password", "The console at http://[::]:5080 ")]
    [InlineData("ControlPlane:Urls=http://localhost:1;HTTP://*:2", "The console at HTTP://*:2 ")]
    [InlineData("Kestrel:Endpoints:Http:Url=http://+:80", "The console at http://+:80 ")]
    [InlineData(Remote + "127.0.0.1:7301,node-2:7301", "--seed-admin node-2:7301 without --node-ca ")]
    [InlineData("LocalCluster:Bind=10.0.0.1", "LocalCluster:Bind 10.0.0.1 ")]
    public void Clear_text_beyond_loopback_is_refused_until_one_setting_accepts_it(string options, string start)
    {
        var problem = Assert.Single(Problems(options));

        Assert.StartsWith(start, problem);
        Assert.EndsWith("--insecure clear-text.", problem);
        Assert.Empty(Problems($"{options} Security:Insecure=clear-text"));
    }

    [Theory]
    [InlineData("ControlPlane:Demo=true")]
    [InlineData("ControlPlane:Urls=http://[::1]:1;http://localhost:2;http://unix:/run/console.sock")]
    [InlineData("ControlPlane:Bind=0.0.0.0 ControlPlane:TlsCertificate=c ControlPlane:TlsKey=k")]
    [InlineData(Remote + "localhost:7301,[::1]:7301")]
    [InlineData(Remote + "node-1:7301 Fleet:NodeCa=ca")]
    public void Loopback_and_TLS_need_no_setting(string options) => Assert.Empty(Problems(options));

    [Fact]
    public void An_unknown_risk_is_named() =>
        Assert.StartsWith("--insecure true is not", Assert.Throws<StartupException>(() => Problems("Security:Insecure=true")).Message);

    private static List<string> Problems(string options)
    {
        using var configuration = new ConfigurationManager();
        foreach (var pair in options.Split(' ').Select(option => option.Split('=')))
        {
            configuration[pair[0]] = pair[1];
        }

        return [.. HostExposure.Problems(HostSettings.Read(configuration), configuration)];
    }
}
