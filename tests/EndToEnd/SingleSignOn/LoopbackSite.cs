using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using ShardConsole.Unit.Support;

namespace ShardConsole.EndToEnd.SingleSignOn;

/// <summary>HTTPS servers inside the test process.</summary>
internal static class LoopbackSite
{
    /// <param name="certificate">Called for each connection.</param>
    public static WebApplicationBuilder Builder(int port, Func<SslStreamCertificateContext> certificate)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback,
            port,
            listen => listen.UseHttps(new TlsHandshakeCallbackOptions
            {
                OnConnection = _ => ValueTask.FromResult(new SslServerAuthenticationOptions { ServerCertificateContext = certificate() }),
            })));
        return builder;
    }

    public static SslStreamCertificateContext Certificate(TestAuthority authority, string host, string folder)
    {
        var (chain, key) = (Path.Combine(folder, "site.pem"), Path.Combine(folder, "site.key"));
        authority.Issue($"CN={host}", chain, key);
        return SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(chain, key), [X509Certificate2.CreateFromPem(authority.IntermediatePem)], offline: true);
    }
}
