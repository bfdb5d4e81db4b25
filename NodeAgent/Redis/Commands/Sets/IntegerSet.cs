using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.Sets;

/// <summary>Redis returns a small set of integers in ascending order. It does not promise to, but applications rely on it.</summary>
internal static class IntegerSet
{
    private const int MaxMembers = 512;

    /// <summary>The members in ascending order; null unless Redis would store them as an intset.</summary>
    public static List<long>? Sorted(FieldMap members)
    {
        if (members.Count > MaxMembers)
        {
            return null;
        }

        List<long>? numbers = null;
        foreach (var member in members.All())
        {
            if (!RespNumber.TryParseInteger(member.Key, out var number))
            {
                return null;
            }

            (numbers ??= []).Add(number);
        }

        numbers?.Sort();
        return numbers;
    }

    /// <summary>Replies with all members of any set.</summary>
    public static void ReplyMembers(FieldMap members, RespWriter reply)
    {
        reply.Set((int)members.Count);
        if (Sorted(members) is { } numbers)
        {
            foreach (var number in numbers)
            {
                reply.BulkInteger(number);
            }

            return;
        }

        foreach (var member in members.All())
        {
            reply.Bulk(member.Key);
        }
    }
}
