using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.WholeLoop;
using ShardConsole.Unit.ControlPlane.WholeLoop.Control;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Bench.Weeks;

/// <summary>Who approves the plans.</summary>
internal enum Way
{
    Policy,
    Person,
    Watching,
}

/// <summary>Runs the product's whole loop through one week, with default settings.</summary>
internal sealed class WeekRun : IAsyncDisposable
{
    /// <summary>To save time, the control step runs only after a forecast once all servers have been this idle for this long.</summary>
    private const double CalmUtilisation = 0.6, CalmSeconds = 120;

    private const int ForecastSeconds = 300;

    private readonly WeekCase week;
    private readonly Way way;
    private readonly ControlWorld world;
    private readonly WeekMeter meter;
    private readonly Proposals proposals;
    private readonly Predictions predictions;
    private readonly FakeTimeProvider time;
    private readonly DataFolder folder;
    private readonly ManualPlane plane;
    private readonly List<(DateTimeOffset At, string Text)> harms = [];
    private double notedHarm;
    private int rolledOut;
    private int observed;
    private int busyAt;

    public WeekRun(WeekCase week, Way way)
    {
        (this.week, this.way, world, time) = (week, way, new(week), new(week.Origin));
        meter = new(world);
        (proposals, predictions) = (new(world), new(world, meter));
        folder = DataFolder.Open(Directory.CreateDirectory(Path.Combine(Peer.Folder, Path.GetRandomFileName())).FullName, exclusive: false);
        DataRegistration.Migrate(folder);
        using var flags = HostSettings.Load(new Dictionary<string, string?>
        {
            ["Fleet:Kind"] = "simulated",

            // Only people read why a segment stays.
            ["Planning:MaxRefusals"] = "0",
        });
        plane = new(HostSettings.Read(flags), folder, world.Engine.Fleet, null, time);
    }

    public string Name => WeeksReport.KeyOf(week, way);

    /// <summary>Receives a line for each change of a plan's state, and for each ten slow seconds.</summary>
    public Action<string>? Trace { get; init; }

    /// <summary>The run disposes them. Without them, it forecasts from the load that it has measured.</summary>
    public WeekForecasts? Forecasts { get; init; }

    private PlanStore Plans => plane.Get<PlanStore>();

    public async Task<WeekScore> PlayAsync()
    {
        await PrepareAsync();
        for (var moved = 0; world.TryStep(); moved = world.Score.Moves)
        {
            time.SetUtcNow(world.Now);
            if (world.Score.Moves > moved)
            {
                await RollOutAsync();
            }

            if (world.IsPolled)
            {
                meter.Poll();
                NoteHarm();
                await PollAsync();
            }
        }

        await TraceAsync();
        return predictions.AddTo(proposals.AddTo(meter.Score));
    }

    public async ValueTask DisposeAsync()
    {
        Forecasts?.Dispose();
        await plane.DisposeAsync();
        DataRegistration.CloseConnections(folder.DatabasePath);
        folder.Dispose();
        Directory.Delete(Path.GetDirectoryName(folder.DatabasePath)!, recursive: true);
    }

    private async Task PrepareAsync()
    {
        _ = folder.Bind(world.Engine.Fleet.State.ClusterId, world.Owners.Length);

        // Only pages read the history's frames of ten seconds and of a minute, so none are kept.
        await plane.Get<LoadIntake>().StartAsync(world.Owners.Length, HistoryTier.FiveMinutes.Seconds(), default);
        using var threshold = plane.Create<ThresholdDriver>();
        await threshold.UpdateAsync(default);
        if (way == Way.Policy)
        {
            ProductRun.Require(await plane.Get<SettingsStore>()
                .ChangeAsync(now => (now.Values with { Policies = [ProductRun.Policy] }, null), "root", "", null, default));
        }

        double[] Rates(DateTimeOffset at) => Array.ConvertAll(
            week.DemandAt((at - week.Origin).TotalSeconds, world.Owners).Segments, load => 1000 * load / SimulatedLoad.MicrosPerRequest(1));
        var frames = SimulatedHistory.Of(Rates, week.Origin.AddDays(-week.KnownDays), week.Origin, week.Layout.HasFollowers);
        await plane.Get<HistoryStore>().WriteSourceAsync(frames, default);
        await ForecastAsync();
    }

    private async Task ForecastAsync()
    {
        if (Forecasts is null)
        {
            await plane.ForecastAsync();
            return;
        }

        await plane.Get<LoadIntake>().FlushAsync(default);
        await plane.Get<ForecastStore>().SaveAsync(Forecasts.Next(), default);
    }

    private async Task PollAsync()
    {
        foreach (var report in world.Engine.Poll())
        {
            if (await plane.Get<LoadIntake>().AcceptAsync(report, default) is { Verdict: not IntakeVerdict.Taken } refusal)
            {
                throw new InvalidOperationException($"A report was refused: {refusal}");
            }
        }

        var isForecastDue = world.Second % ForecastSeconds == 0;
        if (isForecastDue)
        {
            await ForecastAsync();
        }

        busyAt = meter.Highest > CalmUtilisation || world.IsMoving ? world.Second : busyAt;
        if (!isForecastDue && world.Second - busyAt > CalmSeconds && Plans.Version == rolledOut)
        {
            return;
        }

        await plane.ControlAsync();
        if (way == Way.Watching && isForecastDue && plane.Get<ScoreKeeper>().Newest is { } board)
        {
            predictions.Observe(board);
        }

        if (way == Way.Person && meter.IsVisit)
        {
            await ApproveAsync();
        }

        if (Plans.Version != rolledOut || await Plans.HasAnyAsync(PlanStates.Going, default))
        {
            await RollOutAsync();
        }

        if (Plans.Version != observed)
        {
            observed = Plans.Version;
            proposals.Observe(await Plans.InAsync([PlanState.Proposed], default));
        }
    }

    // A plan that the product refuses as stale stays unapproved, as it would for a person.
    private async Task ApproveAsync()
    {
        foreach (var plan in await Plans.InAsync([PlanState.Proposed], default))
        {
            _ = await plane.Get<IPlanDesk>().ApproveAsync(plan.Id, plan.Etag, null, "ann", "", default);
        }
    }

    // The real rollout takes several turns a second.
    private async Task RollOutAsync()
    {
        for (var turn = 0; turn == 0 || (turn < 4 && Plans.Version != rolledOut); turn++)
        {
            rolledOut = Plans.Version;
            await plane.RollOutAsync();
        }
    }

    private void NoteHarm()
    {
        if (Trace is not null && world.Score.Harm >= notedHarm + 10)
        {
            notedHarm = world.Score.Harm;
            var loads = world.Used.Select((used, server) => $"{100 * used.All / world.Cluster.Capacities[server]:0}");
            harms.Add((time.GetUtcNow(), $"harm {notedHarm:0} at {string.Join(' ', loads)} %"));
        }
    }

    private async Task TraceAsync()
    {
        var plans = Trace is null ? [] : await Plans.QueryAsync(all => all, default);
        var changes = plans.SelectMany(plan => plan.Log.Select(entry => (entry.At, Text: $"{plan.Id[..4]} {entry.State}: {entry.Reason}")));
        foreach (var (at, text) in harms.Concat(changes).OrderBy(line => line.At))
        {
            Trace!($"{at - week.Origin:d\\.hh\\:mm\\:ss} {text}");
        }
    }
}
