using System.Collections.Concurrent;
using System.Data.Common;
using Microsoft.AspNetCore.SignalR;
using ShardConsole.ControlPlane.Administration.Identity;
using ShardConsole.ControlPlane.Api.Security;
using ShardConsole.ControlPlane.Platform.Runtime;

namespace ShardConsole.ControlPlane.Api.Live;

/// <summary>
/// Who listens at the hub. A connection shows its key or its session only when it begins: here they are asked for again, so that it ends with them. Safe for concurrent use.
/// </summary>
internal sealed class HubCallers(SessionStore sessions, ApiKeyStore keys, TimeProvider time, ILogger<HubCallers> log) : BackgroundService
{
    /// <summary>How long a connection may outlast what it was signed in by.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (HubCallerContext Context, string? Key)> open = new();

    /// <summary>A connection that has begun.</summary>
    public void Add(HubCallerContext context) =>
        open[context.ConnectionId] = (context, context.GetHttpContext() is { } http ? ApiKeyHandler.KeyOf(http.Request) : null);

    /// <summary>A connection that is over.</summary>
    public void Remove(HubCallerContext context) => open.TryRemove(context.ConnectionId, out _);

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, time, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            foreach (var (context, key) in open.Values)
            {
                if (!await HoldsAsync(context, key, stopping))
                {
                    context.Abort();
                }
            }
        }
    }

    private async Task<bool> HoldsAsync(HubCallerContext context, string? key, CancellationToken cancellation)
    {
        try
        {
            return key is null ? await sessions.HoldsAsync(context.User, cancellation) : await keys.FindAsync(key, cancellation) is not null;
        }
        catch (DbException)
        {
            // As for open pages: a full disk signs nobody out, the next look decides.
            return true;
        }
    }
}
