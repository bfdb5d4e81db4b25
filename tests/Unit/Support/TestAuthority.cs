using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ShardConsole.Unit.Support;

/// <summary>A root CA and an intermediate CA that issues server certificates.</summary>
internal sealed class TestAuthority : IDisposable
{
    private readonly X509Certificate2 root;
    private readonly X509Certificate2 intermediate;
    private readonly DateTimeOffset now;

    public TestAuthority(DateTimeOffset now)
    {
        this.now = now;
        using var rootKey = NewKey();
        using var key = NewKey();
        root = Authority("CN=root", rootKey).CreateSelfSigned(now.AddDays(-400), now.AddDays(400));
        using var issued = Authority("CN=intermediate", key).Create(root, now.AddDays(-300), now.AddDays(300), [1]);
        intermediate = issued.CopyWithPrivateKey(key);
    }

    public string RootPem => root.ExportCertificatePem();

    public string IntermediatePem => intermediate.ExportCertificatePem();

    /// <summary>Writes a certificate, followed by the intermediate, and its key. Its validity is given in days from now.</summary>
    /// <param name="host">Its subject alternative name, a host name or an IP address; null for none.</param>
    public void Issue(string subject, string certificatePath, string keyPath, int fromDay = -1, int toDay = 90, string? host = null)
    {
        using var key = NewKey();
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        if (host is not null)
        {
            request.CertificateExtensions.Add(AlternativeName(host));
        }

        using var certificate = request.Create(intermediate, now.AddDays(fromDay), now.AddDays(toDay), RandomNumberGenerator.GetBytes(8));
        File.WriteAllText(certificatePath, $"{certificate.ExportCertificatePem()}\n{IntermediatePem}\n");
        File.WriteAllText(keyPath, key.ExportPkcs8PrivateKeyPem());
    }

    public void Dispose()
    {
        root.Dispose();
        intermediate.Dispose();
    }

    private static ECDsa NewKey() => ECDsa.Create(ECCurve.NamedCurves.nistP256);

    private static X509Extension AlternativeName(string host)
    {
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(host, out var address))
        {
            names.AddIpAddress(address);
        }
        else
        {
            names.AddDnsName(host);
        }

        return names.Build();
    }

    private static CertificateRequest Authority(string subject, ECDsa key)
    {
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        return request;
    }
}
