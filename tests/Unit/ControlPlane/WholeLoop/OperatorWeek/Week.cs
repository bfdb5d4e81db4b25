using Microsoft.Extensions.Time.Testing;
using ShardConsole.ControlPlane.Load.History;
using ShardConsole.ControlPlane.Load.Intake;
using ShardConsole.ControlPlane.Platform.Data;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Checks;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Clusters;
using ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;
using ShardConsole.Unit.Support;

namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek;

/// <summary>One seed's cluster, control plane and model. It moves the clock, and checks the product after each poll.</summary>
internal sealed class Week : IAsyncDisposable
{
    /// <summary>Several times what a week needs. Work that never ends would be polled for days.</summary>
    private const int MostPolls = 2000, MostPlans = 80;

    private static readonly TimeSpan ForecastPeriod = TimeSpan.FromMinutes(10);

    private readonly FakeTimeProvider time;
    private readonly DataFolder folder;
    private readonly StartCheck starts;
    private readonly EndCheck ends;
    private DateTimeOffset forecastAt;
    private int polls;

    public Week(int seed)
    {
        Random = new Random(seed);
        Shape = WeekShape.Draw(seed, Random);
        time = new FakeTimeProvider(Shape.Start);
        (Story, Rules) = (new Story(time), new Rules(Shape.Mode));
        Cluster = Shape.Engine == Engine.Valkey ? new ValkeyCluster(Shape, time) : new NodeCluster(Shape, time);
        Load = new WeekLoad(0.22 * WeekShape.Millicores * Shape.Size);
        folder = DataFolder.Open(Directory.CreateTempSubdirectory("shardconsole-week-").FullName, exclusive: false);
        File.WriteAllBytes(folder.DatabasePath, EmptyDatabase.Bytes);
        Plane = new WeekPlane(Cluster, Rules.Mode, folder, time, Story);
        (Book, starts, ends, Waits) = (new PlanBook(this), new StartCheck(this), new EndCheck(this), new WaitCheck(this));
        ScaleIns = new ScaleInCheck(this);
    }

    public Random Random { get; }

    public WeekShape Shape { get; }

    public Story Story { get; }

    public ModelCluster Cluster { get; }

    public WeekLoad Load { get; }

    public PlanBook Book { get; }

    public WaitCheck Waits { get; }

    public ScaleInCheck ScaleIns { get; }

    public WeekPlane Plane { get; private set; }

    public Rules Rules { get; set; }

    public DateTimeOffset Now => time.GetUtcNow();

    /// <summary>The polls since the control plane started, a server failed or returned, or the members changed.</summary>
    public int SteadyPolls { get; set; }

    /// <summary>The members that the console lists. One that has only just joined is not among them.</summary>
    public List<int> ListedServers => [.. Cluster.Servers.IntersectBy(Plane.Queries.Nodes().Select(node => node.Id), Cluster.IdOf)];

    public async Task OpenAsync()
    {
        (SteadyPolls, forecastAt) = (0, default);
        await Cluster.OpenAsync(Plane);
        await Plane.OpenAsync();
        await TickAsync();
    }

    /// <summary>Replaces the control plane by one that has only what was stored.</summary>
    public async Task RestartAsync(Mode mode)
    {
        await Plane.Get<LoadIntake>().FlushAsync(default);
        await Plane.DisposeAsync();
        Rules = Rules with { Mode = mode };
        Plane = new WeekPlane(Cluster, mode, folder, time, Story);
        await OpenAsync();
    }

    /// <summary>Records an action or an event, and checks what the plans say before the control plane's next turn.</summary>
    public async Task RecordAsync(string line)
    {
        Story.Tell(line);
        Book.Disturb();
        await Book.ReadAsync();
        await starts.CheckAsync(isDirect: true);
        await Waits.CheckAfterActionAsync();
    }

    public Task TickAsync()
    {
        time.Advance(WeekShape.Step);
        return PollAsync();
    }

