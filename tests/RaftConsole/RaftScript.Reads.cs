using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>Reads may be asked for at any node: as in etcd, a follower passes the question on to its leader and gets the answer from it.</summary>
internal sealed partial class RaftScript
{
    private readonly List<string> contexts = [];

    /// <summary>The word by which a read was asked for.</summary>
    public string WordOf(ReadState read) => contexts[(int)(uint)read.Context];

    private void ReadIndex(Directive d)
    {
        var node = Live(d.NodeId(0));
        contexts.Add(d.Word(1));
        if (!node.TryRead((node.Id << 32) | (uint)(contexts.Count - 1)))
        {
            throw new ScriptException("read index refused: no leader is known");
        }
    }
}
