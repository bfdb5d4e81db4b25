namespace ShardConsole.Bench;

/// <summary>One run of <see cref="StepBench"/> on a fresh cluster under one policy. The jump is at time 0.</summary>
internal sealed class StepRun(PeakSettings settings, string policy)
{
    public const string Event = "event";

    /// <summary>The peak is announced for another primary's tenants, and the servers have no <c>maxmemory</c>.</summary>
    public const string WrongTenants = "wrong";

    /// <summary>The length of the windows in which CPU use is measured.</summary>
    public const int WindowSeconds = 5;

    private const double TimeoutSeconds = 1;
    private const int HistoryDays = 8;
    private const int PeakMinutes = 30;

    /// <summary>Allowed for the control plane's start. The jump is fixed before that, since it sets the clock's offset.</summary>
    private const double StartSeconds = 20;

    /// <summary>The base load that the control plane watches before a surprise.</summary>
    private const double WatchSeconds = 55;

    /// <summary>The base load from which the control plane learns the cost of a request, before an import is priced with it.</summary>
    private const double PricingSeconds = 15;

    /// <summary>Allowed for the import and the first forecast.</summary>
    private const double ImportSeconds = 25;

    /// <summary>The least time between the first forecast and the jump for a fair trial.</summary>
    private const double NoticeSeconds = 120;

    private readonly List<string> notes = [];

    public static IReadOnlyList<string> Policies { get; } = [PolicyRun.None, PolicyRun.Reactive, PolicyRun.Ahead, Event, WrongTenants];

    private double ToldRatio => settings.Told * settings.PeakRatio;

    private double LeadInSeconds => policy switch
    {
        PolicyRun.None => 2 * WindowSeconds,
        PolicyRun.Reactive => settings.ExtraLeadIn + StartSeconds + WatchSeconds,
        _ => settings.ExtraLeadIn + StartSeconds + PricingSeconds + ImportSeconds + NoticeSeconds,
    };

    public async Task<PolicyResult> RunAsync()
    {
        using var cleanup = new Cleanup();
        var servers = policy == WrongTenants ? settings with { MaxMemory = "0" } : settings;
        var cluster = PeakCluster.Start(servers, watched: policy != PolicyRun.None, cleanup);
        var tenants = await Tenants.CreateAsync(cluster, settings.ListLength, settings.ColdBytes, settings.ScriptLoops);
        var load = cleanup.Add(new PooledLoad(cluster, tenants, settings.Connections, TimeoutSeconds));
        await Calibration.WarmUpAsync(settings, load);
        var gauge = await CapacityGauge.StartAsync(settings, cleanup);
        var quota = cleanup.Add(cluster.Limit(settings));
        var (lowest, highest) = (gauge.Capacity, gauge.Capacity);
        double Capacity()
        {
            var now = gauge.Capacity;
            (lowest, highest) = (Math.Min(lowest, now), Math.Max(highest, now));
            return now;
        }

        var timeline = new Timeline(TimeProvider.System.GetUtcNow().AddSeconds(LeadInSeconds));
        var usual = settings.OthersRatio;
        var requests = Schedule.Steady([usual, usual, usual], Capacity, timeline.Now, 0, settings.Skew)
            .Concat(Schedule.Steady([settings.PeakRatio, usual, usual], Capacity, 0, settings.Seconds, settings.Skew));
        var replay = load.RunAsync(requests, timeline.Zero);
        var measuring = timeline.MillicoresAsync(cluster, -WindowSeconds, 1 + (settings.Seconds / WindowSeconds), WindowSeconds);
        var console = policy == PolicyRun.None ? null : await LeadInAsync(cluster, tenants, gauge, timeline, cleanup);
        var (samples, millicores) = (await replay, await measuring);
        var plans = console is null ? [] : await console.PlansAsync();
        notes.AddRange(console is null ? [] : await console.RefusalsAsync());
        notes.Add($"capacity {lowest:0} to {highest:0} requests/s under {settings.QuotaMillicores} millicores, by {quota.Description}");
        NoteBaseLoad(millicores[0]);

        // Reading everything back is slow under the quota.
        quota.Dispose();
        var lost = await tenants.CountLostAsync(cluster, load.Acknowledged);
        return new PolicyResult(policy, samples, load.Relocations, millicores[1..], load.Errors, load.Acknowledged.Cast<long>().Sum(), lost)
        {
            Quota = quota.Description,
            Plans = plans,
            ModelStart = console?.Clock.ToModel(timeline.Start) ?? default,
            Notes = notes,
        };
    }

