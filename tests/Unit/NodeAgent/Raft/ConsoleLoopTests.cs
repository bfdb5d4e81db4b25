using System.Text.Json;
using ShardConsole.RaftConsole;

namespace ShardConsole.Unit.NodeAgent.Raft;

public sealed class ConsoleLoopTests
{
    [Fact]
    public void Every_directive_is_answered_by_a_word_the_state_and_a_dot()
    {
        var answers = Play("# a comment\nadd-nodes 3 voters=(1,2,3) index=2\n\n\ncampaign 1\n\nstabilize");

        Assert.Equal(["ok", "ok", "ok"], answers.Select(a => a.Word));
        Assert.Equal(
            "{\"id\":1,\"term\":1,\"vote\":1,\"commit\":3,\"applied\":3,\"lead\":1,\"role\":\"Leader\",\"first\":3,\"log\":[[1,3,\"normal\",\"\"]],\"conf\":\"voters=(1 2 3)\"}",
            answers[2].State.GetProperty("nodes")[0].GetRawText());
        Assert.Equal(0, answers[2].State.GetProperty("inflight").GetInt32());
    }

    [Theory]
    [InlineData("bogus")]
    [InlineData("campaign")]
    [InlineData("campaign 7")]
    [InlineData("campaign x")]
    [InlineData("add-nodes 99999999999999999999")]
    [InlineData("add-nodes 1 index=1")]
    [InlineData("add-nodes 1 voter=(1)")]
    [InlineData("add-nodes 100000000")]
    [InlineData("add-nodes 1 prevote=maybe")]
    [InlineData("add-nodes 1 read-only=never")]
    [InlineData("add-nodes 1 read-only=lease-based")]
    [InlineData("propose 1")]
    [InlineData("propose-conf-change 1\nx4")]
    [InlineData("propose-conf-change 1\nv")]
    [InlineData("propose-conf-change 1 v1=true\nv4 v5")]
    [InlineData("propose-conf-change 1 transition=sideways\nv4")]
    [InlineData("deliver-msgs 9")]
    [InlineData("crash 1 9")]
    [InlineData("deliver-msgs 1 type=MsgBogus")]
    [InlineData("compact 1 99")]
    [InlineData("set-randomized-election-timeout 1")]
    [InlineData("send-snapshot 1 9")]
    [InlineData("partition (1)(2 9)")]
    [InlineData("partition (1")]
    [InlineData("partition")]
    [InlineData("seed 1 steps 99999999999")]
    [InlineData("log-level loud")]
    [InlineData("committed cfg=(1,2,3) idx=(1)")]
    [InlineData("vote cfg=(1) votes=(x)")]
    [InlineData("read-index 7 a")]
    [InlineData("add-nodes 1 inflight=0")]
    [InlineData("campaign 1 soon=true")]
    [InlineData("propose 1 \"no end")]
    [InlineData("propose 1 two words")]
    public void What_cannot_be_carried_out_is_an_error_and_changes_nothing(string directive)
    {
        var answers = Play($"add-nodes 3 voters=(1,2,3) index=2\n\ncampaign 1\n\nstabilize\n\n{directive}");

        Assert.StartsWith("error: ", answers[3].Word, StringComparison.Ordinal);
        Assert.Equal(answers[2].State.GetRawText(), answers[3].State.GetRawText());
    }

    [Theory]
    [InlineData("add-nodes 3 voters=(1, 2, 3)\tindex = 2")]
    [InlineData("  add-nodes   3   voters=( 1 2 3 )   index=2  ")]
    [InlineData("add-nodes 3 \\\n  voters=(1,2,3) \\\n  index=2")]
    [InlineData("log-level none\nadd-nodes 3 voters=(1,2,3) index=2\n----\nok (quiet)")]
    [InlineData("add-nodes 3 voters=(1,2,3) index=2\r")]
    public void Blanks_and_line_ends_may_stand_as_people_put_them(string directive) =>
        Assert.Equal(Play("add-nodes 3 voters=(1,2,3) index=2")[0].State.GetRawText(), Play(directive)[0].State.GetRawText());

    [Theory]
    [InlineData("propose 1 a=b", "a=b")]
    [InlineData("propose 1 \"foo\"", "\"foo\"")]
    [InlineData("propose 1 \"two words\"", "\"two words\"")]
    public void What_is_proposed_is_what_was_written(string directive, string data) =>
        Assert.Equal(data, Play($"add-nodes 1 voters=(1) index=2\n\ncampaign 1\n\nstabilize\n\n{directive}\n\nstabilize")[4].State.GetProperty("nodes")[0].GetProperty("log")[1][3].GetString());

