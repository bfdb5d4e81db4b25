using ShardConsole.ControlPlane.Contracts;
using ShardConsole.Shared.Plans;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Pauses, restarts and direct requests, and what befalls the servers.</summary>
internal sealed class ClusterActions(Week week, ConstraintActions constraints)
{
    private IRolloutDesk Desk => week.Plane.Get<IRolloutDesk>();

    private bool IsPlanRunning => week.Book.Going.Any(plan => plan.Summary.State == PlanState.Running);

    public async Task SetLimitsAsync()
    {
        var (shape, rate) = (week.Shape, week.Shape.SegmentBytes / week.Shape.CopySeconds);
        var outcome = await Desk.SetLimitsAsync(
            limits => limits with { MaxConcurrentMoves = shape.Concurrency, NodeBytesPerSecond = rate, ClusterBytesPerSecond = 2 * rate },
            "ann", default);
        Assert.True(outcome.Done, outcome.Detail);
    }

    public async Task SetPauseAsync(bool isPaused)
    {
        var outcome = await Desk.SetHaltAsync(isPaused, "ann", "", default);
        Assert.True(outcome.Done, outcome.Detail);
        week.Rules = week.Rules with { IsPaused = isPaused };
        await week.RecordAsync(isPaused ? "pause rebalancing" : "resume rebalancing");
    }

    public Task RestartAsync() => RestartAsync(week.Shape.Engine == Engine.Valkey
        ? week.Random.Pick(Mode.Watching, Mode.Moves, Mode.Scaling) : week.Random.Pick(Mode.Moves, Mode.Scaling));

    public Task EnterAsync(Mode mode) => week.Rules.Mode == mode ? Task.CompletedTask : RestartAsync(mode);

    public Task RestartAsync(Mode mode)
    {
        week.Story.Reach(Situation.RestartWhileRunning, IsPlanRunning);
        week.ScaleIns.Count(Interruption.Restart);
        week.Story.Tell($"restart the control plane in the mode {mode}");
        week.Book.Disturb();
        return week.RestartAsync(mode);
    }

    public async Task RollBackAsync()
    {
        var phase = week.Shape.Engine == Engine.Nodes ? MigrationPhase.Retaining : MigrationPhase.Done;
        if (week.Plane.Queries.Migrations().LastOrDefault(row => row.Status.Phase == phase)?.Status is not { } move)
        {
            return;
        }

        var isForbidden = week.Rules.IsPaused || week.Rules.IsFrozen(week.Now);
        var isRepeated = move.RolledBackBy != 0;
        var outcome = await Desk.ChangeAsync(move.Id, MoveChange.Rollback, "ann", "", default);
        await RecordDirectAsync($"roll back migration {move.Id}", outcome);

        // On Valkey its job starts later, so the request itself is judged here.
        if (outcome.Done && isForbidden && !isRepeated)
        {
            week.Story.Fail("a direct rollback is accepted in a pause or a freeze", outcome.Detail);
        }
    }

    public async Task TransferLeaderAsync()
    {
        if (week.Shape.Engine == Engine.Nodes)
        {
            var shard = week.Random.Pick(week.Plane.Queries.Shards());
            var to = week.Random.Pick([.. shard.Replicas.Except([shard.PreferredLeader]).DefaultIfEmpty(shard.PreferredLeader)]);
            var outcome = await Desk.LeadAsync(shard.Id, shard.PreferredLeader, to, "ann", "", default);
            await RecordDirectAsync($"transfer {shard.Id} to {week.Cluster.NameOf((int)to.Value)}", outcome);
        }
    }

    /// <summary>One server is down at a time.</summary>
    public Task FailOrRecoverAsync()
    {
        if (week.Cluster.Down.Count > 0)
        {
            week.Cluster.Down.Clear();
            return HappenAsync("the server is back");
        }

        var server = week.Random.Pick(week.Cluster.Servers);
        week.Story.Reach(Situation.FailureWhileRunning, IsPlanRunning);
        week.Cluster.Down.Add(server);
        return HappenAsync($"{week.Cluster.NameOf(server)} is down");
    }

    public Task FailOverAsync()
    {
        if (week.Cluster is not ValkeyCluster valkey)
        {
            return FailOrRecoverAsync();
        }

        var replica = week.Random.Pick([.. valkey.Replicas.Except(valkey.Down)]);
        week.Story.Reach(Situation.FailureWhileRunning, IsPlanRunning);
        valkey.Promote(replica);
        return HappenAsync($"{valkey.NameOf(replica)} takes over from its primary");
    }

    /// <param name="server">Null for any.</param>
    public Task ReaddressAsync(int? server = null)
    {
        if (week.Cluster is not ValkeyCluster valkey)
        {
            return Task.CompletedTask;
        }

        var moved = server ?? week.Random.Pick(valkey.Servers);
        var (before, isExcluded) = (valkey.NameOf(moved), week.Rules.Constraints.Any(constraint => constraint.Excludes(moved)));
        week.Story.Reach(Situation.ExcludedServerReaddressed, isExcluded);
        constraints.OutdatedNames.AddRange(isExcluded ? [] : [before]);
        valkey.Down.Remove(moved);
        valkey.Readdress(moved);
        return HappenAsync($"{before} returns as {valkey.NameOf(moved)}");
    }

    /// <summary>The control plane learns of an event with its next poll, so nothing is checked before that.</summary>
    public Task HappenAsync(string line)
    {
        week.Story.Tell(line);
        week.Book.Disturb();
        week.SteadyPolls = 0;
        return week.TickAsync();
    }

    private Task RecordDirectAsync(string action, Outcome outcome)
    {
        week.Story.Reach(Situation.DirectRequestForbidden, week.Rules.IsPaused || week.Rules.IsFrozen(week.Now));
        return week.RecordAsync(outcome.Done ? action : $"{action}: refused ({outcome.Code}) {outcome.Detail}");
    }
}
