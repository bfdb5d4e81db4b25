using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;

namespace ShardConsole.DotNetApps;

/// <summary>The .NET scenarios. Each returns a summary of what it verified, or throws.</summary>
internal sealed class Scenarios(string address, string tag, string stopFile)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public async Task<string> StringsAsync()
    {
        var db = (await ConnectionMultiplexer.ConnectAsync(address)).GetDatabase();
        var count = await RoundsAsync(async n =>
        {
            Expect(await db.StringIncrementAsync("orders"), n);
            Expect(await db.StringSetAsync("first-order", n, Hour, When.NotExists), n == 1);
            await db.StringSetAsync("last-order", n, Hour);
            Expect((int)await db.StringGetAsync("last-order"), n);
        });
        return $"{count} writes were read back";
    }

    public async Task<string> LockAsync()
    {
        var clients = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => ConnectionMultiplexer.ConnectAsync(address)));
        var (key, counter, refused, redirected) = (tag + "lock", tag + "count", 0, 0);

        // LockExtend and LockRelease are WATCH transactions, which fail when their slot moves. The lock must then still be held.
        async Task RepeatAsync(IDatabase db, int owner, Func<Task<bool>> call)
        {
            for (var attempt = 0; attempt < 5; attempt++)
            {
                try
                {
                    if (await call())
                    {
                        return;
                    }

                    Interlocked.Increment(ref refused);
                }
                catch (RedisServerException e) when (e.Message.Split(' ').Any(word => word is "MOVED" or "EXECABORT"))
                {
                    Interlocked.Increment(ref redirected);
                }

                Expect<RedisValue>(await db.LockQueryAsync(key), owner);
            }

            throw new InvalidOperationException("The lock's owner was refused five times.");
        }

        var count = await RoundsAsync(async n =>
        {
            await Task.WhenAll(clients.Select(async (client, owner) =>
            {
                var db = client.GetDatabase();
                while (!await db.LockTakeAsync(key, owner, Hour))
                {
                    await Task.Delay(5);
                }

                var before = (int)await db.StringGetAsync(counter);
                await RepeatAsync(db, owner, () => db.LockExtendAsync(key, owner, Hour));
                await db.StringSetAsync(counter, before + 1);
                await RepeatAsync(db, owner, () => db.LockReleaseAsync(key, owner));
            }));
            Expect((int)await clients[0].GetDatabase().StringGetAsync(counter), 3 * n);
        });
        return $"{3 * count} updates under the lock, none lost; repeated calls: {refused} after false, {redirected} after an error";
    }

    public async Task<string> DistributedCacheAsync()
    {
        using var writer = new RedisCache(new RedisCacheOptions { Configuration = address });
        using var reader = new RedisCache(new RedisCacheOptions { Configuration = address });
        var sliding = new DistributedCacheEntryOptions { SlidingExpiration = Hour };
        await writer.SetStringAsync("profile", "Ada", sliding);
        var count = await RoundsAsync(async n =>
        {
            await writer.SetStringAsync("cart", $"{n} items", sliding);
            Expect(await reader.GetStringAsync("cart"), $"{n} items");
            await reader.RefreshAsync("profile");
            Expect(await reader.GetStringAsync("profile"), "Ada");
        });
        return $"{count} entries of one server were read by another";
    }

    public async Task<string> DataProtectionAsync()
    {
        var redis = await ConnectionMultiplexer.ConnectAsync(address);
        ServiceProvider StartServer() => new ServiceCollection().AddDataProtection().SetApplicationName("bench")
            .PersistKeysToStackExchangeRedis(redis, "key-ring").Services.BuildServiceProvider();

        await using var first = StartServer();
        var cookie = first.GetDataProtector("cookies").Protect("Ada");
        var count = await RoundsAsync(async n =>
        {
            await using var server = StartServer();
            Expect(server.GetDataProtector("cookies").Unprotect(cookie), "Ada");
            var (keys, now) = (server.GetRequiredService<IKeyManager>(), TimeProvider.System.GetUtcNow());
            keys.CreateNewKey(now.AddDays(n), now.AddDays(n + 90));
            Expect(keys.GetAllKeys().Count, n + 1);
        });
        return $"{count} new servers decrypted the first one's cookie, and each added a key";
    }

    private static void Expect<T>(T actual, T expected)
    {
        if (!EqualityComparer<T>.Default.Equals(actual, expected))
        {
            throw new InvalidOperationException($"Expected {expected}, got {actual}.");
        }
    }

    private async Task<int> RoundsAsync(Func<int, Task> round)
    {
        var count = 0;
        while (!File.Exists(stopFile))
        {
            await round(++count);
            Console.WriteLine("round");
        }

        return count;
    }
}
