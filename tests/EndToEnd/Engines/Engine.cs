using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using ShardConsole.Shared.Startup;

namespace ShardConsole.EndToEnd.Engines;

public enum Engine
{
    Valkey,
    Redis8,
    Redis7,
}

/// <summary>Finds the servers that the tests run: in artifacts/engines, where .ci/run installs them, or on the PATH.</summary>
internal static partial class EnginePrograms
{
    private static readonly ConcurrentDictionary<Engine, string?> Found = new();
    private static readonly ConcurrentDictionary<string, Version> Releases = new();

    /// <summary>Null if it is missing, and outside Linux: <see cref="EngineServer"/> reads /proc.</summary>
    public static string? Find(Engine engine) => HostSystem.IsLinux ? Found.GetOrAdd(engine, Search) : null;

    /// <summary>The server program. Skips the test if it is missing.</summary>
    public static string Require(Engine engine)
    {
        Assert.SkipWhen(Find(engine) is null, $"This test needs Linux and a {engine} server. See docs/design/testing.md.");
        return Find(engine)!;
    }

    /// <summary>From 8.12, and its candidates, Redis starts a cluster bus without TLS only with consent.</summary>
    public static bool ProtectsBus(Engine engine) => engine == Engine.Redis8 && Releases[Require(engine)] >= new Version(8, 11);

    private static string? Search(Engine engine)
    {
        var installed = Path.GetFullPath(Path.Combine(AppContext.BaseDirectory, "../../../engines"));
        var preferred = Environment.GetEnvironmentVariable("SHARDCONSOLE_TEST_ENGINES")?.Split(':') ?? [];
        return preferred.Concat([$"{installed}/valkey/bin", $"{installed}/redis/bin"])
            .Concat(Environment.GetEnvironmentVariable("PATH")!.Split(':'))
            .Select(folder => Path.Combine(folder, engine == Engine.Valkey ? "valkey-server" : "redis-server"))
            .FirstOrDefault(program => File.Exists(program) && EngineOf(program) == engine);
    }

    private static Engine? EngineOf(string program)
    {
        using var process = Process.Start(new ProcessStartInfo(program, "--version") { RedirectStandardOutput = true })!;
        var match = VersionLine().Match(process.StandardOutput.ReadToEnd());
        return !match.Success ? null : (match.Groups[1].Value, Releases[program] = Version.Parse(match.Groups[2].Value)) switch
        {
            ("Valkey", { Major: >= 9 }) => Engine.Valkey,
            ("Redis", var version) when version >= new Version(8, 6) => Engine.Redis8,
            ("Redis", { Major: 7 }) => Engine.Redis7,
            _ => null,
        };
    }

    [GeneratedRegex(@"^(\w+) server v=(\d+\.\d+)")]
    private static partial Regex VersionLine();
}
