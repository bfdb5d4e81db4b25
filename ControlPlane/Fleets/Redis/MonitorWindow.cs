using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Redis.Client;
using ShardConsole.ControlPlane.Fleets.Redis.Core;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Load;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Redis;

/// <summary>Samples the keys of requests with MONITOR, within a limit of time and bytes. Safe for concurrent use.</summary>
internal sealed class MonitorWindow(RedisAccess access, TimeProvider time)
{
    /// <summary>A longer key is cut for display.</summary>
    public const int MostKeyBytes = 256;

    /// <summary>What MONITOR adds to a request's own bytes: time, client and quotes.</summary>
    private const int LineOverheadBytes = 45;

    /// <summary>What a request costs outside its command.</summary>
    private const double RequestMicros = 15;

    private const int MostSamplesPerNode = 100_000;

    private readonly ConcurrentDictionary<string, ImmutableArray<QuerySample>> pending = new();
    private volatile RequestSample? sample;
    private int isRunning;

    /// <summary>The last window that captured requests; null before the first.</summary>
    public RequestSample? Sample => sample;

    /// <summary>
    /// MONITOR multiplies a server's CPU per command: by 1.3 for a GET, by 7 for pipelined small writes, by 40 for 10 KB ones.
    /// </summary>
    public static IReadOnlyList<MonitorCost> Estimate(
        ClusterView view, LoadReadings readings, FleetState state, MonitorLimits limits) =>
    [
        .. view.Shards.Select(s => s.Primary).Select(node =>
        {
            if (!readings.Reports.TryGetValue(node.Id, out var report) || state.Find(node.NodeId)?.Member.Capacity is not { } capacity)
            {
                return new MonitorCost(node.Name, double.NaN, double.NaN, double.NaN, double.NaN, limits.Seconds);
            }

            var (commands, bytesIn) = (Math.Max(1.0, report.Polled!.Commands), report.Segments.Sum(s => s.BytesIn));
            var (seconds, cpu) = (report.BucketMs / 1000.0, report.Status.Use.CpuMillicores / capacity.CpuMillicores);
            var untilFull = seconds * limits.MaxBytes / (bytesIn + (commands * LineOverheadBytes));
            return new MonitorCost(
                node.Name, commands / seconds, cpu, 1.3 * cpu, Math.Clamp(bytesIn / commands / 250, 7, 40) * cpu,
                    Math.Min(limits.Seconds, untilFull));
        }),
    ];

    /// <summary>Null if a window is running.</summary>
    public async Task<IReadOnlyList<MonitorResult>?> CaptureAsync(ClusterView view, MonitorLimits limits, CancellationToken cancellation)
    {
        if (Interlocked.Exchange(ref isRunning, 1) == 1)
        {
            return null;
        }

        try
        {
            pending.Clear();
            var captured = await Task.WhenAll(view.Shards.Select(shard => CaptureAsync(view, shard, limits, cancellation)));
            var (weights, results) = (captured.SelectMany(c => c.Slots).ToDictionary(), Array.ConvertAll(captured, c => c.Result));
            sample = weights.Count > 0 ? new RequestSample(time.GetUtcNow(), weights, results) : sample;
            return results;
        }
        finally
        {
            Volatile.Write(ref isRunning, 0);
        }
    }

    /// <summary>A node's samples, once.</summary>
    public ImmutableArray<QuerySample> TakeSamples(string nodeId) => pending.TryRemove(nodeId, out var samples) ? samples : [];

    private async Task<(MonitorResult Result, Dictionary<int, double> Slots)> CaptureAsync(
        ClusterView view, RedisShard shard, MonitorLimits limits, CancellationToken cancellation)
    {
        var (samples, slots, bytes, error) = (new List<QuerySample>(), new Dictionary<int, double>(), 0L, (string?)null);
        var micros = (shard.Primary is { Now: { } now, Earlier: { } earlier } ? now.Info.CallsSince(earlier.Info) : [])
            .DistinctBy(command => command.Name.ToUpperInvariant())
            .ToDictionary(command => command.Name.ToUpperInvariant(), command => (double)command.Micros / command.Calls);
        try
        {
            var address = access.NoKeyNames ? throw new ServerException(ServerFault.Refused, IntakeOptions.KeyNamesOff)
                : shard.Primary.Now?.Address ?? throw new ServerException(ServerFault.Unreachable, shard.Primary.Error);
            using var connection = await LineConnection.OpenAsync(address, access, cancellation);
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(limits.Seconds), time);
            using var window = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
            if (await connection.AskAsync(["MONITOR"], window.Token) is not "+OK" and var refusal)
            {
                throw refusal.StartsWith("-NOPERM", StringComparison.Ordinal)
                    ? ServerConnection.Denied(access.User, "monitor", shard.Primary.IsManaged)
                    : new ServerException(ServerFault.Refused, refusal.TrimStart('-'));
            }

            while (samples.Count < MostSamplesPerNode && await connection.ReadLineAsync(limits.MaxBytes, window.Token) is { } line)
            {
                bytes = connection.BytesRead;
                if (MonitorLine.Parse(line.TrimStart('+')) is { } request && Slot.Of(request.Key) is var slot
                    && view.SlotShards[slot] == shard.Id)
                {
                    slots[slot] = slots.GetValueOrDefault(slot) + RequestMicros + micros.GetValueOrDefault(request.Command);
                    samples.Add(new QuerySample(
                        request.UnixMs, request.Command, view.Layout.SegmentOf(slot), XxHash64.HashToUInt64(request.Key),
                        (long)XxHash64.HashToUInt64(Encoding.UTF8.GetBytes(shard.Primary.Id + request.Client)),
                        Encoding.UTF8.GetString(request.Key.AsSpan(0, Math.Min(request.Key.Length, MostKeyBytes))))
                    {
                        RawKey = request.Key.Length <= MostKeyBytes ? QuerySample.RawOf(request.Key) : null,
                    });
                }
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The window has ended.
        }
        catch (Exception e) when (e is ServerException or IOException)
        {
            error = e is ServerException ? e.Message : "The server closed the connection.";
        }

        pending[shard.Primary.Id] = [.. samples];
        return (new MonitorResult(shard.Primary.Name, samples.Count, bytes, error), slots);
    }
}
