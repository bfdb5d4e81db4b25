using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>Decides from INFO when a server's slots need not be read. Not safe for concurrent use.</summary>
internal sealed class CounterSchedule
{
    /// <summary>Load can shift between slots while the totals stay, so no more polls than this are skipped in a row.</summary>
    private const int MostSkipped = 3, MostSkippedOnReplica = 7;

    /// <summary>Readings that are not skipped: the first ones, from which the costs are learned, and those after a change.</summary>
    private const int FirstReadings = 12, ReadingsAfterChange = 2;

    private const double CallsTolerance = 0.1, CpuTolerance = 0.25, SizeTolerance = 0.01;

    /// <summary>Reading the slots takes up to this much CPU itself, and about this much memory.</summary>
    private const double OwnSeconds = 0.015, OwnBytes = 512 << 10;

    private static readonly TimeSpan LongestSkip = TimeSpan.FromSeconds(40);

    private Poll? last, counted;
    private (double Calls, double Cores) rates;
    private int skipped, owed = FirstReadings;

    /// <summary>Whether this poll may skip the slots, if the server turns out to be calm.</summary>
    public bool MaySkip(bool isPrimary, DateTimeOffset now) =>
        owed == 0 && skipped < (isPrimary ? MostSkipped : MostSkippedOnReplica) && now - counted?.At < LongestSkip;

    /// <summary>Whether the load since the last poll, and the data, are what they were at the last reading.</summary>
    public bool IsCalm(ServerInfo info, DateTimeOffset now)
    {
        if (last is null || counted is null || info.Number("total_commands_processed") < last.Info.Number("total_commands_processed"))
        {
            return false;
        }

        var seconds = (now - last.At).TotalSeconds;
        var calls = rates.Calls * seconds;
        return IsNear(CommandKinds.KeyedCalls(last.Info, info), calls, CallsTolerance, 3 * Math.Sqrt(calls))
            && IsNear(info.CpuSeconds - last.Info.CpuSeconds ?? 0, rates.Cores * seconds, CpuTolerance, OwnSeconds)
            && IsNear(info.Keys, counted.Info.Keys, SizeTolerance, 0)
            && IsNear(info.Number("used_memory_dataset"), counted.Info.Number("used_memory_dataset"), SizeTolerance, OwnBytes);
    }

    /// <summary>Takes a poll of the load, and returns whether it was calm.</summary>
    public bool Add(ServerInfo info, DateTimeOffset now, bool hasCounters)
    {
        var (isCalm, before) = (IsCalm(info, now), last);
        last = new Poll(info, now);
        if (!hasCounters)
        {
            skipped++;
            return isCalm;
        }

        if ((isCalm ? counted : before) is { } from && (now - from.At).TotalSeconds is > 0 and var seconds)
        {
            rates = (CommandKinds.KeyedCalls(from.Info, info) / seconds, (info.CpuSeconds - from.Info.CpuSeconds) / seconds ?? 0);
        }

        (counted, skipped, owed) = (last, 0, Math.Max(owed - 1, isCalm ? 0 : ReadingsAfterChange));
        return isCalm;
    }

    private static bool IsNear(double value, double expected, double tolerance, double noise) =>
        Math.Abs(value - expected) <= (tolerance * expected) + noise;

    private sealed record Poll(ServerInfo Info, DateTimeOffset At);
}
