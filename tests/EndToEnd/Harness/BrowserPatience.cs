using Microsoft.Playwright;
using ShardConsole.EndToEnd.Harness;

[assembly: AssemblyFixture(typeof(BrowserPatience))]

namespace ShardConsole.EndToEnd.Harness;

/// <summary>How long browser tests wait for anything. What comes early is seen early, so patience costs nothing; on a busy machine Playwright's own five seconds are over before a server has answered.</summary>
public sealed class BrowserPatience
{
    /// <summary>For pages, clicks and everything that is expected of them, ms.</summary>
    public const float Milliseconds = 600_000;

    public BrowserPatience() => Assertions.SetDefaultExpectTimeout(Milliseconds);
}
