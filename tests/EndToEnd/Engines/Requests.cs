using ShardConsole.EndToEnd.Harness;

namespace ShardConsole.EndToEnd.Engines;

/// <summary>Sends commands to one server, again and again with random pauses, until it is disposed.</summary>
internal sealed class Requests : IAsyncDisposable
{
    private readonly Task running;
    private volatile bool isStopped;

    /// <param name="trips">The mean number of round trips between two pauses of 20 ms.</param>
    /// <param name="depth">Requests per round trip.</param>
    public Requests(EngineServer server, double trips, string command, int depth = 1)
        : this(server, [(trips, command, depth)])
    {
    }

    /// <summary>The tenants take turns, so their ratio holds on a machine that is too busy for their rates.</summary>
    public Requests(EngineServer server, (double Trips, string Command, int Depth)[] tenants) =>
        running = Task.Run(() => RunAsync(server, tenants));

    public async ValueTask DisposeAsync()
    {
        isStopped = true;
        await running;
    }

    private async Task RunAsync(EngineServer server, (double Trips, string Command, int Depth)[] tenants)
    {
        using var connection = await server.ConnectAsync();
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        await connection.ExecuteAsync("READONLY");
        var batches = Array.ConvertAll(
            tenants, t => string.Concat(Enumerable.Repeat(RespConnection.Encode(t.Command.Split(' ')), t.Depth)));
        var (random, due) = (new Random(batches[0].Sum(c => c)), new double[tenants.Length]);
        while (!isStopped && await timer.WaitForNextTickAsync())
        {
            foreach (var (tenant, (trips, _, depth)) in tenants.Index())
            {
                for (due[tenant] += 2 * trips * random.NextDouble(); due[tenant] >= 1 && !isStopped; due[tenant]--)
                {
                    await connection.SendAsync(batches[tenant]);
                    for (var i = 0; i < depth; i++)
                    {
                        Assert.False((await connection.ReceiveAsync()).IsError);
                    }
                }
            }
        }
    }
}
