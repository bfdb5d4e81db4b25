using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>What a run of the whole loop is made of. Loads in mcore, of the CPU.</summary>
internal sealed record LoopSettings
{
    /// <summary>The request log: timestamp, key, operation; gzip.</summary>
    public required string Log { get; init; }

    /// <summary>Model seconds per real second.</summary>
    public double Clock { get; init; } = 96;

    /// <summary>Request counts for <see cref="EarlierWeek"/>; null for a log that brings its own history.</summary>
    public string? Counts { get; init; }

    /// <summary>The command <c>shardconsole</c>; null: the checkout is packed and installed.</summary>
    public string? Program { get; init; }

    /// <summary>Requests that each logged one becomes. Few, since a replay that falls behind on a busy machine has no peak.</summary>
    public int Amplify { get; init; } = 4;

    /// <summary>Part of all thresholds together that the fleet takes in the replay's busiest hour.</summary>
    /// <remarks>
    /// The default log's hottest shard carries twice the mean. A threshold of 1.4 times the mean lies midway between the two, so the
    /// cost of a request may drift by a quarter either way after the warm-up.
    /// </remarks>
    public double FleetShare { get; init; } = 0.7;

    /// <summary>Log seconds over which the copies of a request are spread.</summary>
    public double Spread { get; init; } = 600;

    /// <summary>Ratio of the reads sent as writes.</summary>
    public double WriteShare { get; init; } = 0.1;

    /// <summary>Sharding threshold; null: derived from <see cref="FleetShare"/> and the measured cost of a request.</summary>
    public double? Threshold { get; init; }

    /// <summary>Capacity of a node.</summary>
    public int NodeCpu { get; init; } = 500;

    /// <summary>Quantile of the predicted load that is planned for.</summary>
    public double Quantile { get; init; } = 0.9;

    /// <summary>Hours that are planned ahead.</summary>
    public double Horizon { get; init; } = 2;

    /// <summary>Log time at which history ends and the replay begins.</summary>
    public DateTimeOffset From { get; init; } = new(1995, 8, 1, 9, 0, 0, TimeSpan.Zero);

    /// <summary>Log time at which the replay ends.</summary>
    public DateTimeOffset To { get; init; } = new(1995, 8, 1, 16, 30, 0, TimeSpan.Zero);

    /// <summary>The command.</summary>
    /// <param name="run">Runs it; the exit code.</param>
    public static Command Command(Func<LoopSettings, Task<int>> run)
    {
        var usual = new LoopSettings { Log = Path.Combine("requests", "nasa_19950801.csv.gz"), Counts = "web5m.csv.gz" };
        var data = Given.Text("--data", Path.Combine("..", "shared", "data"), $"Folder with {usual.Log} and {usual.Counts}");
        var log = new Option<string?>("--log") { Description = "Another request log: timestamp, key, operation; gzip. It gets no week of history added" };
        var program = new Option<string?>("--program") { Description = "An installed shardconsole; otherwise the checkout is packed and installed" };
        var clock = Given.Number("--clock", usual.Clock, "Seconds of the log in a real second", least: 1);
        var amplify = Given.Whole("--amplify", usual.Amplify, "Requests that each logged one becomes");
        var share = Given.Number("--fleet-share", usual.FleetShare, "Part of all thresholds together that the fleet takes in the busiest hour", least: 0.01, most: 1);
        var spread = Given.Number("--spread", usual.Spread, "Seconds of the log over which the copies of a request are spread");
        var writes = Given.Number("--write-share", usual.WriteShare, "Ratio of the reads sent as writes", most: 1);
        var threshold = new Option<double?>("--threshold") { Description = "Sharding threshold, millicores; otherwise derived from --fleet-share" };
        var cpu = Given.Whole("--node-cpu", usual.NodeCpu, "Capacity of a node, mcore");
        var quantile = Given.Number("--quantile", usual.Quantile, "Quantile of the predicted load that is planned for", most: 1);
        var horizon = Given.Number("--horizon", usual.Horizon, "Hours that are planned ahead");
        var from = new Option<DateTimeOffset>("--from") { Description = "Time in the log at which history ends and the replay begins", DefaultValueFactory = _ => usual.From };
        var to = new Option<DateTimeOffset>("--to") { Description = "Time in the log at which the replay ends", DefaultValueFactory = _ => usual.To };
        var command = new Command("first-loop", "A real request log: history in, forecast, plan, approval, live moves under the replay; and beside it the same without moves.")
        {
            data, log, program, clock, amplify, share, spread, writes, threshold, cpu, quantile, horizon, from, to,
        };
        command.SetAction((given, _) => run(new LoopSettings
        {
            Log = given.GetValue(log) ?? Path.Combine(given.GetValue(data)!, usual.Log),
            Counts = given.GetValue(log) is null ? Path.Combine(given.GetValue(data)!, usual.Counts!) : null,
            Program = given.GetValue(program),
            Clock = given.GetValue(clock),
            Amplify = given.GetValue(amplify),
            FleetShare = given.GetValue(share),
            Spread = given.GetValue(spread),
            WriteShare = given.GetValue(writes),
            Threshold = given.GetValue(threshold),
            NodeCpu = given.GetValue(cpu),
            Quantile = given.GetValue(quantile),
            Horizon = given.GetValue(horizon),
            From = given.GetValue(from),
            To = given.GetValue(to),
        }));
        return command;
    }
}
