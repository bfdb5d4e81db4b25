using ShardConsole.ControlPlane.Core.Planning.Search;

namespace ShardConsole.ControlPlane.Core.Planning.Explaining;

/// <summary>The reason of a plan for a hot spot. Pages show its first sentence alone, so that names any overload left, too.</summary>
internal sealed class HotSpotReason(PlanningInput input, PlanSearch search)
{
    private const int NamedOffloaded = 3;
    private const int NamedLeft = 8;

    private readonly Layout layout = search.Layout;

    public string Reason()
    {
        var separated = search.Moves.Where(m => Separation.Is(layout, m)).Select(m => layout.Shards[m.From]).ToHashSet();
        Limited[] offloaded =
        [
            .. layout.All.Where(l => l.Triggered && (l.ExcessNow < l.Excess(l.Before) - 1e-6 || separated.Contains(l))).OrderBy(FirstOver),
        ];
        var left = Left();
        string[] sentences =
        [
            (offloaded.Length > 0 ? Problem(offloaded[0]) : "Load is redistributed") + (left.Length > 0 ? Leaves(left[0]) : ""),
            .. offloaded.Take(NamedOffloaded).Select(Effect),
            offloaded.Length > NamedOffloaded ? $"The plan offloads {offloaded.Length - NamedOffloaded} more" : "",
            Words.Work(search.Moves.Count, search.Transfers.Count, search.Bytes),
            left.Length > 0 ? StillOver(left) : "",
        ];
        return string.Join(". ", sentences.Where(s => s.Length > 0)) + ".";
    }

    /// <summary>A reason that a person or a policy gave, followed by any overload that the plan leaves.</summary>
    public string WithOverloadLeft(string reason) => Left() is { Length: > 0 } left ? $"{reason.TrimEnd('.')}. {StillOver(left)}." : reason;

    /// <summary>The first step over the limit, of a shard or node that has one.</summary>
    public static int FirstOver(Limited limited) => Array.FindIndex(limited.Before, score => score > limited.Limit);

    private Limited[] Left() => [.. layout.All.Where(l => l.Fullness > 1).OrderByDescending(l => l.Fullness)];

    private string Problem(Limited limited)
    {
        var limit = limited.IsNode ? $"its comfort zone for {Words.Of(limited.Resource)}" : "its threshold";
        return input.Scores.Reactive is not null || ReferenceEquals(input.Scores.Field, input.Scores.Present)
            ? $"{limited.Name} exceeds {limit}"
            : $"{limited.Name} is predicted to exceed {limit} at {At(FirstOver(limited))}";
    }

    private string Leaves(Limited limited) => $", and this plan leaves {limited.Name} at "
        + (limited.IsNode ? Figure(limited, Limited.PeakOf(limited.Scores)) : $"{Words.Percent(limited.Fullness)} of its threshold");

    private string Effect(Limited limited)
    {
        var peak = limited.PeakStep(k => limited.Before[k]);
        var over = Words.Minutes(limited.MinutesOver(k => limited.Before[k]));
        return $"{limited.Name} peaks at {Figure(limited, limited.Before[peak])} at {At(peak)} "
            + $"({Words.Limit(limited, input.Scores.ComfortZone)}, exceeded for {over}), "
            + $"or at {Figure(limited, Limited.PeakOf(limited.Scores))} with the plan";
    }

    private string StillOver(Limited[] left) =>
        $"Still over the limit: {string.Join(", ", left.Take(NamedLeft).Select(l => $"{l.Name} ({Figure(l, Limited.PeakOf(l.Scores))})"))}"
        + (left.Length > NamedLeft ? $" and {left.Length - NamedLeft} more" : "")
        + (search.StoppedBy is { } why ? $", because {why}" : "");

    private string Figure(Limited limited, double score) => Words.Figure(limited, score, input.Scores.ComfortZone);

    private string At(int step) => Words.Time(input.Scores.Field.Starts[step], input.Now);
}
