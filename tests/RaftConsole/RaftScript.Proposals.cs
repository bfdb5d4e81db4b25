using System.Text;
using ShardConsole.NodeAgent.Raft;

namespace ShardConsole.RaftConsole;

/// <summary>
/// What a script asks of a leader. etcd's followers pass it on; the cores forward nothing, since what is forwarded may run twice, so here the console does it, as a client
/// that follows a redirection.
/// </summary>
internal sealed partial class RaftScript
{
    private static void Step(ScriptNode node, RaftMessage message)
    {
        switch (message)
        {
            case ForwardedProposal m: Offer(node, m.Kind, m.Data); break;
            case ForwardedTransfer m when m.Term >= node.Core.Term: Transfer(node, m.Target); break;
            case ForwardedTransfer: break;
            case ForwardedRead m: node.TryRead(m.Context); break;
            case ReadAnswer m when node.Core.Role == RaftRole.Follower: node.Reads.Add(m.Read); break;
            case ReadAnswer: break;
            default: node.Step(message); break;
        }
    }

    private void Propose(Directive d)
    {
        var text = d.Arguments.Count == 2 ? d.Arguments[1] : throw new ScriptException("propose wants a node and one word");
        var data = Encoding.UTF8.GetBytes(text.Value is null ? text.Key : $"{text.Key}={text.Value}");
        if (!Offer(Live(d.NodeId(0)), EntryKind.Normal, data))
        {
            throw new ScriptException(Dropped);
        }
    }

    private void ProposeChange(Directive d)
    {
        var node = Live(d.NodeId(0));
        var transition = d.Find("transition") switch
        {
            null or "auto" => ConfigurationTransition.Auto,
            "implicit" => ConfigurationTransition.JointImplicit,
            "explicit" => ConfigurationTransition.JointExplicit,
            var other => throw new ScriptException($"unknown transition {other}"),
        };
        var steps = d.Arguments.Skip(1).Where(a => a.Value is null).Select(a => a.Key).Concat(d.Body.SelectMany(Directive.Items));
        var change = new ConfigurationChange(transition, [.. steps.Select(text => Step(node.Core.Configuration, text))]);
        if (d.Flag("v1") && (change.Steps.Count != 1 || transition != ConfigurationTransition.Auto))
        {
            throw new ScriptException("v1 conf change can only have one operation and no transition");
        }

        if (change.Steps.Count > ConfigurationChange.MaxSteps)
        {
            throw new ScriptException($"a change has {ConfigurationChange.MaxSteps} steps at most");
        }

        if (!Offer(node, d.Flag("v1") ? EntryKind.Configuration : EntryKind.ConfigurationV2, change.Encode()))
        {
            throw new ScriptException(Dropped);
        }
    }

    /// <summary>False: dropped. A change that does not fit now is refused by the core; the empty entry that etcd writes in its place is proposed instead.</summary>
    private static bool Offer(ScriptNode node, EntryKind kind, ReadOnlyMemory<byte> data)
    {
        if (node.Core is { Role: RaftRole.Follower, Leader: not 0 } follower)
        {
            node.Send(new ForwardedProposal(node.Id, follower.Leader, kind, data));
            return true;
        }

        return node.TryPropose(kind, data) || (kind != EntryKind.Normal && node.TryPropose(EntryKind.Normal, default));
    }

    private static ConfigurationStep Step(ConfigurationState now, string text)
    {
        var id = text.Length > 1 ? Directive.Id(text[1..]) : throw new ScriptException($"unknown change {text}");
        var kind = text[0] switch
        {
            'v' => ConfigurationChangeKind.AddVoter,
            'l' => ConfigurationChangeKind.AddLearner,
            'r' => ConfigurationChangeKind.Remove,

            // An update changes nothing here: the replica stays what it is.
            'u' when now.Voters.Contains(id) => ConfigurationChangeKind.AddVoter,
            'u' when now.Learners.Contains(id) => ConfigurationChangeKind.AddLearner,
            'u' => ConfigurationChangeKind.Remove,
            _ => throw new ScriptException($"unknown change {text}"),
        };
        return new ConfigurationStep(kind, id);
    }

    private void Transfer(Directive d)
    {
        var node = Live(d.Find("from") is { } from ? Directive.Id(from) : d.NodeId(0));
        Transfer(node, d.Find("to") is { } to ? Directive.Id(to) : d.NodeId(1));
    }

    private static void Transfer(ScriptNode node, ulong target)
    {
        if (node.Core is { Role: RaftRole.Follower, Leader: not 0 } follower)
        {
            node.Send(new ForwardedTransfer(node.Id, follower.Leader, follower.Term, target));
            return;
        }

        node.Core.TransferLeadership(target, node.Now);
    }
}
