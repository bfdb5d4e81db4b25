using System.Security.Cryptography.X509Certificates;

namespace ShardConsole.EndToEnd.Install;

/// <summary>The files of deploy/make-certificate, for deployments on loopback.</summary>
internal sealed class DeployCertificate(string folder)
{
    public static readonly string[] Files = ["tls.crt", "tls.key", "ca.crt"];

    public static async Task<DeployCertificate> MakeAsync(string folder)
    {
        RunningProgram.SkipWithout("openssl");
        await RunningProgram.RunAsync(Checkout.Root, Path.Combine(Checkout.Root, "deploy/make-certificate"), folder);
        return new DeployCertificate(folder);
    }

    /// <summary>A handler that verifies servers, and their names, by one CA alone.</summary>
    public static SocketsHttpHandler Trusting(string caFile)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(caFile);
        return new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } };
    }

    public string PathOf(string file) => Path.Combine(folder, file);

    public SocketsHttpHandler NewHandler() => Trusting(PathOf("ca.crt"));
}
