using ShardConsole.NodeAgent.Redis.Commands.Collections;
using ShardConsole.NodeAgent.Redis.Resp;
using ShardConsole.NodeAgent.State.Tables.Collections;

namespace ShardConsole.NodeAgent.Redis.Commands.SortedSets;

/// <summary>An array of members. With scores it is flat in RESP2, and an array of pairs in RESP3.</summary>
internal static class MemberReply
{
    public static void Begin(RespWriter reply, long count, bool withScores) =>
        reply.Array((int)count * (withScores && reply.Protocol < 3 ? 2 : 1));

    public static void Add(RespWriter reply, in Element item, bool withScores) =>
        Add(reply, ScoredMembers.MemberOf(item), ScoredMembers.ScoreOf(item), withScores);

    public static void Add(RespWriter reply, ReadOnlySpan<byte> member, double score, bool withScores)
    {
        if (withScores && reply.Protocol >= 3)
        {
            reply.Array(2);
        }

        reply.Bulk(member);
        if (withScores)
        {
            FloatText.Write(reply, score);
        }
    }
}
