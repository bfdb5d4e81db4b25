using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Accounts.Core;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Fleets.Agents.Core;

/// <summary>What the reports and probes have found out about one run of a node.</summary>
/// <param name="Latest">Null before the first report.</param>
internal sealed record NodeReading(ulong Boot, DateTimeOffset At, NodeAccount? Latest)
{
    public CpuAccount? Cpu { get; init; }

    public IReadOnlyList<CostlyKey> Keys { get; init; } = [];

    public MemoryExplanation? Memory { get; init; }

    public RoundTrip? RoundTrip { get; init; }

    /// <summary>In how many of the last 20 seconds each error code was sent, or <see cref="NodeMeter.Rejections"/> happened.</summary>
    public IReadOnlyDictionary<string, int> ErrorSeconds { get; init; } = new Dictionary<string, int>();
}

/// <summary>Follows one run of a node from report to report. Not safe for concurrent use.</summary>
/// <param name="meanSeconds">The time constant of its moving means.</param>
internal sealed class NodeMeter(ulong boot, double meanSeconds)
{
    /// <summary>Stands for refused connections among the error codes, which have no space.</summary>
    public const string Rejections = "rejected connections";

    private const int MostKeys = 16;

    /// <summary>Any command takes long once, when it meets a garbage collection. One on a small key has to do so this often.</summary>
    private const int LeastSlowCalls = 3;

    /// <summary>A node's first seconds are its start and the return of its clients, which is no usual load.</summary>
    private const int StartingReports = 15;

    private static readonly TimeSpan ErrorsKept = TimeSpan.FromSeconds(20);

    private readonly Queue<(DateTimeOffset At, string Code)> errors = [];
    private readonly List<LoadReport> pending = [];
    private readonly NodeClientMeter clients = new();
    private readonly MemoryMeter memory = new();

    public NodeReading Reading { get; private set; } = new(boot, default, null);

    /// <summary>Takes a report. Returns the clients' figures if it ends an interval.</summary>
    /// <param name="stored">The prefixes and big keys of the node's replicas.</param>
    public ClientSample? Add(LoadReport report, Func<IReadOnlyList<MemoryCause>> stored)
    {
        var (at, account) = (DateTimeOffset.FromUnixTimeMilliseconds(report.BucketUnixMs + report.BucketMs), report.Status.Account);
        Reading = Reading with { At = at, Latest = account, ErrorSeconds = CountErrors(Reading.Latest?.Clients, account?.Clients, at) };
        pending.Add(report);
        if (account is not null && (report.EndsInterval() || Reading.Cpu is null))
        {
            memory.Add(NodeMemoryAccount.Read(account.Memory, stored(), at));
            Reading = WithCpu(isStarting: report.Sequence <= StartingReports) with { Memory = memory.Latest };
        }

        if (!report.EndsInterval() && pending.Count < 2 * LoadReport.PerInterval)
        {
            return null;
        }

        var sample = clients.Close(pending);
        Reading = Reading with { RoundTrip = clients.LastMinute };
        pending.Clear();
        return sample;
    }

    /// <inheritdoc cref="NodeClientMeter.AddProbe"/>
    public void AddProbe(double milliseconds) => clients.AddProbe(milliseconds);

    private static Dictionary<string, double> Sums(IEnumerable<(string Name, long Micros)> parts) =>
        parts.AggregateBy(part => part.Name, 0.0, (sum, part) => sum + part.Micros).ToDictionary();

    private Dictionary<string, int> CountErrors(NodeClients? before, NodeClients? now, DateTimeOffset at)
    {
        if (before is not null && now is not null)
        {
            var risen = now.Errors.Where(code => code.Value > before.Errors.GetValueOrDefault(code.Key)).Select(code => code.Key);
            foreach (var code in now.Rejected > before.Rejected ? risen.Append(Rejections) : risen)
            {
                errors.Enqueue((at, code));
            }
        }

        while (errors.TryPeek(out var oldest) && (at - oldest.At).Duration() > ErrorsKept)
        {
            errors.Dequeue();
        }

        return errors.CountBy(error => error.Code).ToDictionary();
    }

    private NodeReading WithCpu(bool isStarting)
    {
        var (accounts, loads) = (pending.Select(r => r.Status.Account).OfType<NodeAccount>(), pending.SelectMany(r => r.Segments));
        var (milliseconds, total) = (pending.Sum(r => r.BucketMs), pending.Sum(r => r.Status.Use.CpuMillicores * r.BucketMs));
        var slots = loads.Sum(load => load.CpuMicros + load.FollowerCpuMicros);
        var keyless = Sums(accounts.SelectMany(account => account.KeylessMicros).Select(work => (work.Key, work.Value)));
        keyless[CommandLoad.Unexplained] = Math.Max(0, total - slots - keyless.Values.Sum());

        var slow = accounts.SelectMany(account => account.Slow).GroupBy(work => (work.Command, work.Key))
            .Where(same => same.Sum(work => work.Calls) >= LeastSlowCalls
                || same.Any(work => work.KeyBytes >= CostlyKey.BigBytes || work.LongestMicros >= 1000 * ProbeWait.LeastMs))
            .SelectMany(same => same).ToList();
        var interval = new CpuInterval(
            total, slots, loads.Sum(load => load.FollowerCpuMicros), keyless, Sums(slow.Select(work => (work.Command, work.Micros))));
        var (earlier, weight) = (isStarting ? null : Reading.Cpu, 1 - Math.Exp(-milliseconds / 1000.0 / meanSeconds));
        return Reading with
        {
            Cpu = CpuAccount.After(earlier, interval, [], milliseconds, weight).WithBaselines(earlier, milliseconds / 1000.0, Reading.At),
            Keys = KeysAfter(slow, milliseconds, Math.Max(weight, Baseline.JumpWeight)),
        };
    }

    private List<CostlyKey> KeysAfter(List<SlowWork> slow, int milliseconds, double weight)
    {
        var keys = Reading.Keys.ToDictionary(key => key.Name, key => key with { Millicores = (1 - weight) * key.Millicores });
        foreach (var same in slow.Where(work => work.Key is not null).GroupBy(work => work.Key!.Value))
        {
            var millicores = (keys.GetValueOrDefault(same.Key)?.Millicores ?? 0) + (weight * same.Sum(work => work.Micros) / milliseconds);
            var slowest = same.MaxBy(work => work.LongestMicros)!;
            keys[same.Key] = new CostlyKey(same.Key, slowest.Command, same.Last().KeyBytes, millicores, slowest.LongestMicros / 1000.0)
            {
                SlowAt = Reading.At,
            };
        }

        return [.. keys.Values.Where(key => key.Millicores > 0.01).OrderByDescending(key => key.Millicores).Take(MostKeys)];
    }
}
