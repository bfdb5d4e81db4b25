using System.Runtime.InteropServices;
using System.Text;
using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Commands.Sets;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>
/// Computes a union, an intersection or a difference of sorted sets and sets, whose members have the score 1. It opens one key at a time,
/// so that its memory depends on the data and not on the number of arguments.
/// </summary>
internal sealed class SortedSetAlgebra(SetOperation operation, AlgebraResult result)
{
    // Members of the first operand that are looked up in the others together.
    private const int BatchMembers = 1024;

    private readonly List<Operand> operands = [];

    public AlgebraOptions Options { get; } = new();

    /// <summary>The result, ordered by score and member unless only its size is wanted.</summary>
    public List<(byte[] Member, double Score)> Members { get; } = [];

    /// <summary>Combines the keys from <paramref name="first"/> up to <paramref name="end"/>. If false, the command must return.</summary>
    public bool TryCompute<TContext>(TContext context, CommandArgs args, int first, int end, RespWriter reply)
        where TContext : IKeyContext, allows ref struct
    {
        if (!TryPlan(context, args, first, end, reply))
        {
            return false;
        }

        if (!(operation == SetOperation.Union ? TryUnite(context, args, reply) : TryFilter(context, args, reply)))
        {
            return false;
        }

        if (result != AlgebraResult.Count)
        {
            Members.Sort((a, b) => a.Score != b.Score ? a.Score.CompareTo(b.Score) : a.Member.AsSpan().SequenceCompareTo(b.Member));
        }

        return true;
    }

    private static ElementCursor Range(Collection set, long first, long count) =>
        set.Kind == ValueKind.Set ? set.Fields.Range(first, count) : set.Items.Range(first, count);

    private static ReadOnlySpan<byte> MemberOf(Collection set, in Element element) =>
        set.Kind == ValueKind.Set ? element.Key : ScoredMembers.MemberOf(element);

    private static double Weigh(Collection set, in Element element, Operand operand) =>
        AlgebraOptions.ZeroIfNaN(operand.Weight * (set.Kind == ValueKind.Set ? 1 : ScoredMembers.ScoreOf(element)));

    private bool TryPlan<TContext>(TContext context, CommandArgs args, int first, int end, RespWriter reply)
        where TContext : IKeyContext, allows ref struct
    {
        var error = Options.Parse(args, end, end - first, operation, result);
        for (var i = first; i < end; i++)
        {
            var kind = context.TryGet(args[i], out var value) && value.Kind == ValueKind.Set ? ValueKind.Set : ValueKind.SortedSet;
            using var set = context.Open(args[i], kind, reply);
            if (set is null || !context.TryCharge(set, 1))
            {
                return false;
            }

            operands.Add(new Operand(i, kind, set.Count, Options.WeightOf(i - first)));
        }

        // Redis reports a key of the wrong type before a wrong option.
        if (error is not null)
        {
            reply.Error(error);
        }
        else if (operation != SetOperation.Difference)
        {
            // Redis starts with the smallest set, and the order decides how a sum is rounded.
            operands.Sort((a, b) => (a.Count, a.KeyAt).CompareTo((b.Count, b.KeyAt)));
        }

        return error is null;
    }

    private bool TryUnite<TContext>(TContext context, CommandArgs args, RespWriter reply)
        where TContext : IKeyContext, allows ref struct
    {
        var positions = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var operand in operands)
        {
            using var set = context.Open(args[operand.KeyAt], operand.Kind, reply)!;
            if (!context.TryCharge(set, set.Count))
            {
                return false;
            }

            foreach (var element in Range(set, 0, set.Count))
            {
                var member = MemberOf(set, element);
                var score = Weigh(set, element, operand);
                ref var at = ref CollectionsMarshal.GetValueRefOrAddDefault(positions, Encoding.Latin1.GetString(member), out var isKnown);
                if (isKnown)
                {
                    Members[at] = (Members[at].Member, Options.Aggregate(Members[at].Score, score));
                    continue;
                }

                at = Members.Count;
                Members.Add((member.ToArray(), score));
            }
        }

        return true;
    }

    private bool TryFilter<TContext>(TContext context, CommandArgs args, RespWriter reply)
        where TContext : IKeyContext, allows ref struct
    {
        using var source = context.Open(args[operands[0].KeyAt], operands[0].Kind, reply)!;
        for (var rank = 0L; rank < source.Count && Members.Count < Options.Limit; rank += BatchMembers)
        {
            var batch = Members.Count;
            if (!context.TryCharge(source, operands.Count * Math.Min(BatchMembers, source.Count - rank)))
            {
                return false;
            }

            foreach (var element in Range(source, rank, BatchMembers))
            {
                Members.Add((MemberOf(source, element).ToArray(), Weigh(source, element, operands[0])));
            }

            for (var i = 1; i < operands.Count && Members.Count > batch; i++)
            {
                using var other = context.Open(args[operands[i].KeyAt], operands[i].Kind, reply)!;
                Filter(batch, other, operands[i].Weight);
            }
        }

        return true;
    }

    /// <summary>Of the members from <paramref name="first"/> on, keeps those that the other set has, or those that it lacks.</summary>
    private void Filter(int first, Collection other, double weight)
    {
        var kept = first;
        for (var i = first; i < Members.Count; i++)
        {
            var (member, score) = Members[i];
            var next = 1.0;
            var found = other.Kind == ValueKind.Set
                ? other.Fields.Contains(member)
                : new ScoredMembers(other).TryGetScore(member, out next);
            if (found == (operation == SetOperation.Intersection))
            {
                Members[kept++] = (member, found ? Options.Aggregate(score, weight * next) : score);
            }
        }

        Members.RemoveRange(kept, Members.Count - kept);
    }

    private readonly record struct Operand(int KeyAt, ValueKind Kind, long Count, double Weight);
}
