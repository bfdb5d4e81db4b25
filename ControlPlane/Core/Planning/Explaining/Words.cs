using System.Globalization;
using ShardConsole.ControlPlane.Core.Planning.Model;
using ShardConsole.ControlPlane.Core.Planning.Search;
using ShardConsole.ControlPlane.Core.Scoring;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>Figures as they stand in reasons.</summary>
internal static class Words
{
    /// <summary>"640 B", "12.4 MB", "2.1 GB".</summary>
    public static string Bytes(long bytes)
    {
        var c = CultureInfo.InvariantCulture;
        return bytes switch
        {
            >= 1_000_000_000 => (bytes / 1e9).ToString("0.0", c) + " GB",
            >= 1_000_000 => (bytes / 1e6).ToString("0.0", c) + " MB",
            >= 1_000 => (bytes / 1e3).ToString("0.0", c) + " kB",
            _ => bytes.ToString(c) + " B",
        };
    }

    /// <summary>"137 millicores", one digit below 10.</summary>
    public static string Millicores(double value) => Number(value) + " millicores";

    /// <summary>"CPU", "memory", "disk I/O", "network".</summary>
    /// <param name="resource">Null: CPU.</param>
    public static string Of(NodeResource? resource) => resource switch { null => "CPU", NodeResource.Memory => "memory", NodeResource.Disk => "disk I/O", _ => "network" };

    /// <summary>A load of a shard ("137 millicores") or of a node ("83 % of its CPU").</summary>
    public static string Figure(Subject subject, double score) =>
        subject.IsNode ? $"{Percent(score / subject.Capacity)} of its {Of(subject.Resource)}" : Millicores(score);

    /// <summary>"threshold 250", "comfort zone 70 %".</summary>
    public static string Limit(Subject subject) =>
        subject.IsNode ? $"comfort zone {Percent(subject.Limit / subject.Capacity)}" : $"threshold {Number(subject.Limit)}";

    /// <summary>"n2 would reach 83 % of its CPU at 09:00 (comfort zone 70 %)".</summary>
    public static string WouldReach(Harm harm, DateTimeOffset now) =>
        $"{harm.Subject.Name} would reach {Figure(harm.Subject, harm.Score)} at {Time(harm.Subject.Field.Starts[harm.Step], now)} ({Limit(harm.Subject)})";

    /// <summary>Whole from 10 on, one digit below.</summary>
    public static string Number(double value) => value.ToString(Math.Abs(value) < 10 ? "0.0" : "0", CultureInfo.InvariantCulture);

    /// <summary>"3 moves", "1 leader transfer", "1 leader transfer, 3 moves and 2 replica replacements".</summary>
    public static string Actions(int moves, int transfers, int replacements = 0)
    {
        var c = CultureInfo.InvariantCulture;
        List<string> parts = [];
        if (transfers > 0)
        {
            parts.Add(string.Create(c, $"{transfers} leader {(transfers == 1 ? "transfer" : "transfers")}"));
        }

        if (moves > 0 || transfers + replacements == 0)
        {
            parts.Add(string.Create(c, $"{moves} {(moves == 1 ? "move" : "moves")}"));
        }

        if (replacements > 0)
        {
            parts.Add(replacements == 1 ? "1 replica replacement" : string.Create(c, $"{replacements} replica replacements"));
        }

        return parts.Count == 1 ? parts[0] : $"{string.Join(", ", parts[..^1])} and {parts[^1]}";
    }

    /// <summary>What a whole plan does.</summary>
    public static string Actions(Plan plan) => plan.Resize is { } resize ? $"resize from {resize.From} to {resize.To} primaries"
        : Actions(plan.Moves.Length, plan.Transfers.Length, plan.Replacements.Length);

    /// <summary>"3 moves, 2.1 GB", "1 leader transfer, no data copied".</summary>
    public static string Work(int moves, int transfers, long bytes) =>
        $"{Actions(moves, transfers)}, {(moves == 0 ? "no data copied" : Bytes(bytes))}";

    /// <summary>"45 min", "2.5 h".</summary>
    public static string Minutes(double minutes) => minutes < 120
        ? string.Create(CultureInfo.InvariantCulture, $"{minutes:0} min")
        : string.Create(CultureInfo.InvariantCulture, $"{minutes / 60:0.#} h");

    /// <summary>"73 %".</summary>
    public static string Percent(double ratio) => (100 * ratio).ToString("0", CultureInfo.InvariantCulture) + " %";

    public static string Milliseconds(double ms) => ms <= 999 ? $"{(int)Math.Ceiling(ms)} ms" : $"{Number(ms / 1000)} s";

    public static string Keys(long count) => count == 1 ? "1 key" : count.ToString("N0", CultureInfo.InvariantCulture) + " keys";

    /// <summary>"08:55", with the day where it is not <paramref name="now"/>'s.</summary>
    public static string Time(DateTimeOffset at, DateTimeOffset now) =>
        at.ToString(at.Date == now.Date ? "HH:mm" : "d MMM HH:mm", CultureInfo.InvariantCulture);
}
