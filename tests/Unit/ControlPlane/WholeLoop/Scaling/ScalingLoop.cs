using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Scaling;
using ShardConsole.ControlPlane.Sharding.Scaling.Core;
using ShardConsole.Shared.Cluster;
using ShardConsole.Shared.Plans;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

/// <summary>One minute of a run.</summary>
/// <param name="Servers">The servers that are paid for.</param>
/// <param name="Busiest">The load offered to the busiest primary, as a ratio of its capacity.</param>
internal readonly record struct ScalingMinute(DateTimeOffset At, int Servers, double Busiest)
{
    public bool IsOverloaded => Busiest > 0.9;
}

/// <summary>
/// Runs the product's whole path, from load reports to resizes, on a simulated fleet and a manual clock. Scaling and scale-in are on,
/// every server is handed over, and a policy approves every plan. All other settings are the defaults.
/// </summary>
internal sealed class ScalingLoop : IAsyncDisposable
{
    private const int ReportSeconds = 60;

    /// <summary>A migration enters at most one phase per step, so longer steps would make it slower than it is.</summary>
    private const int MoveSeconds = 2;

    private readonly ScalingSetup setup;
    private readonly FakeTimeProvider time;
    private readonly HostSettings settings;
    private readonly DataFolder folder;
    private List<FrameRow> untrained = [];
    private long sequence;

    private ScalingLoop(ScalingSetup setup)
    {
        (this.setup, time) = (setup, new FakeTimeProvider(setup.Start));
        folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-loop-").FullName, exclusive: false, setup.Postgres);
        Fleet = setup.CreateFleet(time);
        Servers = new SimulatedServers(Fleet, setup.Provisioning, time);
        using var flags = HostSettings.Load(new Dictionary<string, string?>
        {
            ["Fleet:Kind"] = "simulated",
            ["Jobs:ForecastMinutes"] = $"{setup.ForecastMinutes}",
            ["Forecasting:TimeZone"] = setup.TimeZone,
        });
        settings = HostSettings.Read(flags);
        (settings.Scaling.Allow, settings.Scaling.ScaleIn) = (true, true);
        settings.Scaling.HandedOver = string.Join(',', Fleet.Members.Select(member => member.Name));
        if (setup.Postgres is null)
        {
            DataRegistration.Migrate(folder);
        }

        Plane = new ManualPlane(settings, folder, Fleet, Servers, time);
    }

    public SimulatedFleet Fleet { get; }

    public SimulatedServers Servers { get; }

    public ManualPlane Plane { get; private set; }

    public List<ScalingMinute> Minutes { get; } = [];

    /// <summary>Restarts the control plane whenever a resize has made progress.</summary>
    public bool RestartsAfterEachStep { get; set; }

    /// <summary>Records incidents and the history of the servers.</summary>
    public bool RecordsTimeline { get; set; }

    /// <summary>The load reports of these nodes get lost.</summary>
    public Func<NodeId, bool> IsSilent { get; set; } = _ => false;

    public DateTimeOffset Now => time.GetUtcNow();

    public Resize? Active => Plane.Get<ScalingJournal>().Record.Active;

    public static async Task<ScalingLoop> StartAsync(ScalingSetup setup)
    {
        var loop = new ScalingLoop(setup);
        _ = loop.folder.Bind(loop.Fleet.Genesis.ClusterId, loop.Fleet.Genesis.SegmentCount);
        await loop.OpenAsync();
        loop.untrained = SimulatedHistory.Of(setup.Rates, setup.Start.AddDays(-setup.HistoryDays), setup.Start, hasFollowers: false);
        await loop.Plane.Get<HistoryStore>().WriteSourceAsync(loop.untrained, default);
        AutoApplyPolicy all = new("all", Enabled: true, MaxMoves: 1024, MaxBytes: long.MaxValue, MinConfidence: 0, MinGainMinutes: 0);
        await loop.ChangeAsync(values => values with { Policies = [all] });
        return loop;
    }

