using System.Collections.Concurrent;
using ShardConsole.EndToEnd.Engines;

namespace ShardConsole.EndToEnd.Scaling;

/// <summary>Real servers that a provisioning command starts and stops.</summary>
internal sealed class ServerPool : IAsyncDisposable
{
    private readonly ProvisionScript script;
    private readonly ConcurrentDictionary<string, Lazy<Task<EngineServer[]>>> requests = new();
    private readonly ConcurrentQueue<EngineServer> stopped = new();
    private readonly Func<EngineServer> create;

    public ServerPool(Func<EngineServer> create) =>
        (this.create, script) = (create, new ProvisionScript(words => words[0] == "start" ? StartAsync(words) : StopAsync(words[1..])));

    public string Command => script.Command;

    /// <summary>Every server that it has ever started.</summary>
    public ConcurrentQueue<EngineServer> Servers { get; } = new();

    public List<EngineServer> Running => [.. Servers.Where(server => server.IsUp)];

    /// <summary>The addresses that "stop" was called with.</summary>
    public ConcurrentQueue<string> StopCalls { get; } = new();

    /// <summary>Changes the lines that "start" prints. An exception makes it fail with that message.</summary>
    public Func<string[], Task<string[]>> OnStart { get; set; } = Task.FromResult;

    /// <summary>Runs for each server once it has started.</summary>
    public Func<EngineServer, Task> OnLaunch { get; set; } = _ => Task.CompletedTask;

    /// <summary>Runs instead of stopping a server, and gets the action that does.</summary>
    public Func<Func<Task>, Task> OnStop { get; set; } = stop => stop();

    public async ValueTask DisposeAsync()
    {
        script.Dispose();
        await Task.WhenAll(Servers.Select(server => server.DisposeAsync().AsTask()));
    }

    private async Task<string[]> StartAsync(string[] words)
    {
        var servers = await requests.GetOrAdd(
            words[1],
            new Lazy<Task<EngineServer[]>>(() => Task.WhenAll(Enumerable.Range(0, int.Parse(words[2], null)).Select(LaunchAsync))))
            .Value;
        return await OnStart(Array.ConvertAll(servers, server => server.Name));
    }

    // A stopped server is used again with its folder, as a spare machine would be.
    private async Task<EngineServer> LaunchAsync(int _)
    {
        if (!stopped.TryDequeue(out var server))
        {
            Servers.Enqueue(server = create());
        }

        await server.StartAsync();
        await OnLaunch(server);
        return server;
    }

    private async Task<string[]> StopAsync(string[] names)
    {
        Array.ForEach(names, StopCalls.Enqueue);
        await OnStop(async () =>
        {
            foreach (var server in Running.Where(server => names.Contains(server.Name)))
            {
                await server.KillAsync();
                stopped.Enqueue(server);
            }
        });
        return [];
    }
}