    [Theory]
    [InlineData("propose-conf-change 1\nv2 l3")]
    [InlineData("propose-conf-change 1\nv2\nl3\nstabilize")]
    [InlineData("propose-conf-change 1 v2 l3")]
    public void The_steps_of_a_change_may_stand_on_one_line_or_several(string directive) => Assert.Equal(
        "voters=(1 2) learners=(3)",
        Play($"add-nodes 1 voters=(1) index=2\n\nadd-nodes 2\n\ncampaign 1\n\nstabilize\n\n{directive}\n\nstabilize")[5].State.GetProperty("nodes")[0].GetProperty("conf").GetString());

    [Fact]
    public void A_follower_gets_the_answer_to_a_read_from_its_leader_and_a_new_leader_answers_when_it_has_committed()
    {
        var answers = Play(
            "add-nodes 3 voters=(1,2,3) index=10\n\nread-index 2 early\n\ncampaign 1\n\nstabilize\n\nread-index 2 followers\n\nstabilize\n\n"
            + "campaign 3\n\nprocess-ready 3\n\nstabilize 1\n\ndeliver-msgs 3\n\nread-index 3 leaders\n\nstabilize");

        Assert.StartsWith("error: ", answers[1].Word, StringComparison.Ordinal);
        Assert.Equal("[[11,\"followers\"]]", answers[5].State.GetProperty("nodes")[1].GetProperty("reads").GetRawText());
        Assert.Equal("[[12,\"leaders\"]]", answers[11].State.GetProperty("nodes")[2].GetProperty("reads").GetRawText());
    }

    [Fact]
    public void A_leader_that_cannot_hand_over_to_one_in_a_later_term_hears_nothing_of_that_term() => Assert.Equal("Leader", Play(
        "add-nodes 3 voters=(1,2,3) index=10 checkquorum=true\n\ncampaign 1\n\nstabilize\n\nset-randomized-election-timeout 2 timeout=3\n\ntick-election 2\n\n"
        + "transfer-leadership 1 2\n\nstabilize")[6].State.GetProperty("nodes")[0].GetProperty("role").GetString());

    [Fact]
    public void A_snapshot_in_which_its_receiver_has_no_part_is_refused() => Assert.Equal(
        "voters=()", Play("add-nodes 1 voters=(1) index=10\n\nadd-nodes 1\n\ncampaign 1\n\nstabilize\n\nsend-snapshot 1 2\n\nstabilize")[5].State.GetProperty("nodes")[1].GetProperty("conf").GetString());

    [Theory]
    [InlineData("committed cfg=(1,2,3) idx=(5,_,7)", "5")]
    [InlineData("committed cfg=(3,1) cfgj=(2) idx=(9,8,4)", "4")]
    [InlineData("committed cfg=() idx=()", "∞")]
    [InlineData("vote cfg=(1,2) cfgj=(2,3) votes=(y,y,_)", "VotePending")]
    [InlineData("vote cfg=(1,2,3) cfgj=zero votes=(y,y,_)", "VoteWon")]
    [InlineData("vote cfg=(1,2,3) votes=(n,n,_)", "VoteLost")]
    public void Quorum_directives_answer_in_the_result(string directive, string result) =>
        Assert.Equal(result, Assert.Single(Play(directive)).State.GetProperty("result").GetString());

    [Fact]
    public void A_minority_commits_nothing_and_gives_way_when_the_partition_heals_and_a_crash_keeps_what_was_persisted()
    {
        var answers = Play(
            "add-nodes 3 voters=(1,2,3) index=10\n\ncampaign 1\n\nstabilize\n\npartition (1)(2 3)\n\npropose 1 lost\n\nstabilize\n\ncampaign 2\n\nstabilize\n\n"
            + "crash 1\n\ntick-election 1\n\nrestart 1\n\nheal\n\ntick-heartbeat 2\n\nstabilize\n\nread-index 2 mine\n\nstabilize");

        Assert.Equal("error: node 1 is down", answers[9].Word);
        Assert.Equal("[[1,11,\"normal\",\"\"],[1,12,\"normal\",\"lost\"]]", answers[10].State.GetProperty("nodes")[0].GetProperty("log").GetRawText());
        Assert.All(answers[13].State.GetProperty("nodes").EnumerateArray(), n => Assert.Equal("[[1,11,\"normal\",\"\"],[2,12,\"normal\",\"\"]]", n.GetProperty("log").GetRawText()));
        Assert.Equal("[[12,\"mine\"]]", answers[15].State.GetProperty("nodes")[1].GetProperty("reads").GetRawText());
    }