    // Starts the control plane with its clock set so that the jump is on a bucket boundary, and returns just before the jump.
    private async Task<PeakConsole> LeadInAsync(
        PeakCluster cluster, Tenants tenants, CapacityGauge gauge, Timeline timeline, Cleanup cleanup)
    {
        var bucket = TimeSpan.FromSeconds(PeakSeries.StepSeconds);
        var offset = bucket - TimeSpan.FromTicks(timeline.Start.UtcTicks % bucket.Ticks);
        var (jump, path) = (timeline.Start + offset, Path.Combine(Peer.Folder, "history.csv"));
        var console = await PeakConsole.BalanceInRealTimeAsync(cluster, settings, offset, cleanup);
        await console.ApplyPolicyAsync(settings.Checkout);
        if (policy == PolicyRun.Reactive)
        {
            NoteLead("load first measured", -timeline.Now, WatchSeconds);
        }
        else
        {
            // The import is priced by the cost of the requests measured until then, so its volume is for the same time.
            var capacity = await gauge.MeanAsync(TimeSpan.FromSeconds(PricingSeconds));
            var amplify = HistoryLog.Write(path, History(), tenants, capacity * PeakSeries.StepSeconds, jump - bucket, settings.Skew);
            if (policy is Event or WrongTenants)
            {
                var segments = tenants.SegmentsOn(policy == Event ? 0 : 1);
                await console.AnnounceAsync(jump, PeakMinutes, segments, ToldRatio / settings.OthersRatio);
            }

            await console.ImportAsync(path, amplify);
            NoteLead("first forecast", -timeline.Now, NoticeSeconds);
        }

        await NotePredictionAsync(console, cluster.Ports[0], timeline);
        return console;
    }

    // The history ends with the last complete bucket, one before the jump. So each day's peak begins in that day's second bucket.
    private double[][] History()
    {
        const int stepsPerDay = 24 * 3600 / PeakSeries.StepSeconds;
        bool IsPeak(int step) => policy == PolicyRun.Ahead && step % stepsPerDay is >= 1 and <= PeakMinutes * 60 / PeakSeries.StepSeconds;
        return [.. Enumerable.Range(0, PeakSeries.Primaries).Select(primary => Enumerable.Range(0, HistoryDays * stepsPerDay)
            .Select(step => primary == 0 && IsPeak(step) ? ToldRatio : settings.OthersRatio).ToArray())];
    }

    // Shows how well the rate has followed the cost of a request.
    private void NoteBaseLoad(double[] millicores) => notes.Add(
        $"CPU just before the jump: {string.Join('/', millicores.Select(used => $"{used:0}"))} millicores, "
        + $"{millicores.Sum():0} in all (calibrated: {millicores.Length * settings.OthersRatio * settings.QuotaMillicores:0})");

    private void NoteLead(string what, double seconds, double needed) => notes.Add(
        $"{what} {Math.Abs(seconds):0} s {(seconds > 0 ? "before" : "after")} the jump"
        + (seconds < needed ? $". Warning: too late; a fair trial needs {needed:0} s (see --extra-lead-in)" : ""));

    // Moves lower the prediction, so its highest value is the one that the planner acted on.
    private async Task NotePredictionAsync(PeakConsole console, int port, Timeline timeline)
    {
        var peaks = new List<double?>();
        while (timeline.Now < -2)
        {
            peaks.Add(await console.PredictedPeakAsync(port));
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        static string Text(double? peak) => peak is null ? "none" : $"{peak:0} millicores";
        notes.Add(
            $"predicted peak of the hot primary: highest {Text(peaks.Max())}, last before the jump {Text(peaks.LastOrDefault())} "
            + $"({settings.PeakRatio * 100:0} % of the quota is {settings.PeakRatio * settings.QuotaMillicores:0})");
    }
}
