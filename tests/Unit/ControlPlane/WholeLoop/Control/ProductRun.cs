using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Simulated.Core;
using ShardConsole.ControlPlane.Hosting;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.ControlPlane.Prediction.Calendar;
using ShardConsole.ControlPlane.Prediction.Scores;
using ShardConsole.ControlPlane.Sharding.Approval;
using ShardConsole.Unit.ControlPlane.WholeLoop.Scaling;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.Control;

/// <summary>Runs the product's whole loop in a <see cref="ControlWorld"/>, with a horizon of two hours and the manual's policy.</summary>
internal sealed class ProductRun : IAsyncDisposable
{
    private const int HistoryDays = 4, Day = 86_400, ForecastSeconds = 300;

    /// <summary>To save time, the control step skips polls once nothing has changed for a while, and forecasts thin out.</summary>
    private const int SteadySeconds = 90, SteadyStepSeconds = 30, LateSeconds = 1200, LateForecastSeconds = 900;

    public static readonly AutoApplyPolicy Policy = new("small moves", true, 20, 1_000_000_000, 0.6, 5, ["load", "reactive"])
    {
        MaxBytesPerDay = 10_000_000_000,
    };

    private readonly ControlCase situation;
    private readonly FakeTimeProvider time;
    private readonly HostSettings settings;
    private readonly DataFolder folder;
    private int rolledOut;
    private int movedAt = -Day;

    /// <param name="path">An empty folder, or a copy of one that was prepared for the same cluster and foresight.</param>
    public ProductRun(ControlCase situation, string path)
    {
        (this.situation, World, time) = (situation, new(situation), new(ControlCase.Zero.AddSeconds(situation.Start)));
        folder = DataFolder.Open(path, exclusive: false);
        using var flags = HostSettings.Load(new Dictionary<string, string?>
        {
            ["Fleet:Kind"] = "simulated",
            ["Scoring:HorizonHours"] = "2",

            // Only people read why a segment stays.
            ["Planning:MaxRefusals"] = "0",
        });
        settings = HostSettings.Read(flags);
        if (!File.Exists(folder.DatabasePath))
        {
            DataRegistration.Migrate(folder);
        }

        Plane = new(settings, folder, World.Engine.Fleet, null, time);
    }

    public ControlWorld World { get; }

    public ManualPlane Plane { get; private set; }

    /// <summary>Stores the policy, the history and the trained forecast.</summary>
    public async Task PrepareAsync()
    {
        _ = folder.Bind(WorldFleet.ClusterId, World.Owners.Length);
        await OpenAsync();
        Require(await Plane.Get<SettingsStore>()
            .ChangeAsync(now => (now.Values with { Policies = [Policy] }, null), "root", "", null, default));
        if (situation.Foresight == Foresight.NoHistory)
        {
            return;
        }

        var days = situation with { Rises = situation.Foresight == Foresight.Learned ? [situation.Foretold!] : [] };
        var (random, drift, now) = (Draws.From(situation.Cluster.Number, 4), 1.0, time.GetUtcNow());
        double[] Rates(DateTimeOffset at)
        {
            drift = double.Lerp(drift, random.Noise(0.1), 0.1);
            var demand = days.DemandAt((((at - ControlCase.Zero).TotalSeconds % Day) + Day) % Day).Segments;
            return Array.ConvertAll(demand, load => 1000 * load * drift * random.Noise(0.04) / SimulatedLoad.MicrosPerRequest(1));
        }

        var frames = SimulatedHistory.Of(Rates, now.AddDays(-HistoryDays), now, hasFollowers: false);
        await Plane.Get<HistoryStore>().WriteSourceAsync(frames, default);
        await TrainedModels.InstallAsync(frames, Plane.Get<HistoryStore>(), settings.Forecasting, folder, now);
    }

    /// <param name="afterPoll">Runs after the control plane has acted on each poll.</param>
    public async Task PlayAsync(Func<Task>? afterPoll = null)
    {
        await OpenAsync();
        await AnnounceAsync();
        for (var moved = 0; World.TryStep(); moved = World.Score.Moves)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            if (World.Score.Moves > moved)
            {
                movedAt = World.Second;
                await RollOutAsync();
            }

            if (World.IsPolled)
            {
                await PollAsync();
                await (afterPoll?.Invoke() ?? Task.CompletedTask);
            }
        }
    }

    public async Task RestartAsync()
    {
        await Plane.DisposeAsync();
        Plane = new(settings, folder, World.Engine.Fleet, null, time);
        await OpenAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Plane.DisposeAsync();
        DataRegistration.CloseConnections(folder.DatabasePath);
        folder.Dispose();
    }

    public static void Require(Outcome outcome)
    {
        if (!outcome.Done)
        {
            throw new InvalidOperationException(outcome.Detail);
        }
    }

    private async Task OpenAsync()
    {
        if (Plane.Get<LoadIntake>() is { IsStarted: false } intake)
        {
            // Only pages read the history's frames of ten seconds, so none are kept.
            await intake.StartAsync(World.Owners.Length, HistoryTier.Minute.Seconds(), default);
            using var threshold = Plane.Create<ThresholdDriver>();
            await threshold.UpdateAsync(default);
        }
    }

    private async Task AnnounceAsync()
    {
        if (situation is not { Foresight: Foresight.Announced, Foretold: { } rise })
        {
            return;
        }

        var pulse = rise.Pulses(situation.Cluster).Single();
        var scope = rise.On == RiseOn.Cluster ? "all" : $"segments {string.Join(',', pulse.Segments.Order())}";
        var factor = Math.Min(1000, 1 + (pulse.Load / pulse.Segments.Sum(segment => situation.Cluster.Usual[segment])));
        var announced =
            new EventInput("sale", $"once {ControlCase.Zero:yyyy-MM-dd HH:mm}", Math.Ceiling(rise.Seconds / 60), "UTC", scope, factor);
        Require(await Plane.Get<EventDesk>().AddAsync(announced, "root", default));
    }

    private async Task PollAsync()
    {
        foreach (var report in World.Engine.Poll())
        {
            if (await Plane.Get<LoadIntake>().AcceptAsync(report, default) is { Verdict: not IntakeVerdict.Taken } refusal)
            {
                throw new InvalidOperationException($"A report was refused: {refusal}");
            }
        }

        var polledAt = World.Second - situation.PollSeconds;
        if (polledAt % (polledAt > LateSeconds ? LateForecastSeconds : ForecastSeconds) == 0)
        {
            await Plane.ForecastAsync();
        }

        var changedAt = situation.Pulses.Select(pulse => pulse.From).Where(at => at <= World.Second).Append(movedAt).Max();
        if (World.Second - changedAt > SteadySeconds && polledAt % SteadyStepSeconds != 0)
        {
            return;
        }

        await Plane.ControlAsync();
        if (Plane.Get<PlanStore>().Version != rolledOut || Plane.Get<ScoreKeeper>().AfterPlan is not null)
        {
            await RollOutAsync();
        }
    }

    // The real rollout takes several turns a second.
    private async Task RollOutAsync()
    {
        for (var turn = 0; turn == 0 || (turn < 4 && Plane.Get<PlanStore>().Version != rolledOut); turn++)
        {
            rolledOut = Plane.Get<PlanStore>().Version;
            await Plane.RollOutAsync();
        }
    }
}
