using System.Globalization;
using System.Text.RegularExpressions;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.Core.Planning;

/// <summary>The reasons of what was refused, computed again: they have to be true of the very segment that they are given for.</summary>
public sealed partial class RefusalTruthTests
{
    public static TheoryData<int> Seeds => Tiers.Rows(Enumerable.Range(1000, 90), 1000, 1177, 1399);

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Every_refusal_is_true_of_its_segment(int seed)
    {
        var options = new PlanningOptions { SoonFirst = false, MaxMoves = seed % 3 == 0 ? 4 : 32, MaxBytes = seed % 5 == 0 ? 40_000_000 : long.MaxValue / 2 };
        var input = RandomPlanTests.DrawMore(seed);
        var result = Worded.Run(input, options);
        var recount = new Recount(input, options, result.Plan);
        var left = recount.Judge(recount.After).Excess;

        var lies = string.Join('\n', result.Refusals.Select(r => Lie(r)).OfType<string>());
        Assert.True(lies.Length == 0, lies);

        string? Lie(Refusal refusal) =>
            refusal.Reason.StartsWith("copying", StringComparison.Ordinal)
                ? (result.Plan?.Moves.Sum(m => m.Bytes) ?? 0) + input.SegmentBytes[refusal.Segment.Value] > options.MaxBytes ? null : $"{refusal} would fit"
            : refusal.Reason.StartsWith("the plan has reached", StringComparison.Ordinal) ? result.Plan?.ActionCount == options.MaxMoves ? null : $"{refusal}: it has {result.Plan?.ActionCount}"
            : WrongFigure(refusal) ?? (SaysNoPlaceHelps().IsMatch(refusal.Reason) ? Helping(refusal) : null);

        // Where it says that no place takes the segment or that none helps, there is none.
        string? Helping(Refusal refusal) => input.Scores.Map.Shards.Where(to => recount.MayGo(refusal.Segment, to, result.Plan)).Select(to => (to.Id, Then: recount.Judge(Moved(refusal.Segment, to.Id))))
            .Where(t => !t.Then.Harms && t.Then.Excess < left - 0.5).Select(t => $"{refusal}, but {t.Id} takes it and {left - t.Then.Excess:0.0} of {left:0.0} are relieved").FirstOrDefault();

        string? WrongFigure(Refusal refusal)
        {
            if (WouldReach().Match(refusal.Reason) is not { Success: true } claim || refusal.To is not { } to)
            {
                return null;
            }

            var (_, limit, scores) = recount.Of(Moved(refusal.Segment, to)).First(o => o.Name == claim.Groups[1].Value);
            var unit = claim.Groups[3].Value == " millicores" ? 1 : 100 * input.Scores.ComfortZone / limit;
            var said = double.Parse(claim.Groups[2].Value, CultureInfo.InvariantCulture);
            return scores.Any(s => Math.Abs((unit * s) - said) <= 0.51) ? null : $"{refusal}, but it reaches {unit * scores.Max():0}";
        }

        ShardId[] Moved(SegmentId segment, ShardId to) => [.. recount.After.Select((owner, s) => s == segment.Value ? to : owner)];
    }

    [GeneratedRegex(@"^(\S+) would reach ([\d.]+)( millicores| % of its CPU) at")]
    private static partial Regex WouldReach();

    [GeneratedRegex("would reach|not offload|not needed|only shift")]
    private static partial Regex SaysNoPlaceHelps();
}
