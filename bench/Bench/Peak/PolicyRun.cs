namespace ShardConsole.Bench;

/// <summary>One replay on a fresh cluster under one policy.</summary>
/// <param name="capacity">Requests per second that use up a primary's quota.</param>
internal sealed class PolicyRun(PeakSettings settings, PeakSeries series, double capacity)
{
    public const string None = "none";
    public const string Rebalance = "rebalance";
    public const string Reactive = "reactive";
    public const string Ahead = "ahead";

    /// <summary>Steady load before the replay while a control plane learns what a request costs and imports the history.</summary>
    private const double LeadInSeconds = 35;

    /// <summary>The part of the lead-in before the import.</summary>
    private const double PricingSeconds = 8;

    private const double UnwatchedLeadInSeconds = 3;

    private readonly TimeProvider time = TimeProvider.System;

    public static IReadOnlyList<string> Policies { get; } = [None, Rebalance, Reactive, Ahead];

    private double StepSeconds => (double)PeakSeries.StepSeconds / settings.Clock;

    public async Task<PolicyResult> RunAsync(string policy)
    {
        using var cleanup = new Cleanup();
        var watched = policy is Reactive or Ahead;
        var cluster = PeakCluster.Start(settings, watched, cleanup);
        var tenants = await Tenants.CreateAsync(cluster);
        var load = cleanup.Add(new PooledLoad(cluster, tenants, settings.Connections));
        var warmUp = Calibration.WarmUpAsync(settings, load);
        var console = watched ? await PeakConsole.BalanceAsync(cluster, settings, cleanup) : null;
        await warmUp;

        // Each step of the replay fills one of the control plane's buckets.
        var timeline = new Timeline(console?.NextBucket(LeadInSeconds) ?? time.GetUtcNow().AddSeconds(UnwatchedLeadInSeconds));

        // The lead-in repeats the history's last step, so that the control plane sees nothing of the replayed day early.
        var leadIn = Schedule.Steady([.. series.History.Select(loads => loads[^1])], capacity, timeline.Now, 0);
        var replay = load.RunAsync(leadIn.Concat(Schedule.Replay(series, capacity, settings.Clock)), timeline.Zero);
        var acting = console is not null ? BalanceAsync(console, timeline, policy == Ahead ? tenants : null)
            : policy == Rebalance ? RebalanceAsync(cluster, timeline)
            : Task.FromResult<string[]>([]);
        await timeline.UntilAsync(-2);
        var quota = cleanup.Add(cluster.Limit(settings));
        var millicores = await timeline.MillicoresAsync(cluster, 0, settings.Hours, 3600.0 / settings.Clock);
        var (samples, notes) = (await replay, await acting);

        var plans = console is null ? [] : await console.PlansAsync();
        foreach (var plan in plans)
        {
            Console.Error.WriteLine($"plan: {plan.Reason}");
        }

        var lost = await tenants.CountLostAsync(cluster, load.Acknowledged);
        return new PolicyResult(policy, samples, load.Relocations, millicores, load.Errors, load.Acknowledged.Cast<long>().Sum(), lost)
        {
            Quota = quota.Description,
            Plans = plans,
            ModelStart = console?.Clock.ToModel(timeline.Start) ?? default,
            Notes = [.. notes, .. console is null ? [] : await console.RefusalsAsync()],
        };
    }

    private async Task<string[]> BalanceAsync(PeakConsole console, Timeline timeline, Tenants? withHistory)
    {
        string[] notes = [];
        if (withHistory is not null)
        {
            var path = Path.Combine(Peer.Folder, "history.csv");
            var end = console.Clock.ToModel(timeline.Start);
            var amplify = await Task.Run(() => HistoryLog.Write(path, series.History, withHistory, capacity * StepSeconds, end));
            await timeline.UntilAsync(PricingSeconds - LeadInSeconds);
            await console.ImportAsync(path, amplify);
            var now = timeline.Now;
            notes = [$"first forecast from the history: {Math.Abs(now):0} s {(now < 0 ? "before" : "after")} the replay began"];
        }

        await timeline.UntilAsync(0);
        await console.ApplyPolicyAsync(settings.Checkout);
        await console.StartPlanningAsync();
        return notes;
    }

    // Once ahead of the peak and once in it, as an operator would.
    private async Task<string[]> RebalanceAsync(PeakCluster cluster, Timeline timeline)
    {
        await timeline.UntilAsync(0);
        var early = cluster.Rebalance();
        await timeline.UntilAsync(series.PeakStart * StepSeconds);
        return [$"at the start: {early}", $"at the peak: {cluster.Rebalance()}"];
    }
}