    public async Task ChangeAsync(Func<SettingsValues, SettingsValues> change)
    {
        if (await Plane.Get<SettingsStore>()
            .ChangeAsync(now => (change(now.Values), null), "root", "", null, default) is { Done: false } no)
        {
            throw new InvalidOperationException(no.Detail);
        }
    }

    /// <summary>Newest first.</summary>
    public Task<IReadOnlyList<PlanSummary>> PlansAsync() => Plane.Get<IPlanDesk>().ListAsync(default);

    /// <param name="isDone">Ends the run early. It is asked once a minute.</param>
    public async Task RunAsync(TimeSpan length, Func<bool>? isDone = null)
    {
        await TrainedModels.InstallAsync(untrained, Plane.Get<HistoryStore>(), settings.Forecasting, folder, Now);
        untrained = [];
        for (var end = Now + length; Now < end && isDone?.Invoke() != true;)
        {
            var (start, rates) = (Now, setup.Rates(Now.AddSeconds(ReportSeconds / 2)));
            await ServeAsync(rates, start.AddSeconds(ReportSeconds));
            await ReportAsync(start, rates);
            await (start.ToUnixTimeSeconds() % (60 * setup.ForecastMinutes) == 0 ? Plane.ForecastAsync() : Task.CompletedTask);
            await (start.ToUnixTimeSeconds() / 60 % setup.PlanMinutes == 0 ? Plane.PlanAsync() : Task.CompletedTask);
            await (RecordsTimeline ? Plane.RecordAsync() : Task.CompletedTask);
            await DriveAsync();
        }
    }

    /// <summary>Replaces the control plane by one that has only what was stored.</summary>
    public async Task RestartAsync()
    {
        await Plane.DisposeAsync();
        Plane = new ManualPlane(settings, folder, Fleet, Servers, time);
        await OpenAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Plane.DisposeAsync();
        DataRegistration.CloseConnections(folder.DatabasePath);
        folder.Dispose();
        Directory.Delete(folder.Path, recursive: true);
    }

    private async Task OpenAsync()
    {
        await Plane.Get<LoadIntake>().StartAsync(Fleet.Genesis.SegmentCount, ReportSeconds, default);
        using var threshold = Plane.Create<ThresholdDriver>();
        await threshold.UpdateAsync(default);
    }

    // The minute is judged by the placement at its start, before this minute's moves help.
    private async Task ServeAsync(double[] rates, DateTimeOffset until)
    {
        var busiest = SimulatedLoad.Demand(Fleet.State.Map, Fleet.Members, rates).Values.Max();
        Minutes.Add(new ScalingMinute(Now, Servers.Paid, busiest / ScalingSetup.Millicores));
        while (Now < until)
        {
            var isBusy = Active is { Step: not ResizeStep.Starting } || Fleet.State.Migrations.Any(move => !move.Phase.IsEnded());
            var step = isBusy ? TimeSpan.FromSeconds(MoveSeconds) : until - Now;
            time.Advance(step);
            Fleet.Advance(step.TotalSeconds);
            await (isBusy ? DriveAsync() : Task.CompletedTask);
        }
    }

    private async Task ReportAsync(DateTimeOffset start, double[] rates)
    {
        var state = Fleet.State;
        foreach (var report in new SimulatedLoad(Fleet.Options, (_, _) => rates, Fleet.Members, Fleet.SegmentBytes).Reports(
            state.ClusterId, state.Map, state.Migrations, state.Halted, start, start.ToUnixTimeMilliseconds(), 1000 * ReportSeconds,
            boot: 1, ++sequence).Where(report => !IsSilent(report.Node)))
        {
            if (await Plane.Get<LoadIntake>().AcceptAsync(report, default) is { Verdict: not IntakeVerdict.Taken } refusal)
            {
                throw new InvalidOperationException($"A report was refused: {refusal}");
            }
        }

        // Publishes the reports in the fleet's state.
        Fleet.Advance(0);
    }

    private async Task DriveAsync()
    {
        while (await Plane.DriveAsync())
        {
            await (RestartsAfterEachStep ? RestartAsync() : Task.CompletedTask);
        }
    }
}
