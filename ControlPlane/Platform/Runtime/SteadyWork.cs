using ShardConsole.Shared.Startup;

namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>
/// Keeps the work of a background service going. What nobody expected to be thrown must neither end the program, which the others need, nor leave it running without this service,
/// unnoticed: it is said in the log under the service's name, and the work begins anew.
/// </summary>
internal static partial class SteadyWork
{
    /// <summary>Wait before the first new beginning; each further one waits twice as long.</summary>
    private static readonly TimeSpan ShortestPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    /// <summary>Work that went on for so long has recovered: the next failure is a first one.</summary>
    private static readonly TimeSpan Recovered = TimeSpan.FromMinutes(5);

    /// <summary>Does some work until it returns or the program stops. It may be begun again at any point, so it must take what it finds.</summary>
    /// <param name="work">Its token ends with the program, and with each run of the work: what a failed run has left going ends before the next one.</param>
    public static async Task KeepAsync(Func<CancellationToken, Task> work, ILogger log, TimeProvider realTime, CancellationToken stopping)
    {
        for (var pause = ShortestPause; ;)
        {
            var began = realTime.GetTimestamp();
            using (var run = CancellationTokenSource.CreateLinkedTokenSource(stopping))
            {
                try
                {
                    await work(run.Token);
                    return;
                }
                catch (OperationCanceledException) when (stopping.IsCancellationRequested)
                {
                    return;
                }
#pragma warning disable CA1031 // Whatever it was: it is said here, and the service goes on. What a person has to put right ends the program, as at its start.
                catch (Exception e) when (e is not StartupException)
                {
                    pause = realTime.GetElapsedTime(began) > Recovered ? ShortestPause : pause;
                    BeginsAnew(log, e, pause.TotalSeconds);
                }
#pragma warning restore CA1031
                finally
                {
                    await run.CancelAsync();
                }
            }

            await Task.Delay(pause, realTime, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stopping.IsCancellationRequested)
            {
                return;
            }

            pause = pause * 2 < LongestPause ? pause * 2 : LongestPause;
        }
    }

    /// <summary>Does several things side by side until all have returned. The first that fails ends the others, and its failure is thrown: none goes on alone.</summary>
    public static async Task TogetherAsync(CancellationToken stopping, params Func<CancellationToken, Task>[] parts)
    {
        using var all = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        await Task.WhenAll(parts.Select(async part =>
        {
            try
            {
                await part(all.Token);
            }
            catch
            {
                await all.CancelAsync();
                throw;
            }
        }));
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "Something unexpected went wrong; this service begins anew in {Seconds} s")]
    private static partial void BeginsAnew(ILogger logger, Exception exception, double seconds);
}
