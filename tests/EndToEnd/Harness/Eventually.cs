using System.Net.Sockets;

namespace ShardConsole.EndToEnd.Harness;

/// <summary>Waits for something that can be seen. The limit only guards against hanging: no result depends on it.</summary>
internal static class Eventually
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan SlowestPoll = TimeSpan.FromMilliseconds(200);

    /// <summary>The longest wait: three minutes in the default tier, and ten in the others.</summary>
    public static TimeSpan Guard => TimeSpan.FromMinutes(IsDefaultTier ? 3 : 10);

    // Only slow tests have collection fixtures, which start outside any test or class.
    private static bool IsDefaultTier =>
        (TestContext.Current.Test?.Traits ?? TestContext.Current.TestClass?.Traits) is { } traits && !traits.ContainsKey("Tier");

    /// <summary>Waits for a task.</summary>
    public static async Task EndsAsync(string what, Task task)
    {
        try
        {
            await task.WaitAsync(Guard);
        }
        catch (TimeoutException) when (!task.IsCompleted)
        {
            throw await GiveUpAsync(what, "");
        }
    }

    /// <summary>Ends when the condition holds. A look that fails (a node is down) counts as not yet.</summary>
    /// <param name="what">What is waited for, for the failure's message.</param>
    /// <param name="condition">Looks once.</param>
    /// <param name="evidence">Added to the failure's message.</param>
    public static Task TrueAsync(string what, Func<Task<bool>> condition, Func<string>? evidence = null) =>
        ValueAsync(what, async () => await condition() ? "" : null, evidence);

    /// <summary>Ends with the first value that is not null.</summary>
    public static async Task<T> ValueAsync<T>(string what, Func<Task<T?>> look, Func<string>? evidence = null)
        where T : class
    {
        var begin = TimeProvider.System.GetTimestamp();
        Exception? last = null;
        while (Guard - TimeProvider.System.GetElapsedTime(begin) is { Ticks: > 0 } left)
        {
            try
            {
                if (await look().WaitAsync(left) is { } found)
                {
                    return found;
                }
            }
            catch (Exception e) when (e is HttpRequestException or IOException or SocketException or OperationCanceledException or TimeoutException)
            {
                last = e;
            }

            // Each poll costs the servers CPU, so a long wait polls less often.
            var tenth = TimeProvider.System.GetElapsedTime(begin) / 10;
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(tenth.Ticks, Look.Ticks, SlowestPoll.Ticks)));
        }

        throw await GiveUpAsync(what, $"Last failure: {last?.Message ?? "none"}.\n{evidence?.Invoke()}");
    }

    private static async Task<TimeoutException> GiveUpAsync(string what, string details)
    {
        // A failed test prints the logs itself, but a fixture has no output.
        var logs = TestContext.Current.Test is null ? Evidence.Logs() : "";
        return new TimeoutException($"Waited {Guard.TotalSeconds:0} s for: {what}. {details}\n{await Evidence.StateAsync()}{logs}");
    }
}
