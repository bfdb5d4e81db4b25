using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Load.Clients;
using ShardConsole.ControlPlane.Platform.Runtime;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Shared.Cluster;

namespace ShardConsole.ControlPlane.Sharding.Rollout;

/// <summary>Stores with each plan what the clients of its nodes saw before, during and after its moves.</summary>
internal sealed class ClientEffectRecorder(
    PlanStore plans, IFleet fleet, ClientHistory history, ModelClock clock, TimeProvider realTime, ClientTroubleMonitor troubles,
    ILogger<ClientEffectRecorder> log)
    : BackgroundService
{
    private const int MostNodes = 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    private volatile bool isDue = true;

    /// <summary>Updates the plans that run or have just ended, and returns whether there is one, or a trouble lasts.</summary>
    public async Task<bool> TurnAsync(CancellationToken cancellation)
    {
        var (window, now, isOpen) = (clock.ToModel(Window), clock.GetUtcNow(), false);
        foreach (var plan in await plans.ListAsync(cancellation))
        {
            var end = plan.Moves.All(move => move.Outcome is not null) ? plan.Moves.Max(move => move.EndedAt) ?? now : now;
            if (plan.Plan.Moves.IsEmpty || plan.Damage is not null || plan.Moves.Min(
                m => m.StartedAt) is not { } start || now > end + window)
            {
                continue;
            }

            isOpen = true;
            List<ClientEffect> effects = [.. NodesOf(plan).Select(node => EffectOf(node, plan, start, end, window))];
            if (!effects.SequenceEqual(plan.Findings.Clients) && effects.Exists(effect => (effect.Before ?? effect.During) is not null))
            {
                await plans.UpdateFindingsAsync(plan.Id, findings => findings with { Clients = effects }, null, cancellation);
            }
        }

        return await troubles.TurnAsync(cancellation) || isOpen;
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => SteadyWork.KeepAsync(WorkAsync, log, realTime, stoppingToken);

    private async Task WorkAsync(CancellationToken stopping)
    {
        void OnChanged() => isDue = true;

        plans.Changed += OnChanged;
        try
        {
            using var timer = new PeriodicTimer(Period, realTime);

            // A stored trouble has to suspend policies before the first of them acts.
            await troubles.TurnAsync(stopping);
            for (var isOpen = true; await timer.WaitForNextTickAsync(stopping);)
            {
                if (fleet.Capabilities.ServesClients && (isOpen || isDue))
                {
                    isDue = false;
                    isOpen = await TurnAsync(stopping);
                }
            }
        }
        finally
        {
            plans.Changed -= OnChanged;
        }
    }

    // A primary that a move has deposed stays on the plan.
    private IEnumerable<Member> NodesOf(StoredPlan plan) => plan.Plan.Moves.Select(m => m.From).Concat(plan.Plan.Moves.Select(m => m.To))
        .Select(fleet.State.LeaderOf)
        .Union(fleet.State.Nodes.Where(node => plan.Findings.Clients.Any(effect => effect.Node == node.Member.Name)).Select(n => n.Id))
        .Select(node => fleet.State.Find(node)?.Member).OfType<Member>().Take(MostNodes);

    // The history is lost with a restart, and a long plan outlasts it. What was stored by then stays.
    private ClientEffect EffectOf(Member node, StoredPlan plan, DateTimeOffset start, DateTimeOffset end, TimeSpan window)
    {
        var samples = history.Of(node.Id).Select(s => s with { From = clock.ToModel(s.From), To = clock.ToModel(s.To) }).ToList();
        var stored = plan.Findings.Clients.FirstOrDefault(effect => effect.Node == node.Name);
        return new ClientEffect(
            node.Name, stored?.Before ?? ClientFigures.Of(samples.FindAll(s => s.To <= start && s.To > start - window)),
            ClientFigures.Of(samples.FindAll(s => s.To > start && s.From < end)) ?? stored?.During,
            ClientFigures.Of(samples.FindAll(s => s.From >= end)) ?? stored?.After);
    }
}
