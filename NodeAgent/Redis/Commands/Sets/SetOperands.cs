using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Sets;

internal enum SetOperation
{
    Union,
    Intersection,
    Difference,
}

/// <summary>The open source sets of a union, an intersection or a difference.</summary>
internal sealed class SetOperands(SetOperation operation) : IDisposable
{
    private readonly List<Collection> sets = [];

    /// <summary>Opens the keys from <paramref name="first"/> up to <paramref name="end"/>. If false, the command must return.</summary>
    public bool TryOpen<TContext>(TContext context, CommandArgs args, int first, int end, RespWriter reply)
        where TContext : IKeyContext, allows ref struct
    {
        // Repeated and absent keys are left out, so that memory depends on the data and not on the number of arguments.
        var seen = new HashSet<UInt128>();
        for (var i = first; i < end; i++)
        {
            var isMinuend = operation == SetOperation.Difference && i == first;
            if (!isMinuend && !seen.Add(TableHash.OfValue(args[i])))
            {
                continue;
            }

            if (context.Open(args[i], ValueKind.Set, reply) is not { } set)
            {
                return false;
            }

            if (set.Exists || i == first || (operation == SetOperation.Intersection && sets[0].Exists))
            {
                // An intersection starts from its smallest set.
                sets.Insert(operation == SetOperation.Intersection && i > first && set.Count < sets[0].Count ? 0 : sets.Count, set);
            }
            else
            {
                set.Dispose();
            }
        }

        foreach (var set in sets)
        {
            if (!context.TryCharge(set, operation == SetOperation.Union ? set.Count : sets[0].Count))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Adds the result's members to an empty map.</summary>
    public void Compute(FieldMap result)
    {
        if (operation != SetOperation.Union)
        {
            _ = Filter(result, long.MaxValue);
            return;
        }

        foreach (var set in sets)
        {
            foreach (var member in set.Fields.All())
            {
                result.Add(member.Key);
            }
        }
    }

    /// <summary>Counts the members of an intersection or a difference up to a limit, and adds them to a result if there is one.</summary>
    public long Filter(FieldMap? result, long limit)
    {
        var found = 0L;
        for (var members = sets[0].Fields.All(); found < limit && members.MoveNext();)
        {
            var member = members.Current.Key;
            var other = 1;
            while (other < sets.Count && sets[other].Fields.Contains(member) == (operation == SetOperation.Intersection))
            {
                other++;
            }

            if (other == sets.Count)
            {
                result?.Put(member, []);
                found++;
            }
        }

        return found;
    }

    public void Dispose() => sets.ForEach(set => set.Dispose());
}
