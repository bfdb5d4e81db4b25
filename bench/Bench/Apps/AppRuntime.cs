namespace ShardConsole.Bench;

/// <summary>The scenarios of one language in bench/apps, and the program that runs them.</summary>
/// <param name="Programs">Candidates for the interpreter; the first that has the libraries is used.</param>
/// <param name="Install">How to install what the scenarios need.</param>
internal sealed record AppRuntime(string[] Programs, string Main, string Install, string[] Scenarios)
{
    /// <summary>All runtimes. Paths are relative to the repository's root.</summary>
    public static IReadOnlyList<AppRuntime> All { get; } =
    [
        new(["node"], "bench/apps/node/main.js", "install Node.js 26 or newer, then: npm ci --ignore-scripts --prefix bench/apps/node",
        [
            "connect-redis", "cache-manager", "keyv-set-many", "redlock", "express-rate-limit", "rate-limiter-flexible",
            "socket-io-sharded", "socket-io-classic", "bullmq",
        ]),
        new(["python3", "/usr/bin/python3"], "bench/apps/python/main.py",
            "pip install -r bench/apps/python/requirements.txt, or on Debian 12: "
            + "apt-get install python3-cachelib python3-django python3-django-redis python3-limits python3-redis",
            ["cachelib", "django-sessions", "django-incr", "django-set-many", "redis-py-lock", "limits"]),
        new(["php"], "bench/apps/php/main.php", "apt-get install php-cli php-redis", ["php-sessions"]),
        new(["dotnet"], Peer.Product("DotNetApps").Single(), "dotnet build bench/apps/dotnet -c Release",
            ["stackexchange-strings", "stackexchange-lock", "aspnet-cache", "aspnet-data-protection"]),
    ];

    /// <summary>Finds the interpreter and the libraries' versions; null if they are not installed.</summary>
    public (string Program, string Versions)? Find()
    {
        foreach (var program in Programs.Where(p => Peer.Missing(p).Count == 0))
        {
            try
            {
                return (program, Peer.Run(program, [Main, "versions"]));
            }
            catch (InvalidOperationException)
            {
                // This interpreter lacks a library.
            }
        }

        return null;
    }
}
