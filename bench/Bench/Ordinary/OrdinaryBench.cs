using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>
/// Takes an ordinary cache through routine that needs no reaction and troubles that do, in real time and with the product's default
/// settings. The method is described in docs/reference/benchmark-methods.md.
/// </summary>
internal static class OrdinaryBench
{
    private const double CalibrationGain = 0.5, PauseGain = 0.08;

    private static readonly TimeSpan Calibration = TimeSpan.FromSeconds(12);

    /// <summary>The usual traffic that the control plane sees before the import, and again before the first phase.</summary>
    private static readonly TimeSpan LeadIn = TimeSpan.FromSeconds(25);

    /// <summary>The command.</summary>
    public static Command Create() => OrdinarySettings.Command(RunAsync);

    private static async Task<int> RunAsync(OrdinarySettings settings)
    {
        if (Valkey.Find() is null || PeakCluster.ReportMissing("valkey"))
        {
            Console.WriteLine($"This benchmark needs taskset and {Valkey.Install}");
            return 1;
        }

        await using var journalFile = CreateLog(settings, "journal.txt");
        await using var consoleLog = CreateLog(settings, "control-plane.log");
        using var stopping = new CancellationTokenSource();
        using var cleanup = new Cleanup();
        var cluster = await (settings.OnNodes
            ? CacheCluster.StartNodesAsync(settings, cleanup) : CacheCluster.StartAsync(settings, cleanup));
        var timeline = new Timeline(TimeProvider.System.GetUtcNow());
        var journal = new Journal(timeline, cluster, journalFile);
        journal.Note($"{timeline.Start:u}, ports {string.Join(' ', cluster.Servers.Select(server => $"{server.Name}={server.Port}"))}");
        journal.Note($"logs and time series: {settings.Output}");

        var load = cleanup.Add(new CacheLoad(cluster, settings, timeline));
        load.Start();
        var meter = new CacheMeter(cluster, load, journal) { Gain = CalibrationGain };
        var metering = meter.RunAsync(Path.Combine(settings.Output, "series.csv"), stopping.Token);
        await Task.Delay(Calibration);
        meter.Gain = PauseGain;
        var quota = cluster.Servers.ConvertAll(server => server.Limit())[0];
        journal.Note($"{load.UsualRate:0} requests/s take {CacheMeter.Usual:0 %} of {settings.QuotaMillicores} millicores, by {quota}");

        var console = await CacheConsole.StartAsync(cluster, settings, consoleLog, cleanup);
        var webhook = cleanup.Add(new WebhookReceiver(journal));
        await webhook.SubscribeAsync(console.Client);
        var observer = new ConsoleObserver(console, cluster, load, journal);
        var playing = PlayAsync(new Scene(cluster, load, meter, console, journal, new Random(settings.Seed)), settings, timeline);

        // The others end only by failing, and a run that has lost one of them must not report zeros.
        await await Task.WhenAny(playing, load.Running, metering, webhook.RunAsync(stopping.Token), observer.RunAsync(stopping.Token));
        await stopping.CancelAsync();
        if (!playing.IsCompleted)
        {
            return 1;
        }

        load.Dispose();
        var lost = await cluster.CountLostAsync(load.Acknowledged);
        journal.Note($"{load.Served} requests, {load.Acknowledged.Sum()} checked writes, {cluster.MovedSlots} slots seen to move");
        journal.Note($"the machine held up the load generator for {load.StalledSeconds:0} s");
        journal.PrintResult(settings, lost);
        return lost == 0 ? 0 : 1;
    }

    private static async Task PlayAsync(Scene scene, OrdinarySettings settings, Timeline timeline)
    {
        await Task.Delay(LeadIn);
        if (settings.HistoryDays > 0)
        {
            var path = Path.Combine(Peer.Folder, "history.csv");
            var amplify = CacheHistory.Write(path, settings, scene.Load.UsualRate, timeline.Start);
            await new PeakConsole(scene.Console.Client).ImportAsync(path, amplify, writeShare: 0);
            scene.Journal.Note($"{settings.HistoryDays} days of history are imported");
        }

        await Task.Delay(LeadIn);
        scene.Journal.PrintPhase();
        foreach (var (phase, seed) in settings.Phases())
        {
            await PlayAsync(scene with { Random = new Random(seed) }, phase);
        }
    }

    private static async Task PlayAsync(Scene scene, Phase phase)
    {
        scene.Journal.Begin(phase.Name, phase.Stage == PhaseStage.Routine);
        scene.Meter.Gain = 0;
        await scene.Cluster.RefreshAsync();
        await phase.RunAsync(scene);
        scene.Load.Traffic = new Traffic();
        scene.Journal.Note("back to the usual traffic");

        // Backlogs drain first. A late reaction still counts for this phase.
        await scene.WaitAsync(3, 5);
        scene.Meter.Gain = PauseGain;
        await scene.WaitAsync(14, 22);
        foreach (var error in scene.Load.Errors.Keys)
        {
            scene.Load.Errors.TryRemove(error, out var count);
            scene.Journal.Note($"{count} requests failed: {error}");
        }

        scene.Journal.PrintPhase();
    }

    private static TextWriter CreateLog(OrdinarySettings settings, string name) =>
        TextWriter.Synchronized(new StreamWriter(Path.Combine(settings.Output, name)) { AutoFlush = true });
}
