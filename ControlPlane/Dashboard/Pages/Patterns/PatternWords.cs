using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Patterns;

/// <summary>Sentences of the patterns page.</summary>
internal static class PatternWords
{
    /// <summary>The tooltip of a lift column.</summary>
    public const string LiftHint = "How many times more often this occurs than chance would predict";

    private static readonly string[] Days = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];

    /// <summary>A count and its error bound: "890 to 900", or one number where both read the same.</summary>
    public static string Between(double least, double most) => Show.Number(least) is var from && Show.Number(most) is var to && from == to ? from : $"{from} to {to}";

    /// <summary>What the seasons say, in a sentence.</summary>
    public static string Seasons(SeasonProfile profile)
    {
        if (profile.Peak < 0)
        {
            return "No full hour of data yet.";
        }

        if (double.IsNaN(profile.Daily))
        {
            return $"Detecting a daily cycle needs 2 days of data ({Show.Number(profile.Days)} so far).";
        }

        var daily = profile.Daily switch
        {
            >= 0.6 => "Strong daily cycle",
            >= 0.25 => "Daily cycle",
            _ => "No daily cycle in the total request rate",
        };
        var weekly = double.IsNaN(profile.Weekly) ? $"Detecting a weekly cycle needs 14 days of data ({Show.Number(profile.Days)} so far)"
            : profile.Weekly >= 0.1 ? $"A weekly cycle explains {Show.Percent(profile.Weekly)} of all variance" : "No weekly cycle";
        return $"{daily} ({Show.Percent(profile.Daily)} of the variance within a day). {weekly}. Busiest hour: {Place(profile.Peak)}. Quietest: {Place(profile.Trough)}.";
    }

    /// <summary>"Monday 09:00".</summary>
    public static string Place(int hourOfWeek) => $"{Days[hourOfWeek / 24]} {hourOfWeek % 24:00}:00";

    public static IEnumerable<ShardId> Shards(IEnumerable<SegmentId> segments, ShardMap map) => segments.Where(s => s.Value < map.SegmentCount).Select(map.OwnerOf).Distinct().Order();

    /// <summary>How often a key was sampled. A server's own tracking takes no samples.</summary>
    public static string Seen(HotKeyView key) => key.ShareOfNode is null ? Between(key.Least, key.Most) : "tracked by the server";
}
