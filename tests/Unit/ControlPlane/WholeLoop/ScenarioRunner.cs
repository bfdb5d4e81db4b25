using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Contracts;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.WholeLoop;

/// <summary>Plays one scenario on a manual clock. Time passes in small steps only where that can change the result.</summary>
internal sealed class ScenarioRunner : IDisposable
{
    private const int QuietReportSeconds = 30;
    private const int ForecastSeconds = 300;
    private const double RolloutSeconds = 0.5;

    private readonly Scenario scenario;
    private readonly FakeTimeProvider time;
    private readonly Workload workload;
    private readonly SimulatedFleet fleet;
    private readonly ControlLoop loop;
    private readonly RunLog log;
    private readonly (ulong Boot, long Sequence)[] processes;
    private IReadOnlyList<PlanSummary> plans = [];
    private DateTimeOffset rolloutBusyUntil;

    public ScenarioRunner(Scenario scenario)
    {
        this.scenario = scenario;
        time = new FakeTimeProvider(Scenario.Zero.AddMinutes(scenario.From));
        workload = new Workload(scenario.Load, scenario.Cluster.Homes.Length, scenario.HasSlowNoise);
        log = new RunLog(scenario.Cluster.Nodes);
        processes = [.. Enumerable.Repeat((1UL, 0L), scenario.Cluster.Nodes)];
        fleet = scenario.Cluster.CreateFleet(time);
        loop = new ControlLoop(fleet, time);
    }

    private DateTimeOffset Now => time.GetUtcNow();

    private double Minute => Scenario.MinuteOf(Now);

    private bool IsRolloutBusy => Now < rolloutBusyUntil;

    private bool IsCopying => fleet.State.Migrations.Any(m => m.Phase < MigrationPhase.Retaining);

    public async Task<RunLog> RunAsync()
    {
        await loop.StartAsync(
            workload.History(Now.AddDays(-scenario.HistoryDays), Now, scenario.Cluster.Replicas > 1), Now, scenario.Event, scenario.Policy);
        log.AddOwners(fleet.State.Map.Owners);
        log.WorstAtStart = Utilisation(workload.Expected(Now)).Max();
        while (Minute < scenario.To)
        {
            // A forecast follows the first report after each five-minute boundary, when the last frame is complete.
            var start = Now;
            var isForecastDue = start.ToUnixTimeSeconds() % ForecastSeconds == 0;
            var rates = await ServeAsync(NextMultiple(isForecastDue || !IsQuiet() ? ControlLoop.ReportSeconds : QuietReportSeconds));
            await ReportAsync(start, rates);
            if (isForecastDue)
            {
                await loop.ForecastAsync();
            }

            if (Scenario.MinuteOf(start) == scenario.AcknowledgesAt)
            {
                await loop.AcknowledgeAsync();
            }

            await loop.PlanAsync();
            await RollOutAsync();
            log.AddView(Minute, loop.PredictedPeaks, loop.Alerts(plans));
        }

        log.WorstAtEnd = Utilisation(workload.Expected(Now)).Max();
        return log;
    }

    public void Dispose() => loop.Dispose();

    // No plan is about to act, no node is near its comfort zone, and no step in the load is recent or imminent.
    private bool IsQuiet()
    {
        var soon = Now.AddSeconds(QuietReportSeconds);
        var (before, after) = (Utilisation(workload.Expected(Now.AddMinutes(-2))), Utilisation(workload.Expected(soon)));
        return !IsRolloutBusy && !scenario.IsBursty && scenario.Keyless(Minute) == 0
            && !plans.Any(p => p.State is PlanState.Approved or PlanState.Running || (p.State == PlanState.Scheduled && p.StartAt <= soon))
            && after.Max() < 0.68
            && before.Zip(after, (a, b) => Math.Abs(a - b)).Max() < 0.1;
    }

