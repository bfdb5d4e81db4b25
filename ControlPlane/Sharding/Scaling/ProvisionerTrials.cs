using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Core.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Scaling;

/// <summary>Tries the fill or drain of a resize. A result is cached, since a resize can wait all day.</summary>
internal sealed class ProvisionerTrials(
    IFleet fleet, ResizePlanner planner, OwnServers own, IProvisioner provisioner, IMembership membership, ScalingJournal journal)
    : IResizeTrials
{
    private static readonly TimeSpan DueLifetime = TimeSpan.FromMinutes(5), EarlyLifetime = TimeSpan.FromMinutes(30);

    private (object Key, DateTimeOffset Until, (ResizeTrial?, string?) Result)? cached;

    public string? Caveat => membership.InspectionCaveat;

    public async Task<ResizeSituation> CompleteAsync(ResizeSituation situation, CancellationToken cancellation)
    {
        try
        {
            var servers = await own.ListAsync(situation.Basis.State, cancellation);
            var removable = new ResizeRules(situation.Basis.State, fleet.Capabilities)
                .Removable(servers, await provisioner.StopOrderAsync(cancellation));
            return situation with
            {
                Facts = situation.Facts with { Removable = removable.LastOrDefault().Primaries },
                Removable = removable,
                UnknownServer = own.HandedOver.Except(servers.Select(s => s.Name)).Except(journal.Record.Released).FirstOrDefault(),
            };
        }
        catch (ProvisionException e)
        {
            return situation with { Facts = situation.Facts with { ProvisionerFault = e.Message } };
        }
    }

    public async Task<(ResizeTrial? Trial, string? Obstacle)> RunAsync(
        ResizeSituation situation, SizeChange change, CancellationToken cancellation)
    {
        var (now, isDue) = (situation.Facts.Now, change.StartAt <= situation.Facts.Now);
        object key = (change.From, change.To, isDue, situation.Basis.State.Map.Epoch, situation.Facts.Settings);
        if (cached is { } known && known.Key.Equals(key) && now < known.Until)
        {
            return known.Result;
        }

        var result = change.To > change.From ? await FillAsync(situation, change, cancellation)
            : await DrainAsync(situation, change, cancellation);
        cached = isDue && result.Trial is null ? null : (key, now + (isDue ? DueLifetime : EarlyLifetime), result);
        return result;
    }

    private async Task<(ResizeTrial? Trial, string? Obstacle)> FillAsync(
        ResizeSituation situation, SizeChange change, CancellationToken cancellation)
    {
        var (basis, until) = (situation.Basis, change.Until + situation.Facts.Size.Lead);
        var cluster = ResizedCluster.Grown(basis.State, change.To - change.From, fleet.Capabilities.HasPrimaries);
        return await planner.PlanAsync(cluster, until, "", cancellation) is { Obstacle: null } moves
            ? (TrialOf(new PlanResize(change.From, change.To, basis.Replicas, []), moves, until), null)
            : (null, $"A scale-out to {situation.Facts.Nouns.Size(change.To)} would not help: no segment could move there.");
    }

    // The largest set of servers that can be emptied.
    private async Task<(ResizeTrial? Trial, string? Obstacle)> DrainAsync(
        ResizeSituation situation, SizeChange change, CancellationToken cancellation)
    {
        var (basis, why) = (situation.Basis, "The servers that can be stopped next hold more primaries than can go.");
        foreach (var (primaries, servers) in situation.Removable.Where(set => set.Primaries <= change.From - change.To).Reverse())
        {
            NodeId[] nodes = [.. servers.Select(server => server.Node)];
            var moves = await planner.PlanAsync(ResizedCluster.Shrunk(basis.State, nodes), change.Until, "", cancellation);
            if (moves is { Obstacle: null, Overload: null })
            {
                var resize = new PlanResize(change.From, change.From - primaries, basis.Replicas, [.. nodes]);
                return (TrialOf(resize, moves, change.Until), null);
            }

            why = $"No {situation.Facts.Nouns.Primary} is removed: {moves?.Obstacle ?? moves?.Overload}";
        }

        return (null, why);
    }

    private static ResizeTrial TrialOf(PlanResize resize, ResizeMoves moves, DateTimeOffset until) =>
        new(resize with { Moves = moves.Plan.Moves.Length }, moves.Findings with { PlannedUntil = until });
}
