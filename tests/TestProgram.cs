using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace ShardConsole.Tests;

/// <summary>The entry point of every suite. Started directly, as the soaks do, it takes xUnit's own options.</summary>
internal static class TestProgram
{
    private const string DefaultTier = "Tier!=Slow&Tier!=Soak";
    private const string NoTestRan = "8";

    public static Task<int> Main(string[] args)
    {
        if (!args.Contains("--server"))
        {
            return ConsoleRunner.Run(args);
        }

        // An editor selects tests itself. No extension is registered, which keeps the platform's telemetry off.
        return TestPlatformTestFramework.RunAsync(args.Contains("dotnettestcli") ? WithDefaults(args) : args, (_, _) => { });
    }

    // A filter on the command line replaces the default tier, and usually matches nothing in some suites.
    private static string[] WithDefaults(string[] args) => args.Any(arg => arg.StartsWith("--filter", StringComparison.Ordinal))
        ? [.. args, "--ignore-exit-code", NoTestRan]
        : [.. args, "--filter", DefaultTier];
}
