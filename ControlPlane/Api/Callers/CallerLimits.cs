using System.Globalization;
using System.Threading.RateLimiting;
using Microsoft.Extensions.Caching.Memory;
using ShardConsole.ControlPlane.Api.Answers;

namespace ShardConsole.ControlPlane.Api.Callers;

/// <summary>
/// A token bucket per caller of REST, the hub and the sign-in: by name and person if it is signed in, and otherwise by address. The
/// middleware goes after authentication. Safe for concurrent use.
/// </summary>
/// <remarks>A request refills its own bucket. ASP.NET's middleware would wake an idle process ten times a second for that.</remarks>
internal sealed class CallerLimits(ApiOptions options) : IMiddleware, IDisposable
{
    private static readonly PathString[] Counted = ["/api", "/hubs", "/session", "/setup", "/password-reset", "/sso"];

    private readonly Lock gate = new();
    private readonly MemoryCache buckets = new(new MemoryCacheOptions { ExpirationScanFrequency = TimeSpan.FromSeconds(10) });

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (await TryAdmitAsync(context))
        {
            await next(context);
        }
    }

    /// <summary>Takes a token, or answers 429 and returns false.</summary>
    public async Task<bool> TryAdmitAsync(HttpContext context)
    {
        if (!Counted.Any(path => context.Request.Path.StartsWithSegments(path)))
        {
            return true;
        }

        var bucket = context.User.Identity is { IsAuthenticated: true } && Caller.ActorOf(context) is var (name, person)
            ? BucketOf($"name {name} of {person}", options.RequestsPerSecond, options.RequestBurst)
            : BucketOf($"address {context.Connection.RemoteIpAddress}", options.AnonymousPerSecond, options.AnonymousBurst);
        bucket.TryReplenish();
        using var lease = bucket.AttemptAcquire();
        if (lease.IsAcquired)
        {
            return true;
        }

        var seconds = lease.TryGetMetadata(MetadataName.RetryAfter, out var after) ? Math.Max(1, (int)Math.Ceiling(after.TotalSeconds)) : 1;
        context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        await Refusals.Problem(StatusCodes.Status429TooManyRequests, "rate", $"Rate limit exceeded. Retry in {seconds} s.")
            .ExecuteAsync(context);
        return false;
    }

    public void Dispose() => buckets.Dispose();

    // The lock gives a caller's first concurrent requests one bucket.
    private TokenBucketRateLimiter BucketOf(string caller, int perSecond, int burst)
    {
        lock (gate)
        {
            return buckets.GetOrCreate(caller, entry =>
            {
                // By then it is full again.
                entry.SlidingExpiration = TimeSpan.FromSeconds(1 + ((double)burst / perSecond));
                return new TokenBucketRateLimiter(new()
                {
                    TokenLimit = burst,
                    TokensPerPeriod = perSecond,
                    ReplenishmentPeriod = TimeSpan.FromSeconds(1),
                    AutoReplenishment = false,
                });
            })!;
        }
    }
}
