using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Sends one command to one server, again and again with random pauses, until it is disposed.</summary>
internal sealed class Requests : IAsyncDisposable
{
    private readonly Task running;
    private volatile bool isStopped;

    /// <param name="trips">The mean number of round trips between two pauses of 20 ms.</param>
    /// <param name="depth">Requests per round trip.</param>
    public Requests(EngineServer server, double trips, string command, int depth = 1) =>
        running = Task.Run(
            () => RunAsync(server, trips, string.Concat(Enumerable.Repeat(RespConnection.Encode(command.Split(' ')), depth)), depth));

    public async ValueTask DisposeAsync()
    {
        isStopped = true;
        await running;
    }

    private async Task RunAsync(EngineServer server, double trips, string requests, int depth)
    {
        using var connection = await server.ConnectAsync();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        await connection.ExecuteAsync("READONLY");
        var random = new Random(requests.Sum(c => c));
        for (var due = 0.0; !isStopped && await timer.WaitForNextTickAsync();)
        {
            for (due += 2 * trips * random.NextDouble(); due >= 1 && !isStopped; due--)
            {
                await connection.SendAsync(requests);
                for (var i = 0; i < depth; i++)
                {
                    Assert.False((await connection.ReceiveAsync()).IsError);
                }
            }
        }
    }
}
