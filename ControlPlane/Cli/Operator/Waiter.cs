using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;
using Spectre.Console;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>One progress bar.</summary>
/// <param name="Name">Identifies the bar between polls.</param>
/// <param name="State">A change of it is a new line where there is no terminal.</param>
/// <param name="Ratio">0..1.</param>
internal sealed record WaitItem(string Name, string State, double Ratio);

/// <summary>The result of one poll.</summary>
/// <param name="Json">What --json prints if this poll is the last.</param>
/// <param name="ExitCode">Null while the work continues.</param>
/// <param name="Message">What is printed otherwise.</param>
internal sealed record WaitState(IReadOnlyList<WaitItem> Items, object Json, int? ExitCode, string Message);

/// <summary>Polls until work has ended and shows its progress. It outlasts a restart of the control plane.</summary>
internal sealed class Waiter(CommandHost host, TimeSpan? timeout)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    public static readonly TimeSpan MaxOutage = TimeSpan.FromMinutes(2);
    private const int MaxBars = 16;

    /// <exception cref="RemoteException">The timeout has passed, or polls have failed for <see cref="MaxOutage"/>.</exception>
    public Task<WaitState> RunAsync(Func<Task<WaitState>> poll, CancellationToken cancellation)
    {
        if (host.ErrorTerminal is not { } terminal)
        {
            var printed = new Dictionary<string, string>();
            return PollAsync(poll, items => PrintChanges(items, printed), cancellation);
        }

        var bars = new Dictionary<string, ProgressTask>();

        // Each poll redraws. The library's refresh thread can outlive a wait that ends at once.
        return terminal.Progress().AutoRefresh(false)
            .Columns(
                new ProgressBarColumn { Width = 20 },
                new PercentageColumn(),
                new TaskDescriptionColumn { Alignment = Justify.Left, Wrap = true })
            .StartAsync(progress => PollAsync(poll, items => Draw(items, progress, bars), cancellation));
    }

    // The control plane lists a new migration a moment after it has accepted it, hence 404.
    private static bool IsTransient(RemoteException e) => e.ExitCode == ExitCodes.Unreachable || e.Status is 404 or 429 or >= 500;

    private static void Draw(IReadOnlyList<WaitItem> items, ProgressContext progress, Dictionary<string, ProgressTask> bars)
    {
        var shown = items.Take(MaxBars).ToList();
        foreach (var name in bars.Keys.Except(shown.Select(item => item.Name)).ToList())
        {
            progress.RemoveTask(bars[name]);
            bars.Remove(name);
        }

        foreach (var item in shown)
        {
            var text = Markup.Escape(Describe(item));
            var bar = bars[item.Name] = bars.GetValueOrDefault(item.Name) ?? progress.AddTask(text, maxValue: 1);
            (bar.Description, bar.Value) = (text, item.Ratio);
        }

        progress.Refresh();
    }

    private static string Describe(WaitItem item) => TerminalText.Escape($"{item.Name}: {item.State}");

    private async Task<WaitState> PollAsync(
        Func<Task<WaitState>> poll, Action<IReadOnlyList<WaitItem>> show, CancellationToken cancellation)
    {
        var started = host.Time.GetTimestamp();
        var lastResponse = started;
        while (true)
        {
            try
            {
                var state = await poll();
                lastResponse = host.Time.GetTimestamp();
                show(state.Items);
                if (state.ExitCode is not null)
                {
                    return state;
                }
            }
            catch (RemoteException e) when (IsTransient(e))
            {
                if (host.Time.GetElapsedTime(lastResponse) >= MaxOutage)
                {
                    throw new RemoteException(
                        ExitCodes.Unknown, $"Stopped waiting after {Show.Duration(MaxOutage)} of errors. {e.Message}");
                }

                show([new WaitItem("Retrying", e.Message, 0)]);
            }

            if (timeout is { } limit && host.Time.GetElapsedTime(started) >= limit)
            {
                throw new RemoteException(ExitCodes.Unknown, $"Timed out after {Show.Duration(limit)}. Nothing was cancelled.");
            }

            await Task.Delay(Interval, host.Time, cancellation);
        }
    }

    private void PrintChanges(IReadOnlyList<WaitItem> items, Dictionary<string, string> printed)
    {
        foreach (var item in items.Where(item => printed.GetValueOrDefault(item.Name) != item.State))
        {
            host.Error.WriteLine(Describe(item));
        }

        printed.Clear();
        foreach (var item in items)
        {
            printed[item.Name] = item.State;
        }
    }
}
