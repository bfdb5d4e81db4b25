using System.CommandLine;
using System.Text.Json;
using ShardConsole.ControlPlane.Cli.Remote;
using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Cli.Operator;

/// <summary>One run of an operator's command: its arguments, its connection and its output.</summary>
internal sealed record Invocation(ParseResult Parsed, ApiClient Api, Printer Print, CommandHost Host, CancellationToken Cancellation)
{
    public Task<JsonElement> GetAsync(string path) => Api.GetAsync(path, Cancellation);

    public Task<JsonElement> PostAsync(string path, object? body) => Api.SendAsync(HttpMethod.Post, path, body, Cancellation);

    public Task<JsonElement> DeleteAsync(string path, string? reason) =>
        Api.SendAsync(HttpMethod.Delete, $"{path}?reason={Uri.EscapeDataString(reason ?? "")}", null, Cancellation);

    /// <summary>The first rows of a list, with a note if there are more.</summary>
    public async Task<JsonElement> ListAsync(string path, int limit)
    {
        var rows = await Api.ListAsync(path, Cancellation, enough: limit + 1);
        if (rows.GetArrayLength() > limit)
        {
            Print.Note($"Showing the newest {limit}. Raise --limit for more.");
        }

        return JsonSerializer.SerializeToElement(rows.EnumerateArray().Take(limit));
    }

    /// <summary>Prints the response to a change.</summary>
    public int Report(JsonElement outcome)
    {
        Print.Result(outcome, () => Print.Line(outcome.Read<Outcome>().Detail));
        return ExitCodes.Ok;
    }

    /// <summary>Prints the response to a change or, with --wait, the final state of the work that it started.</summary>
    public Task<int> ReportOrWaitAsync(JsonElement outcome, WaitOptions wait, Func<Task<WaitState>> poll)
    {
        if (!wait.IsRequested(Parsed))
        {
            return Task.FromResult(Report(outcome));
        }

        Print.Note(outcome.Read<Outcome>().Detail);
        return WaitAsync(wait, poll);
    }

    /// <summary>Polls until the work has ended, and prints its final state.</summary>
    public async Task<int> WaitAsync(WaitOptions wait, Func<Task<WaitState>> poll)
    {
        var last = await new Waiter(Host, wait.Timeout(Parsed)).RunAsync(poll, Cancellation);
        Print.Result(last.Json, () => Print.Line(last.Message));
        return last.ExitCode!.Value;
    }
}