    /// <summary>Lets time pass, and returns the mean request rates that were offered meanwhile.</summary>
    private async Task<double[]> ServeAsync(DateTimeOffset until)
    {
        var (mean, total) = (new double[Topology.Segments], until - Now);
        while (Now < until)
        {
            // A migration enters at most one phase per step, so long steps would make it slower than it is.
            var step = NextMultiple(IsRolloutBusy ? RolloutSeconds : ControlLoop.ReportSeconds) - Now;
            var rates = workload.Offered(Now + (step / 2));
            log.AddLoad(Minute, step.TotalSeconds, Utilisation(rates), IsCopying);
            for (var segment = 0; segment < mean.Length; segment++)
            {
                mean[segment] += rates[segment] * (step / total);
            }

            time.Advance(step);
            fleet.Advance(step.TotalSeconds);
            if (IsRolloutBusy && Now < until)
            {
                await RollOutAsync();
            }
        }

        return mean;
    }

    private async Task ReportAsync(DateTimeOffset start, double[] rates)
    {
        fleet.Resize(new SegmentId(0), Topology.TenantBytes + (long)(scenario.Growth(Minute) * 1e6));
        var (state, length) = (fleet.State, Now - start);
        var reports = new SimulatedLoad(fleet.Options, (_, _) => rates, fleet.Members, fleet.SegmentBytes).Reports(
            state.ClusterId, state.Map, state.Migrations, state.Halted, start + (length / 2), start.ToUnixTimeMilliseconds(),
            (int)length.TotalMilliseconds, boot: 0, sequence: 0);
        foreach (var (node, report) in reports.Index())
        {
            var (boot, sequence) = processes[node];
            var isSilent = scenario.IsSilent(node, Scenario.MinuteOf(start));
            processes[node] = isSilent && scenario.Restarts ? (boot + 1, 0) : (boot, sequence + 1);
            if (!isSilent)
            {
                var charged = WithKeyless(report, node == 0 ? scenario.Keyless(Minute) : 0);
                if (scenario.Scan?.Invoke(node, Scenario.MinuteOf(start)) is > 0 and var share)
                {
                    var cpu = Math.Min(Topology.NodeMillicores, report.Status.Use.CpuMillicores + (share * Topology.NodeMillicores));
                    charged = report with { Status = report.Status with { Use = report.Status.Use with { CpuMillicores = cpu } } };
                }

                await loop.AcceptAsync(charged with { Boot = boot, Sequence = sequence + 1 });
            }
        }

        // Publishes the reports in the fleet's state.
        fleet.Advance(0);
    }

    private static LoadReport WithKeyless(LoadReport report, double share)
    {
        var (use, millicores) = (report.Status.Use, share * Topology.NodeMillicores);
        var factor = 1 + (millicores * report.BucketMs / Math.Max(1, report.Segments.Sum(load => load.CpuMicros)));
        return report with
        {
            Segments = [.. report.Segments.Select(load => load with { CpuMicros = (long)(factor * load.CpuMicros) })],
            Status = report.Status with { Use = use with { CpuMillicores = use.CpuMillicores + millicores } },
        };
    }

    private async Task RollOutAsync()
    {
        await loop.RollOutAsync();
        var going = Going(plans);
        plans = await loop.PlansAsync();
        log.AddPlans(Minute, plans);
        log.AddOwners(fleet.State.Map.Owners);
        if (!going.SequenceEqual(Going(plans)) || IsCopying)
        {
            rolloutBusyUntil = Now.AddSeconds(2);
        }
    }

    private static IEnumerable<(string, PlanState)> Going(IEnumerable<PlanSummary> plans) =>
        plans.Where(p => p.State is PlanState.Approved or PlanState.Scheduled or PlanState.Running).Select(p => (p.Id, p.State));

    private double[] Utilisation(double[] rates)
    {
        var demand = SimulatedLoad.Demand(fleet.State.Map, fleet.Members, rates);
        return [.. fleet.Members.Select(member => demand[member.Id] / Topology.NodeMillicores)];
    }

    private DateTimeOffset NextMultiple(double seconds)
    {
        var ticks = TimeSpan.FromSeconds(seconds).Ticks;
        return Now.AddTicks(ticks - (Now.UtcTicks % ticks));
    }
}