    /// <summary>Lets time pass. It polls at each step while work goes on, and otherwise only when a plan may become due.</summary>
    public async Task RunUntilAsync(DateTimeOffset end, Func<bool>? isDone = null)
    {
        while (Now < end && isDone?.Invoke() != true)
        {
            var idle = NextPoll(end) - Now - WeekShape.Step;
            if (idle > TimeSpan.Zero)
            {
                time.Advance(idle);
                Cluster.Idle(idle);
            }

            await TickAsync();
        }
    }

    /// <summary>One step in which the incident monitor runs too. It counts at most five seconds between two of its turns.</summary>
    public async Task WatchAsync()
    {
        for (var turn = 0; turn < 4; turn++)
        {
            time.Advance(WeekShape.Step / 4);
            await (turn == 3 ? PollAsync() : Task.CompletedTask);
            await Plane.WatchAsync();
        }
    }

    public async Task ForecastAsync()
    {
        forecastAt = Now;
        await Plane.Get<ForecastStore>().SaveAsync(Load.Forecast(Now), default);
    }

    public async ValueTask DisposeAsync()
    {
        await Plane.DisposeAsync();
        DataRegistration.CloseConnections(folder.DatabasePath);
        folder.Dispose();
        Directory.Delete(folder.Path, recursive: true);
    }

    private async Task PollAsync()
    {
        Assert.True(++polls < MostPolls, $"The cluster never comes to rest: {Cluster.InFlight} in flight.");
        Assert.True(Book.All.Count() < MostPlans, "Plans are proposed without end.");
        var members = Cluster.Servers;
        await Cluster.PollAsync(Plane, Load.Rates(Now - (WeekShape.Step / 2)));
        var isForecastDue = Now - forecastAt >= ForecastPeriod && Load.Rises.Exists(rise => rise.IsPredicted && rise.To > Now);
        await (isForecastDue ? ForecastAsync() : Task.CompletedTask);
        await Plane.PlanAsync();
        await (isForecastDue ? Plane.ProposeResizeAsync() : Task.CompletedTask);
        await Book.ReadAsync();
        await Plane.DriveAsync();
        var inFlight = Cluster.InFlight;
        await Cluster.WorkAsync(Plane);
        SteadyPolls = Cluster.Down.Count == 0 && members.SequenceEqual(Cluster.Servers) ? SteadyPolls + 1 : 0;

        await Book.ReadAsync();
        var started = await starts.CheckAsync(isDirect: false);
        await Waits.CheckAfterPollAsync(isClusterBusy: started + inFlight + Cluster.InFlight > 0);
        starts.CheckPausedMigrations();
        ends.Check();
        ScaleIns.Check();
        Book.Settle();
    }

    private DateTimeOffset NextPoll(DateTimeOffset end)
    {
        // A pause suspends our nodes' migrations, and those can wait for hours.
        var isSuspended = Rules.IsPaused && Shape.Engine == Engine.Nodes;
        if (Waits.QuietPolls < 1 || (Cluster.InFlight > 0 && !isSuspended))
        {
            return Now;
        }

        // A plan that waits for a step of its own is polled less and less often.
        var going = Book.Going.ToList();
        var retry = Waits.IsAnyPlanFree ? Now + (WeekShape.Step * Math.Clamp(Waits.QuietPolls * Waits.QuietPolls / 4, 1, 30)) : end;
        DateTimeOffset?[] times =
        [
            end, retry, .. going.Select(plan => plan.Summary.StartAt), .. going.Select(plan => plan.Summary.Wait?.Until),
            .. going.Count > 0 ? Rules.EdgesAfter(Now).Take(1).Cast<DateTimeOffset?>() : [],
            .. Load.Rises.Where(rise => rise.IsPredicted).Select(rise => rise.From.AddMinutes(-4)),
        ];
        return times.Where(at => at > Now).Min()!.Value;
    }
}
