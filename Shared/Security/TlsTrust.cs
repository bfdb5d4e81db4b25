using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ShardConsole.Shared.Security;

/// <summary>
/// Trusts the certificates that these roots have signed, or that are among them, and no others. Only <see cref="RequireHost"/> also
/// checks the name. Safe for concurrent use.
/// </summary>
public sealed class TlsTrust
{
    private readonly string source;
    private readonly Func<X509Certificate2Collection> roots;

    private TlsTrust(string source, Func<X509Certificate2Collection> roots) => (this.source, this.roots) = (source, roots);

    /// <summary>The root that is valid longest. During a rotation the file holds an old one too.</summary>
    public X509Certificate2 LastToExpire => roots().MaxBy(root => root.NotAfter)!;

    /// <summary>A trust that always decides as the current one does.</summary>
    public static TlsTrust Following(Func<TlsTrust> current) => new(current().source, () => current().roots());

    /// <summary>Reads the text of a PEM file with one or several certificates.</summary>
    /// <param name="flag">Flag and path of the file, for the words of a problem.</param>
    /// <exception cref="FormatException">It holds none; the message says what to do.</exception>
    public static TlsTrust FromPem(string flag, string text)
    {
        var found = new X509Certificate2Collection();
        try
        {
            found.ImportFromPem(text);
        }
        catch (CryptographicException e)
        {
            throw new FormatException($"{flag} cannot be read as certificates in PEM: {e.Message}");
        }

        return found.Count > 0 ? new TlsTrust(flag, () => found) : throw new FormatException($"{flag} holds no certificate in PEM (a line \"-----BEGIN CERTIFICATE-----\"). Convert it with openssl x509.");
    }

    /// <summary>Whether a certificate that the other side showed is in force and signed by one of the roots. Nothing is asked of the network for it.</summary>
    /// <param name="certificate">What was shown; null: nothing.</param>
    /// <param name="shown">What came with it; null: nothing.</param>
    public bool Trusts(X509Certificate? certificate, X509Chain? shown) => WhyNot(certificate, shown) is null;

    /// <summary>Like <see cref="Trusts"/>, for a validation callback: the handshake fails with the reason.</summary>
    /// <exception cref="AuthenticationException">The certificate is not trusted.</exception>
    public bool Require(X509Certificate? certificate, X509Chain? shown) =>
        WhyNot(certificate, shown) is { } reason ? throw new AuthenticationException(reason) : true;

    /// <summary>
    /// A validation callback that also requires the certificate to name the host that was dialled. Otherwise any holder of a certificate
    /// from the same CA could pose as that host.
    /// </summary>
    /// <exception cref="AuthenticationException">The certificate is not trusted, or is for another host.</exception>
    public bool RequireHost(object sender, X509Certificate? certificate, X509Chain? shown, SslPolicyErrors errors)
    {
        Require(certificate, shown);
        if (!errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch))
        {
            return true;
        }

        var host = ((SslStream)sender).TargetHostName;
        throw new AuthenticationException(
            $"The certificate \"{certificate!.Subject}\" is not valid for {host}: it names {NamesOf((X509Certificate2)certificate)}. "
            + $"Add {host} to its subject alternative names, or use one of its names in --announce and --seed-admin.");
    }

    private static string NamesOf(X509Certificate2 certificate)
    {
        var names = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(extension => extension.EnumerateDnsNames().Concat(extension.EnumerateIPAddresses().Select(ip => ip.ToString())))
            .ToList();
        return names.Count > 0 ? string.Join(", ", names) : "no host";
    }

    private string? WhyNot(X509Certificate? certificate, X509Chain? shown)
    {
        if (certificate is not X509Certificate2 own)
        {
            return "The server sent no certificate.";
        }

        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.CustomTrustStore.AddRange(roots());
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        if (shown is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(shown.ChainPolicy.ExtraStore);
            foreach (var element in shown.ChainElements)
            {
                chain.ChainPolicy.ExtraStore.Add(element.Certificate);
            }
        }

        return chain.Build(own) ? null : Explain(own, chain);
    }

    private string Explain(X509Certificate2 own, X509Chain chain)
    {
        if (chain.ChainElements.FirstOrDefault(e => e.ChainElementStatus.Any(s => s.Status.HasFlag(X509ChainStatusFlags.NotTimeValid))) is { Certificate: var old })
        {
            return $"The certificate \"{old.Subject}\" is valid only from {old.NotBefore.ToUniversalTime():u} to {old.NotAfter.ToUniversalTime():u}. Renew it, or correct the clock.";
        }

        var last = chain.ChainElements.LastOrDefault()?.Certificate ?? own;
        return last.Subject != last.Issuer && chain.ChainElements.Any(e => roots().Any(root => root.RawDataMemory.Span.SequenceEqual(e.Certificate.RawDataMemory.Span)))
            ? $"{source} holds an intermediate certificate without its root. Add the certificate of \"{last.Issuer}\" to that file."
            : $"The certificate \"{own.Subject}\" of the issuer \"{own.Issuer}\" is not trusted by {source} ({string.Join(", ", chain.ChainStatus.Select(s => s.Status))}). "
                + "That file needs the root CA, and the server's certificate file needs all intermediate certificates.";
    }
}
