using ShardConsole.ControlPlane.Api.Configuration;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.ControlPlane.Platform.Tables;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Script;

/// <summary>Adds and removes constraints, through the settings or a configuration file.</summary>
internal sealed class ConstraintActions(Week week)
{
    private int constraints;

    /// <summary>The former addresses of servers that no constraint has named.</summary>
    public List<string> OutdatedNames { get; } = [];

    private ISettingsDesk Desk => week.Plane.Get<ISettingsDesk>();

    /// <summary>Forbids a move that an open plan has yet to make, if there is one.</summary>
    public async Task ForbidAsync()
    {
        var plan = week.Book.All.LastOrDefault(plan => plan.IsOpen && plan.Summary.Moves > 0);
        var detail = plan is null ? null : await week.Plane.Plans.FindAsync(plan.Id, default);
        var move = detail?.Moves.LastOrDefault(move => move.Outcome is null);
        var servers = week.ListedServers;
        var target = servers.FirstOrDefault(server => week.Cluster.IdOf(server) == move?.ToNode, week.Random.Pick(servers));
        week.Story.Reach(Situation.ConstraintAgainstOpenPlan, move is not null);
        await week.Random.OneOfAsync(
            (1, () => AddAsync(Restriction.Pin, [move?.Move.Segment.Value ?? week.Random.Next(WeekShape.Segments)])),
            (1, () => AddAsync(Restriction.Exclude, [target])), (move is null ? 0 : 1, () => RelateAsync(plan!)));
    }

    /// <summary>Ties a segment that a plan has yet to move to another: of the same plan, of its source, or of its target.</summary>
    public async Task RelateAsync(KnownPlan plan)
    {
        var moves = (await week.Plane.Plans.FindAsync(plan.Id, default))!.Moves;
        if (moves.LastOrDefault(move => move.Outcome is null) is not { } last)
        {
            return;
        }

        var (segment, isRunning) = ((int)last.Move.Segment.Value, plan.Summary.State == PlanState.Running);
        var planned = moves.Select(move => (int)move.Move.Segment.Value).ToList();
        var staying = Enumerable.Range(0, WeekShape.Segments).Except(planned).ToList();
        Task TieAsync(Restriction kind, IEnumerable<int> others, Situation? situation = null)
        {
            if (others.Except([segment]).ToList() is not { Count: > 0 } choices)
            {
                return Task.CompletedTask;
            }

            if (situation is { } reached)
            {
                week.Story.Reach(reached);
            }

            return AddAsync(kind, [segment, week.Random.Pick(choices)]);
        }

        // If one segment of a group can no longer move, the others have to stay with it.
        async Task GroupAsync()
        {
            await TieAsync(Restriction.Together, planned.Where(other => week.Cluster.ShardOf(other) == week.Cluster.ShardOf(segment)));
            if (isRunning && week.Random.Chance(0.6))
            {
                week.Story.Reach(Situation.GroupPinnedWhileRunning);
                await AddAsync(Restriction.Pin, [segment]);
            }
        }

        await week.Random.OneOfAsync(
            (2, () => TieAsync(
                Restriction.Apart, staying.Where(other => week.Cluster.IdOf(week.Cluster.LeaderOf(other)) == last.ToNode),
                isRunning ? Situation.ApartAgainstRunningPlan : Situation.ApartAgainstWaitingPlan)),
            (2, () => TieAsync(
                Restriction.Together, staying.Where(other => week.Cluster.ShardOf(other) == week.Cluster.ShardOf(segment)),
                isRunning ? Situation.TogetherAgainstRunningPlan : Situation.TogetherAgainstWaitingPlan)),
            (1, () => TieAsync(Restriction.Apart, planned)), (2, GroupAsync));
    }

    public async Task<Constraint> AddAsync(Restriction kind, IReadOnlyList<int> members)
    {
        var constraint = new Constraint($"keep-{++constraints}", kind, members);
        var (action, refusal) = await (kind == Restriction.Exclude
            ? SubmitAsync(constraint.Name, kind, [], [.. members.Select(week.Cluster.NameOf)])
            : SubmitAsync(constraint.Name, kind, members, []));
        if (refusal is null)
        {
            week.Rules = week.Rules with { Constraints = [.. week.Rules.Constraints, constraint] };
        }
        else
        {
            week.Story.Fail("a valid constraint is refused", $"{action}: {refusal}");
        }

        await week.RecordAsync(action);
        return constraint;
    }

    public async Task ExcludeUnknownAsync()
    {
        var name = $"keep-{++constraints}";
        var known = week.Cluster.NameOf(week.Random.Pick(week.ListedServers));
        var unknown = week.Random.Pick([known + "0", "localhost:6379", $"{week.Plane.Queries.Shards()[0].Id}", .. OutdatedNames]);
        var (action, refusal) = await SubmitAsync(name, Restriction.Exclude, [], week.Random.Chance(0.3) ? [known, unknown] : [unknown]);
        week.Story.Reach(Situation.UnknownName);
        week.Story.Tell(refusal is null ? action : $"{action}: refused. {refusal}");
        if (refusal is null)
        {
            week.Story.Fail("a constraint with an unknown name is accepted", action);
            await RemoveAsync(name);
        }
        else if (!refusal.Contains(unknown, StringComparison.Ordinal))
        {
            week.Story.Fail("the refusal of an unknown name does not name it", refusal);
        }
    }

    public async Task RemoveAllAsync()
    {
        foreach (var constraint in week.Rules.Constraints)
        {
            await RemoveAsync(constraint.Name);
        }
    }

    private async Task RemoveAsync(string name)
    {
        var values = Desk.Current().Values;
        values = values with { Constraints = [.. values.Constraints.Where(rule => rule.Name != name)] };
        var outcome = await Desk.SaveAsync(values, null, "root", "", default);
        Assert.True(outcome.Done, outcome.Detail);
        week.Rules = week.Rules with { Constraints = [.. week.Rules.Constraints.Where(constraint => constraint.Name != name)] };
        await week.RecordAsync($"remove the constraint {name}");
    }

    private async Task<(string Action, string? Refusal)> SubmitAsync(
        string name, Restriction kind, IReadOnlyList<int> segments, IReadOnlyList<string> nodes)
    {
        var members = nodes.Count > 0
            ? $"nodes: [{string.Join(", ", nodes.Select(node => $"\"{node}\""))}]"
            : $"segments: [{string.Join(", ", segments)}]";
        var item = $"{{name: {name}, kind: {kind.ToString().ToLowerInvariant()}, {members}}}";
        if (week.Random.Chance(0.5))
        {
            var rule = new ConstraintRule(name, Enum.Parse<ConstraintKind>($"{kind}"), true, segments, nodes);
            var values = Desk.Current().Values;
            var outcome = await Desk.SaveAsync(values with { Constraints = [.. values.Constraints, rule] }, null, "root", "", default);
            return ($"save the constraint {item}", outcome.Done ? null : outcome.Detail);
        }

        try
        {
            await week.Plane.Get<ConfigApplier>().ApplyAsync(new ConfigurationBody($"constraints:\n  - {item}\n"), "root", default);
            return ($"apply the constraint {item}", null);
        }
        catch (InputException refusal)
        {
            return ($"apply the constraint {item}", refusal.Message);
        }
    }
}
