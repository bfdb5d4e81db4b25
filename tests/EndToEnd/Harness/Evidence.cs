using System.Collections.Concurrent;
using System.Reflection;
using System.Text;
using ShardConsole.EndToEnd.Harness;
using Xunit.v3;

[assembly: PrintLogsOnFailure]

namespace ShardConsole.EndToEnd.Harness;

/// <summary>The state and the logs of the servers that the current test and its fixtures have started.</summary>
internal static class Evidence
{
    private const int LogLines = 40;
    private static readonly TimeSpan StateTimeout = TimeSpan.FromSeconds(5);
    private static readonly ConcurrentDictionary<string, ConcurrentQueue<Source>> ByOwner = [];

    /// <summary>Registers a server with the current test, or else with the class or collection whose fixture is starting.</summary>
    public static void Add(string name, Func<string>? log = null, Func<Task<string>>? state = null) =>
        ByOwner.GetOrAdd(Owners().First(), _ => []).Enqueue(new Source(name, log, state));

    public static void Forget(IXunitTest test) => ByOwner.TryRemove(test.UniqueID, out _);

    public static async Task<string> StateAsync() =>
        string.Concat(await Task.WhenAll(Sources().Where(source => source.State is not null).Select(StateOfAsync)));

    public static IEnumerable<string> Lines() => Sources().SelectMany(source => source.Log?.Invoke().Split('\n') ?? []);

    public static string Logs()
    {
        var text = new StringBuilder();
        foreach (var source in Sources().Where(source => source.Log is not null))
        {
            text.AppendLine($"--- End of the log of {source.Name}");
            text.AppendJoin('\n', source.Log!().Split('\n').TakeLast(LogLines)).AppendLine();
        }

        return text.ToString();
    }

    private static IEnumerable<string> Owners()
    {
        var context = TestContext.Current;
        return new[] { context.Test?.UniqueID, context.TestClass?.UniqueID, context.TestCollection?.UniqueID, "" }.OfType<string>();
    }

    private static IEnumerable<Source> Sources() => Owners().SelectMany(owner => ByOwner.GetValueOrDefault(owner) ?? []);

    private static async Task<string> StateOfAsync(Source source)
    {
        try
        {
            return $"--- State of {source.Name}\n{await source.State!().WaitAsync(StateTimeout)}\n";
        }
        catch (Exception e)
        {
            // This failure must not replace the one that is being reported.
            return $"--- State of {source.Name} is unavailable: {e.Message}\n";
        }
    }

    private sealed record Source(string Name, Func<string>? Log, Func<Task<string>>? State);
}

/// <summary>Checks for <see cref="BrowserErrors"/>, and adds the end of each server's log to the output of a failed test.</summary>
[AttributeUsage(AttributeTargets.Assembly)]
internal sealed class PrintLogsOnFailureAttribute : BeforeAfterTestAttribute
{
    public override void After(MethodInfo methodUnderTest, IXunitTest test)
    {
        var errors = BrowserErrors.Take(test);
        if (errors.Count > 0 || TestContext.Current.TestState?.Result == TestResult.Failed)
        {
            TestContext.Current.TestOutputHelper?.Write(Evidence.Logs());
        }

        Evidence.Forget(test);
        Assert.True(errors.Count == 0, $"A page or a server reported errors:\n{string.Join('\n', errors)}");
    }
}
