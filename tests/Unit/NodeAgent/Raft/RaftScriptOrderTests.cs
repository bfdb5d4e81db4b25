using ShardConsole.NodeAgent.Raft;
using ShardConsole.RaftConsole;

namespace ShardConsole.Unit.NodeAgent.Raft;

/// <summary>Scripts that end otherwise when messages are sent in another order than the reference sends them. What is expected is how they end there.</summary>
public sealed class RaftScriptOrderTests
{
    private static readonly string[] Led = ["add-nodes 3 voters=(1,2,3) index=10", "campaign 1", "stabilize"];

    [Fact]
    public void Leadership_is_not_taken_over_by_one_that_has_heard_of_a_change_and_not_applied_it()
    {
        var script = Play([.. Led, "propose-conf-change 1 v1=true\nv1", "transfer-leadership from=2 to=2", "stabilize"]);

        Assert.Equal((RaftRole.Leader, 1UL, 12UL), (script.Nodes[1].Core.Role, script.Nodes[1].Core.Term, script.Nodes[1].Core.Commit));
    }

    [Fact]
    public void A_candidate_asks_for_votes_before_it_answers_an_older_campaign()
    {
        var script = Play([.. Led, "set-randomized-election-timeout 3 timeout=3", "tick-election 3", "stabilize 3", "deliver-msgs 1", "campaign 1", "stabilize"]);

        Assert.Equal([1UL, 1UL, 1UL], script.Nodes.Values.Select(n => n.Core.Status().Vote));
    }

    [Fact]
    public void Who_leads_in_a_later_term_does_not_hear_a_wish_for_another_leader_of_an_older_one()
    {
        var script = Play([.. Led, "transfer-leadership from=1 to=2", "stabilize 1 2", "campaign 1", "stabilize 1 2", "transfer-leadership from=3 to=3", "stabilize"]);

        Assert.Equal(1UL, script.Nodes[3].Core.Leader);
    }

    [Fact]
    public void A_leader_that_only_learns_and_is_removed_begins_nothing_more()
    {
        var script = Play(["add-nodes 2 voters=(1,2) index=2", "campaign 1", "stabilize", "propose-conf-change 1\nl1 l1", "stabilize", "propose-conf-change 1\nr1 v2", "stabilize"]);

        Assert.Equal("voters=(2)&&(2) autoleave", script.Nodes[2].Core.Configuration.ToString());
    }

    private static RaftScript Play(IEnumerable<string> directives)
    {
        var script = new RaftScript();
        foreach (var directive in directives)
        {
            script.Execute(directive);
        }

        return script;
    }
}
