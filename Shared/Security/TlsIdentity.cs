using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ShardConsole.Shared.Security;

/// <summary>A certificate with its key, and what stands behind it in its file: the certificates of those who signed it.</summary>
public sealed record TlsIdentity(X509Certificate2 Certificate, X509Certificate2Collection Chain)
{
    /// <summary>Reads the texts of two PEM files. The certificate's may hold the whole chain, its own certificate first.</summary>
    /// <param name="certificatePath">How the certificate's file is called, for the words of a problem; likewise <paramref name="keyPath"/>.</param>
    /// <param name="now">The certificate has to be in force.</param>
    /// <exception cref="FormatException">A text holds something else, or the two do not belong together, or the certificate is not in force; the message says which and what to do.</exception>
    public static TlsIdentity FromPem(string certificatePath, string certificateText, string keyPath, string keyText, DateTimeOffset now)
    {
        if (!certificateText.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal))
        {
            throw new FormatException($"--tls-certificate {certificatePath} holds no certificate in PEM (a line \"-----BEGIN CERTIFICATE-----\"). Convert it with openssl x509.");
        }

        if (keyText.Contains("ENCRYPTED", StringComparison.Ordinal))
        {
            throw new FormatException($"--tls-key {keyPath} is encrypted. Use an unencrypted key (openssl pkey -in KEY -out PLAIN) that only this user can read.");
        }

        if (!keyText.Contains("PRIVATE KEY", StringComparison.Ordinal))
        {
            throw new FormatException($"--tls-key {keyPath} holds no private key in PEM (a line \"-----BEGIN PRIVATE KEY-----\").");
        }

        try
        {
            var certificate = X509Certificate2.CreateFromPem(certificateText, keyText);
            if (OperatingSystem.IsWindows())
            {
                // Schannel cannot use a key that exists only in memory.
                using var ephemeral = certificate;
                certificate = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), null);
            }

            var chain = new X509Certificate2Collection();
            chain.ImportFromPem(certificateText);
            return now >= certificate.NotBefore && now <= certificate.NotAfter
                ? new TlsIdentity(certificate, chain)
                : throw new FormatException($"--tls-certificate {certificatePath} is valid only from {certificate.NotBefore.ToUniversalTime():u} to {certificate.NotAfter.ToUniversalTime():u}, and it is now {now:u}. Use a valid certificate.");
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new FormatException($"--tls-certificate {certificatePath} and --tls-key {keyPath} cannot be used together: {e.Message} Use the certificate's own key.");
        }
    }
}
