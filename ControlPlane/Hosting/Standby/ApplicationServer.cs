using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using ShardConsole.ControlPlane.Platform.Election;

namespace ShardConsole.ControlPlane.Hosting.Standby;

/// <summary>
/// The web server of one term's application. It has no socket: <see cref="RequestRouter"/> hands it requests, so the instance's port
/// stays open while applications start and stop.
/// </summary>
internal sealed class ApplicationServer : IServer
{
    /// <summary>How long a stop waits for running requests. The successor waits as long, and a page may just have reconnected.</summary>
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(3);

    private readonly Lock gate = new();
    private readonly HashSet<HttpContext> running = [];
    private readonly TaskCompletionSource drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenRegistration onEnd;
    private RequestDelegate? process;

    public ApplicationServer(LeaseTerm term, IEnumerable<string> addresses)
    {
        Term = term;
        var feature = new ServerAddressesFeature();
        addresses.ToList().ForEach(feature.Addresses.Add);
        Features.Set<IServerAddressesFeature>(feature);
        onEnd = term.Ended.Register(AbortAll);
    }

    public LeaseTerm Term { get; }

    public IFeatureCollection Features { get; } = new FeatureCollection();

    /// <summary>False, with the request untouched, if the application is starting or stopping.</summary>
    public async Task<bool> TryProcessAsync(HttpContext http)
    {
        RequestDelegate? accepted;
        lock (gate)
        {
            if ((accepted = process) is null)
            {
                return false;
            }

            running.Add(http);
        }

        try
        {
            await accepted(http);
            return true;
        }
        finally
        {
            lock (gate)
            {
                running.Remove(http);
                SignalIfDrained_NeedsLock();
            }
        }
    }

    public Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        lock (gate)
        {
            process = http => ProcessAsync(application, http);
        }

        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        lock (gate)
        {
            process = null;
            SignalIfDrained_NeedsLock();
        }

        await drained.Task.WaitAsync(DrainTime, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        AbortAll();
    }

    public void Dispose() => onEnd.Dispose();

    private static async Task ProcessAsync<TContext>(IHttpApplication<TContext> application, HttpContext http)
        where TContext : notnull
    {
        // A layer of its own keeps the application's request services apart from the outer host's.
        var context = application.CreateContext(new FeatureCollection(http.Features));
        Exception? failure = null;

        // The application's OnStarting and OnCompleted callbacks may run after it has returned. This one is the last.
        http.Response.OnCompleted(() =>
        {
            application.DisposeContext(context, failure);
            return Task.CompletedTask;
        });
        try
        {
            await application.ProcessRequestAsync(context);
        }
        catch (Exception e)
        {
            failure = e;
            throw;
        }
    }

    private void SignalIfDrained_NeedsLock()
    {
        if (process is null && running.Count == 0)
        {
            drained.TrySetResult();
        }
    }

    private void AbortAll()
    {
        // Under the lock, because the server reuses a finished request's context.
        lock (gate)
        {
            running.ToList().ForEach(http => http.Abort());
        }
    }
}
