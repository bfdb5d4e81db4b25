using MathNet.Numerics.Statistics;
using ShardConsole.ControlPlane.Fleets.Redis.Core.Cluster;

namespace ShardConsole.ControlPlane.Fleets.Redis.Core.Load;

/// <summary>
/// The scripts without a shebang of one interval. The servers charge their time and requests to no slot. They do count the replies to
/// the commands inside a script as its slot's bytes out, so those divide the time.
/// </summary>
/// <param name="Shares">Of each slot; empty without scripts. What is left to 1 shows in no slot.</param>
internal sealed record ScriptWork(long Calls, double Micros, double[] Shares)
{
    public static readonly ScriptWork None = new(0, 0, []);

    /// <summary>A call of a script with a key is longer than this, and most requests without a key are shorter.</summary>
    private const double RequestBytes = 64;

    /// <summary>The slots are read before INFO, so their sums differ from its totals by this share for no reason.</summary>
    private const double Skew = 0.15;

    /// <summary>Large values explain up to this multiple of the median slot's bytes out per byte in.</summary>
    private const double OrdinarySpread = 8;

    private const double LeastReplyBytes = 4;

    /// <summary>The unit of time in the regression, which expects counts of about a request.</summary>
    private const double FitMicros = 10;

    /// <summary>The share of the scripts whose slots are unknown, such as those that use no key.</summary>
    public double Unplaced => Math.Max(0, 1 - Shares.Sum());

    /// <param name="keyed">The commands with keys between two polls.</param>
    /// <param name="slots">The growth of each slot's counters between them.</param>
    /// <param name="received">The bytes that clients sent.</param>
    public static ScriptWork Of(IReadOnlyList<CommandCalls> keyed, IReadOnlyList<SlotCounters> slots, double received, long keylessCalls)
    {
        var scripts = keyed.Where(command => IsScript(command.Name)).ToList();
        var (calls, micros) = (scripts.Sum(command => command.Calls), scripts.Sum(command => command.Micros));
        if (micros == 0)
        {
            return None;
        }

        // Without a sign of requests that no slot has counted, all of the slots' time may be that of scripts with a shebang.
        var missing = received - slots.Sum(slot => slot.Stretch * slot.BytesIn) - (RequestBytes * keylessCalls);
        var isSeen = missing > Skew * received || slots.Any(slot => slot is { BytesIn: 0, BytesOut: > 0 });
        var inCommands = isSeen ? keyed.Sum(command => command.Micros) : micros;
        var uncharged = Math.Clamp(inCommands - slots.Sum(slot => slot.CpuMicros + slot.StallMicros), 0, micros);
        var unchargedCalls = isSeen ? (long)((double)calls * uncharged / micros) : 0;
        if (unchargedCalls == 0)
        {
            return new(0, uncharged, []);
        }

        var innerCalls = keyed.Sum(command => command.Calls) - calls - (slots.Sum(slot => slot.BytesIn) / Work.LeastRequestBytes);
        return new(unchargedCalls, uncharged, SharesOf(slots, unchargedCalls, Math.Max(0, innerCalls)));
    }

    public double ShareOf(int index) => index < Shares.Length ? Shares[index] : 0;

    /// <summary>Corrects the shares by how the scripts' time has varied with each slot's bytes over the last polls.</summary>
    /// <param name="learns">The interval is added to the regression.</param>
    public ScriptWork Fitted(RoundTripFit fit, IReadOnlyList<SlotCounters> slots, bool learns)
    {
        var placed = Shares.Sum() * Micros / FitMicros;
        if (placed <= 0)
        {
            return this;
        }

        List<Work> priors =
            [.. slots.Zip(Shares, (slot, share) => new Work((slot.Slot, null), 0, share * Micros / FitMicros, 0, slot.BytesOut))];
        return this with { Shares = Array.ConvertAll(fit.Divide(placed, priors, learns), own => own * FitMicros / Micros) };
    }

    // The bytes that a slot's counted requests cannot explain are the scripts'. Any further inner calls may be in any slot's bytes.
    private static double[] SharesOf(IReadOnlyList<SlotCounters> slots, long calls, double innerCalls)
    {
        var ratios = slots.Where(slot => slot.BytesIn > 0).Select(slot => (double)slot.BytesOut / slot.BytesIn).DefaultIfEmpty();
        var mostPerByte = OrdinarySpread * Math.Max(1, ratios.Median());
        double[] unexplained = [.. slots.Select(slot => Math.Max(0, slot.BytesOut - (mostPerByte * slot.BytesIn)))];
        var (seen, sent) = (unexplained.Sum(), Math.Max(1.0, slots.Sum(slot => slot.BytesOut)));
        var hidden = Math.Clamp((LeastReplyBytes * innerCalls) - seen, 0, sent);

        // A script that uses a key leaves at least one reply.
        var all = Math.Max(seen + hidden, LeastReplyBytes * calls * (1 - Skew));
        return [.. slots.Zip(unexplained, (slot, bytes) => (bytes + (hidden * slot.BytesOut / sent)) / all)];
    }

    private static bool IsScript(string command) => command is "eval" or "evalsha" or "eval_ro" or "evalsha_ro" or "fcall" or "fcall_ro";
}
