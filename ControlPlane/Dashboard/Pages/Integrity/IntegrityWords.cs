using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.ControlPlane.Dashboard.Pages.Integrity;

/// <summary>What a shard's copies are known to be.</summary>
public enum CopyState
{
    /// <summary>Compared lately, all the same.</summary>
    Equal,

    /// <summary>All the same, at a comparison that is older than two periods or whose next is overdue.</summary>
    Old,

    /// <summary>They differed, and were repaired.</summary>
    Repaired,

    /// <summary>They differ, or could not be compared with all.</summary>
    Wrong,

    /// <summary>Never compared since the nodes started.</summary>
    Unknown,
}

/// <summary>Integrity in words.</summary>
internal static class IntegrityWords
{
    /// <summary>From when on a comparison without a next one is old.</summary>
    private static readonly TimeSpan OldAfter = TimeSpan.FromHours(2);

    /// <summary>What is known of a shard.</summary>
    /// <param name="now">Real time.</param>
    public static CopyState Of(ShardIntegrityRow shard, DateTimeOffset now) => shard.Last switch
    {
        null => CopyState.Unknown,
        { Outcome: CheckOutcome.Unrepaired or CheckOutcome.Incomplete or CheckOutcome.HandedOver } => CopyState.Wrong,
        { Outcome: CheckOutcome.Repaired } => CopyState.Repaired,
        { } last => now - last.EndedAt > OldAfter ? CopyState.Old : CopyState.Equal,
    };

    /// <summary>One figure for the Overview.</summary>
    public static (string Value, string Tone, string Note) Figure(IntegrityView view, DateTimeOffset now)
    {
        var wrong = view.Shards.Count(s => s.Last?.Outcome == CheckOutcome.Unrepaired) + view.Orphans.Count + view.Maps.Count;
        var equal = view.Shards.Count(s => s.Last?.Outcome is CheckOutcome.Equal or CheckOutcome.Repaired);
        var newest = view.Shards.Where(s => s.Last is not null).Select(s => s.Last!.EndedAt).DefaultIfEmpty(DateTimeOffset.MinValue).Max();
        return wrong > 0 ? (Show.Of(wrong, "mismatch", "mismatches"), "warn", "not repaired")
            : newest == DateTimeOffset.MinValue ? ("Not checked", "small", "since the nodes started")
            : equal < view.Shards.Count ? ($"{equal} of {view.Shards.Count}", "", "shards checked so far")
            : ("In sync", "well", $"last check {Show.Duration(now - newest)} ago");
    }

    /// <summary>The answer line.</summary>
    public static string Answer(IntegrityView view, DateTimeOffset now)
    {
        if (view.Shards.Count == 0)
        {
            return "No shards yet.";
        }

        List<string> wrong = [];
        Add(view.Shards.Count(s => s.Last?.Outcome == CheckOutcome.Unrepaired), "shard is inconsistent and could not be repaired", "shards are inconsistent and could not be repaired");
        Add(view.Orphans.Count, "orphan segment", "orphan segments");
        Add(view.Maps.Count, "shard map mismatch", "shard map mismatches");
        Add(view.Shards.Count(s => s.Last?.Outcome is CheckOutcome.Incomplete or CheckOutcome.HandedOver), "incomplete check", "incomplete checks");
        var compared = view.Shards.Where(s => s.Last is not null).ToList();
        var running = view.Shards.Count(s => s.Step.Length > 0);
        var rest = compared.Count == 0 ? "No shard has been checked since the nodes started"
            : $"{compared.Count} of {Show.Of(view.Shards.Count, "shard")} checked in the last {Show.Duration(now - compared.Min(s => s.Last!.EndedAt))}";
        var repaired = view.Repaired > 0 ? $"; {Show.Of(view.Repaired, "bucket")} repaired since the nodes started" : "";
        return wrong.Count > 0 ? $"{Show.Sentence(string.Join(", ", wrong))}. {rest}{repaired}."
            : $"{rest}{(compared.Count > 0 && compared.TrueForAll(s => s.Last!.Outcome == CheckOutcome.Equal) ? "; no mismatches" : "")}{repaired}{(running > 0 ? $"; {Show.Of(running, "check")} running" : "")}.";

        void Add(int count, string one, string many)
        {
            if (count > 0)
            {
                wrong.Add(Show.Of(count, one, many));
            }
        }
    }

    /// <summary>Word and tone of a comparison's outcome.</summary>
    public static (string Text, string Tone) Chip(CheckOutcome outcome) => outcome switch
    {
        CheckOutcome.Equal => ("in sync", "ok"),
        CheckOutcome.Repaired => ("repaired", "warn"),
        CheckOutcome.Unrepaired => ("not repaired", "err"),
        CheckOutcome.HandedOver => ("leader changed", "warn"),
        _ => ("incomplete", "warn"),
    };

    /// <summary>A state in words, for legend and screen readers.</summary>
    public static string Label(CopyState state) => state switch
    {
        CopyState.Equal => "in sync",
        CopyState.Old => "in sync, checked over 2 h ago",
        CopyState.Repaired => "repaired",
        CopyState.Wrong => "mismatched or check incomplete",
        _ => "not checked yet",
    };
}
