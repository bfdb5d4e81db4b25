using System.Net.Sockets;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Starts a host that may be told to stop before all of it stands, by a person or by a part of it that cannot go on.</summary>
internal static class HostStart
{
    /// <summary>Runs <paramref name="start"/>. False where it was told to stop meanwhile: that is no failure. What stood already has ended in order, also where the start fails.</summary>
    public static async Task<bool> TryAsync(IHost host, Func<Task> start, CancellationToken cancellation)
    {
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        try
        {
            await start();
            return true;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested || stopping.IsCancellationRequested)
        {
            await host.StopAsync(CancellationToken.None);
            return false;
        }
        catch
        {
            // What stood already would go on while all that it uses is disposed of, and complain at length before the line that says what is wrong.
            await host.StopAsync(CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <exception cref="StartupException">An address is taken.</exception>
    public static async Task ListenAsync(WebApplication app, ControlPlaneOptions options, CancellationToken cancellation)
    {
        try
        {
            await app.StartAsync(cancellation);
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            throw new StartupException($"Cannot listen on {options.ListenUrls}: {e.Message} Stop the process that uses the address, or change --port or --bind.");
        }
    }
}
