using Microsoft.Playwright;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>The browser that the tests drive.</summary>
internal static class Chromium
{
    /// <summary>The headless shell comes first: it is the same engine without the desktop's processes, and uses less CPU.</summary>
    private static readonly string? Program = Array.Find(["/usr/bin/chromium-headless-shell", "/usr/bin/chromium"], File.Exists);

    public static BrowserTypeLaunchOptions Launch => new()
    {
        ExecutablePath = Program,
        Args = ["--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
    };

    public static void SkipIfMissing() =>
        Assert.SkipWhen(Program is null, "This test needs a browser. Install chromium-headless-shell or chromium.");
}
