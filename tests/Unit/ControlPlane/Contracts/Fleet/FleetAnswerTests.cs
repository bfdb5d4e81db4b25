using System.Text.Json;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.Shared.Contracts;

namespace ShardConsole.Unit.ControlPlane.Contracts.Fleet;

public sealed class FleetAnswerTests
{
    [Fact]
    public void Refusal_codes_keep_their_released_spelling() => Assert.Equal(
        "constraint dead-node draining freeze halted invalid limit no-orphan not-born not-empty not-member not-owner not-retained "
        + "over-comfort refused replicas replicas-under-way retiring same-shard segment-under-way stale too-late unavailable unknown "
        + "unknown-change unknown-migration unknown-shard unsupported version",
        string.Join(' ', Enum.GetValues<FleetRefusal>().Select(r => FleetAnswer.Refuse(r, "").Code).Order(StringComparer.Ordinal)));

    [Fact]
    public void A_code_of_a_newer_node_is_passed_on_and_not_retried()
    {
        var answer = FleetAnswer.Refuse("disk-full", "detail");

        Assert.Equal((false, FleetRefusal.Refused, "disk-full", Retry.Never), (answer.Accepted, answer.Refusal, answer.Code, answer.Retry));
    }

    [Fact]
    public async Task A_fleet_without_an_optional_interface_refuses_it_as_unsupported()
    {
        var fleet = new FakeFleet();

        FleetAnswer[] answers =
        [
            await fleet.WithReplicas(r => r.CancelReplicasAsync(1, "ops", "", default)),
            await fleet.WithMembers(m => m.ChangeMemberAsync(default, MemberChange.Drain, "ops", "", default)),
            await fleet.WithIntegrity(i => i.DropOrphanAsync(default, "ops", "", default)),
        ];

        Assert.All(answers, a => Assert.Equal((FleetRefusal.Unsupported, Retry.Never), (a.Refusal, a.Retry)));
    }

    [Fact]
    public void States_keep_their_released_spelling_in_JSON() => Assert.Equal(
        """["alive","suspect","dead","unknown"]["unknown","follower","candidate","leader"]""",
        JsonSerializer.Serialize(Enum.GetValues<NodeHealth>()) + JsonSerializer.Serialize(Enum.GetValues<ReplicaRole>()));
}