    [Fact]
    public void A_window_of_three_messages_holds_a_follower_that_does_not_answer_until_a_heartbeat_shows_that_it_lives()
    {
        var answers = Play(
            "add-nodes 3 voters=(1,2,3) index=10 inflight=3\n\ncampaign 1\n\nstabilize\n\npropose 1 a\n\npropose 1 b\n\npropose 1 c\n\nprocess-ready 1\n\n"
            + "deliver-msgs drop=3\n\npropose 1 d\n\nstabilize 1 2\n\ntick-heartbeat 1\n\nstabilize 1\n\nstabilize 2 3\n\nstabilize 1\n\nstabilize 3\n\nstabilize");

        Assert.Equal([15, 15, 11], Commits(answers[14]));
        Assert.Equal([15, 15, 15], Commits(answers[15]));
    }

    [Fact]
    public void What_a_follower_is_asked_for_reaches_the_leader_that_it_knows()
    {
        var answers = Play(
            "add-nodes 3 voters=(1,2,3) index=10\n\npropose 2 early\n\ncampaign 1\n\nstabilize\n\npropose 2 passed-on\n\npropose-conf-change 3\nr3\n\nstabilize\n\n"
            + "transfer-leadership 2 2\n\nstabilize");

        Assert.Equal("error: raft proposal dropped", answers[1].Word);
        var leader = answers[6].State.GetProperty("nodes")[0];
        Assert.Equal("[[1,11,\"normal\",\"\"],[1,12,\"normal\",\"passed-on\"],[1,13,\"confv2\",\"r3\"]]", leader.GetProperty("log").GetRawText());
        Assert.Equal("voters=(1 2)", leader.GetProperty("conf").GetString());
        Assert.Equal("Leader", answers[8].State.GetProperty("nodes")[1].GetProperty("role").GetString());
    }

    [Theory]
    [InlineData("")]
    [InlineData(" transition=explicit")]
    public void A_change_without_steps_leaves_a_simple_configuration_as_it_is_and_an_empty_entry_in_the_log(string transition)
    {
        var node = Play($"add-nodes 1 voters=(1) index=10\n\ncampaign 1\n\nstabilize\n\npropose-conf-change 1{transition}\n\nstabilize")[4].State.GetProperty("nodes")[0];

        Assert.Equal("voters=(1)", node.GetProperty("conf").GetString());
        Assert.Equal("[[1,11,\"normal\",\"\"],[1,12,\"normal\",\"\"]]", node.GetProperty("log").GetRawText());
    }

    [Theory]
    [InlineData("safe", 0)]
    [InlineData("lease-based", 1)]
    public void A_follower_forgets_its_leader_only_where_that_has_no_lease(string reads, int leader) =>
        Assert.Equal(leader, Play($"add-nodes 3 voters=(1,2,3) index=10 checkquorum=true read-only={reads}\n\ncampaign 1\n\nstabilize\n\nforget-leader 2")[3]
            .State.GetProperty("nodes")[1].GetProperty("lead").GetInt32());

    [Fact]
    public void Status_says_how_full_the_window_of_each_follower_is() =>
        Assert.Equal(
            "1: StateReplicate match=12 next=13\n2: StateReplicate match=11 next=13 paused inflight=1[full]",
            Play("add-nodes 2 voters=(1,2) index=10 inflight=1\n\ncampaign 1\n\nstabilize\n\npropose 1 a\n\nprocess-ready 1\n\nstatus 1")[5].State.GetProperty("result").GetString());

    private static IEnumerable<int> Commits((string Word, JsonElement State) answer) =>
        answer.State.GetProperty("nodes").EnumerateArray().Select(n => n.GetProperty("commit").GetInt32());

    private static List<(string Word, JsonElement State)> Play(string input)
    {
        using var output = new StringWriter();
        ConsoleLoop.Run(new StringReader(input), output);
        return [.. output.ToString().Split("\n.\n", StringSplitOptions.RemoveEmptyEntries).Select(a => a.Split('\n')).Select(a => (a[0], JsonDocument.Parse(a[1]).RootElement))];
    }
}
