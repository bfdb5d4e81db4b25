using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Xunit.v3;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Fails a browser test on an error in one of its pages, or in the log of one of its servers.</summary>
internal static partial class BrowserErrors
{
    private static readonly ConcurrentDictionary<string, ConcurrentQueue<string>> ByTest = [];

    public static async Task<IPage> NewWatchedPageAsync(this IBrowser browser, BrowserNewPageOptions? options = null) =>
        Watch(await browser.NewPageAsync(options));

    public static IPage Watch(IPage page)
    {
        var errors = ByTest.GetOrAdd(TestContext.Current.Test!.UniqueID, _ => []);
        page.Context.WebError += (_, error) => errors.Enqueue(error.Error);
        page.Context.Console += (_, message) =>
        {
            if (message.Type == "error" && !RefusedSignIn().IsMatch(message.Text))
            {
                errors.Enqueue($"{message.Text} ({message.Location})");
            }
        };
        return page;
    }

    /// <summary>Empty for a test that opened no page.</summary>
    public static List<string> Take(IXunitTest test) =>
        ByTest.TryRemove(test.UniqueID, out var errors) ? [.. errors, .. Evidence.Lines().Where(IsError)] : [];

    private static bool IsError(string line) => LoggedError().IsMatch(line) && !ClosedTab().IsMatch(line);

    // Blazor keeps a closed tab's circuit for minutes. Its calls to the browser time out, and in a reused process it outlives its host.
    [GeneratedRegex(@"A task was canceled\.\s+at Microsoft\.JSInterop|JSDisconnectedException|Object name: 'IServiceProvider'")]
    private static partial Regex ClosedTab();

    [GeneratedRegex("^Failed to load resource: the server responded with a status of 40[13]")]
    private static partial Regex RefusedSignIn();

    // Blazor logs the exception of a component as a warning.
    [GeneratedRegex(@"\b(fail|crit): |Unhandled exception")]
    private static partial Regex LoggedError();
}
