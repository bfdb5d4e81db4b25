using System.Collections.Concurrent;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Security;

namespace ShardConsole.Shared.Startup;

/// <summary>
/// The certificate files of a process. <see cref="Reload"/> picks up renewed files, and keeps the loaded certificate while a file is
/// unusable, for example between the writes of a certificate and its key. Safe for concurrent use.
/// </summary>
public sealed class TlsCertificates(TimeProvider time)
{
    /// <summary>Files are polled: a watcher needs inotify, and misses the symlink swap of a Kubernetes secret.</summary>
    public static readonly TimeSpan ReloadPeriod = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan WarnBefore = TimeSpan.FromDays(14);

    private readonly ConcurrentQueue<Source> sources = [];

    /// <summary>The time until each loaded certificate expires, by its flag without dashes. Negative once it has expired.</summary>
    public IEnumerable<(string File, TimeSpan Remaining)> Expiries =>
        sources.Select(s => (s.Flag.TrimStart('-'), s.Loaded.NotAfter - time.GetUtcNow()));

    /// <summary>Files that cannot be reloaded, and certificates that expire soon or have expired.</summary>
    public IEnumerable<NodeProblem> Problems => sources.SelectMany(source => source.Problems(time.GetUtcNow()));

    /// <summary>Loads --tls-certificate and --tls-key. The result returns the current certificate with its chain.</summary>
    /// <exception cref="StartupException">A file cannot be used.</exception>
    public Func<SslStreamCertificateContext> LoadServer(string certificatePath, string keyPath) => Load(
        "--tls-certificate", [certificatePath, keyPath],
        () =>
        {
            var identity = TlsFiles.Load(certificatePath, keyPath, time.GetUtcNow());
            return SslStreamCertificateContext.Create(identity.Certificate, identity.Chain, offline: true);
        },
        context => context.IntermediateCertificates.Prepend(context.TargetCertificate).MinBy(c => c.NotAfter)!);

    /// <summary>Loads a CA file. The result follows the file.</summary>
    /// <exception cref="StartupException">The file cannot be used.</exception>
    public TlsTrust LoadTrust(string flag, string path) =>
        TlsTrust.Following(Load(flag, [path], () => TlsFiles.LoadTrust(flag, path), trust => trust.LastToExpire));

    /// <summary>Loads a value from files. The result returns the value of their latest usable content.</summary>
    /// <param name="load">Throws <see cref="StartupException"/> if the files cannot be used.</param>
    /// <param name="deciding">The certificate whose expiry makes the value useless.</param>
    public Func<T> Load<T>(string flag, string[] paths, Func<T> load, Func<T, X509Certificate2> deciding)
        where T : class
    {
        var source = new Source(flag, paths, () =>
        {
            var value = load();
            return (value, deciding(value));
        });
        sources.Enqueue(source);
        return () => (T)source.Loaded.Value;
    }

    /// <summary>Loads the files that have changed, and returns a sentence for each. One caller at a time.</summary>
    public IReadOnlyList<string> Reload() =>
        [.. sources.Where(s => s.TryReload()).Select(s => $"Reloaded {s.Name}. It is valid until {s.Loaded.NotAfter:u}.")];

    private sealed record Content(string Digest, object Value, DateTimeOffset NotBefore, DateTimeOffset NotAfter);

    private sealed class Source
    {
        private readonly string[] paths;
        private readonly Func<(object Value, X509Certificate2 Deciding)> load;
        private volatile Content loaded;
        private volatile string? failure;

        public Source(string flag, string[] paths, Func<(object Value, X509Certificate2 Deciding)> load)
        {
            (Flag, this.paths, this.load) = (flag, paths, load);
            loaded = Read(Digest());
        }

        public string Flag { get; }

        public string Name => $"{Flag} {paths[0]}";

        public Content Loaded => loaded;

        public bool TryReload()
        {
            var digest = Digest();
            var isChanged = digest != loaded.Digest;
            try
            {
                (loaded, failure) = (isChanged ? Read(digest) : loaded, null);
                return isChanged;
            }
            catch (Exception e) when (e is StartupException or CryptographicException)
            {
                failure = e.Message;
                return false;
            }
        }

        public IEnumerable<NodeProblem> Problems(DateTimeOffset now)
        {
            if (failure is { } reason)
            {
                yield return new($"TLS file not reloaded ({Flag})", $"{reason} The previous certificate stays in use.");
            }

            // A short-lived certificate is routinely renewed with a third of its life left, which is no cause for a warning.
            var (remaining, lifetime) = (loaded.NotAfter - now, loaded.NotAfter - loaded.NotBefore);
            if (remaining < WarnBefore && remaining < lifetime / 5)
            {
                yield return new(
                    $"TLS certificate {(remaining > TimeSpan.Zero ? "expires soon" : "expired")} ({Flag})",
                    $"{Name} is valid until {loaded.NotAfter:u}. Replace the file; it is reloaded without a restart.");
            }
        }

        private Content Read(string digest)
        {
            var (value, deciding) = load();
            return new Content(digest, value, deciding.NotBefore.ToUniversalTime(), deciding.NotAfter.ToUniversalTime());
        }

        /// <summary>Taken before the files are loaded, so that a write in between is seen by the next reload.</summary>
        private string Digest()
        {
            try
            {
                return string.Concat(paths.Select(path => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path)))));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
            {
                // Loading reports which file it is.
                return "";
            }
        }
    }
}
