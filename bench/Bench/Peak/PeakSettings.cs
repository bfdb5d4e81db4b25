using System.CommandLine;
using System.CommandLine.Parsing;

namespace ShardConsole.Bench;

/// <summary>The parameters of <see cref="PeakBench"/>. They apply to every policy alike.</summary>
internal sealed record PeakSettings
{
    /// <summary>The core of the servers and the load generator.</summary>
    public const int ServerCore = 0;

    /// <summary>The core of the control plane, which in production runs on another machine.</summary>
    public const int ControlCore = 1;

    /// <summary>"ramp" replays a recorded morning on a fast clock; "step" is a sudden jump in real time.</summary>
    public string Shape { get; init; } = "ramp";

    public bool IsStep => Shape == "step";

    /// <summary>The length of the step's peak.</summary>
    public int Seconds { get; init; } = 360;

    /// <summary>The height of the announced or learned peak ÷ the true one.</summary>
    public double Told { get; init; } = 1;

    /// <summary>A primary's tenants have the weights 1 ÷ √rank instead of equal ones.</summary>
    public bool Skew { get; init; }

    /// <summary>Added to the step's lead-in, for a machine on which the control plane starts or imports slowly.</summary>
    public int ExtraLeadIn { get; init; }

    /// <summary>The clients' connections to each primary.</summary>
    public int Connections { get; init; } = 32;

    /// <summary>Data on the first primary that no request reads, but that a move has to copy.</summary>
    public int ColdBytes { get; init; }

    /// <summary>If positive, a read searches a list of this length with LPOS; otherwise it is a GET.</summary>
    public int ListLength { get; init; }

    /// <summary>If positive, a read is a script that loops this many times.</summary>
    public int ScriptLoops { get; init; }

    /// <summary>"valkey", "redis" or "agents".</summary>
    public string Engine { get; init; } = "valkey";

    public bool IsOurs => Engine == "agents";

    /// <summary>Runs in Valkey's place, and is only watched; null for Valkey.</summary>
    public Engine? Watched { get; init; }

    /// <summary>Valkey's <c>maxmemory</c>; "0" for none.</summary>
    public string MaxMemory { get; init; } = "4gb";

    public Checkout Checkout { get; init; } = Checkout.Own;

    /// <summary>The folder of series.</summary>
    public string Data { get; init; } = "";

    /// <summary>The series of the three primaries; the first has the peak.</summary>
    public string Series { get; init; } = "ms_machine_01,ms_mongo_03,ms_ingress_03";

    /// <summary>The replayed day, counted from each series' first day. Day 9 is a Friday in all the default series.</summary>
    public int Day { get; init; } = 9;

    /// <summary>Hours that are replayed, from midnight.</summary>
    public int Hours { get; init; } = 9;

    /// <summary>Model seconds per real second.</summary>
    public int Clock { get; init; } = 300;

    /// <summary>CPU quota of each primary.</summary>
    public int QuotaMillicores { get; init; } = 150;

    /// <summary>The first primary's busiest hour, as a ratio of the request rate that uses up a quota.</summary>
    public double PeakRatio { get; init; } = 1.3;

    /// <summary>The same for each of the other primaries.</summary>
    public double OthersRatio { get; init; } = 0.15;

    /// <summary>The cgroup in which the quotas' cgroups are created; null for the benchmark's own.</summary>
    public string? Cgroup { get; init; }

    /// <summary>The only part to run; null for all.</summary>
    public string? Only { get; init; }

    /// <summary>The command.</summary>
    /// <param name="run">Runs it and returns the exit code.</param>
    public static Command Command(Func<PeakSettings, Task<int>> run)
    {
        var usual = new PeakSettings();
        var shape = Given.Text("--shape", usual.Shape, "ramp: a recorded morning on a fast clock; step: a sudden jump in real time")
            .AcceptOnlyFromAmong("ramp", "step");
        var seconds = Given.Whole("--seconds", usual.Seconds, "The length of the peak, for --shape step", least: StepRun.WindowSeconds);
        var extra = Given.Whole("--extra-lead-in", 0, "Seconds added before the jump on a slow machine, for --shape step", least: 0);
        var told = Given.Number("--told", usual.Told, "The announced or learned height ÷ the true one, for --shape step", 0.2, 100);
        var skew = new Option<bool>("--skew") { Description = "Tenants have the weights 1 ÷ √rank, for --shape step" };
        var engine = Given.Text("--engine", usual.Engine, "The servers").AcceptOnlyFromAmong("valkey", "redis", "agents");
        var data = Given.Data($"The folder of series, with {PeakSeries.FileName}");
        var series = Given.Text("--series", usual.Series, "Three series ids, one per primary; the first has the peak");
        var day = Given.Whole("--day", usual.Day, "The replayed day, counted from 0; the days before it are the history");
        var hours = Given.Whole("--hours", usual.Hours, "Hours that are replayed, from midnight");
        var clock = Given.Whole("--clock", usual.Clock, "Model seconds per real second", least: 30);
        var quota = Given.Whole("--quota", usual.QuotaMillicores, "CPU quota of each primary, millicores", least: 20);
        var peak = Given.Number("--peak", usual.PeakRatio, "The first primary's busiest hour, as a ratio of its capacity", 1.01, 3);
        var others = Given.Number("--others", usual.OthersRatio, "The same for each of the other primaries", 0.01, 1);
        var cgroup = new Option<string?>("--cgroup") { Description = "The cgroup folder in which to create the quotas; default: our own" };
        var checkout = Checkout.Option();
        string[] rampParts = [.. PolicyRun.Policies, "poll"];
        var only = Given.Only("Run one part only", [.. rampParts.Union(StepRun.Policies)]);
        var command = new Command("peak", "A daily peak saturates one of three primaries: what clients see under each balancing policy.")
        {
            shape, engine, data, series, day, hours, clock, quota, peak, others, seconds, extra, told, skew, cgroup, checkout, only,
        };
        bool NamesStep(SymbolResult given) => given.GetResult(shape)?.Tokens is [{ Value: "step" }];

        // The step needs no data files, so only the ramp requires the folder.
        var requireFolder = data.Validators[0];
        data.Validators[0] = given =>
        {
            if (!NamesStep(given))
            {
                requireFolder(given);
            }
        };
        command.Validators.Add(given =>
        {
            var isStep = NamesStep(given);
            Option[] foreign = isStep ? [data, series, day, hours, clock, peak, others] : [seconds, extra, told, skew];
            var misplaced = foreign.Where(option => given.GetResult(option) is { Implicit: false }).Select(option => option.Name).ToList();
            if (given.GetResult(only)?.Tokens is [var part] && !(isStep ? StepRun.Policies : rampParts).Contains(part.Value))
            {
                misplaced.Add($"--only {part.Value}");
            }

            misplaced.ForEach(name => given.AddError($"{name} does not apply to --shape {(isStep ? "step" : "ramp")}."));
        });
        command.SetAction((given, _) => run(new PeakSettings
        {
            Shape = given.GetValue(shape)!,
            Seconds = given.GetValue(seconds),
            ExtraLeadIn = given.GetValue(extra),
            Told = given.GetValue(told),
            Skew = given.GetValue(skew),
            Engine = given.GetValue(engine)!,
            Data = given.GetValue(data)!.FullName,
            Series = given.GetValue(series)!,
            Day = given.GetValue(day),
            Hours = given.GetValue(hours),
            Clock = given.GetValue(clock),
            QuotaMillicores = given.GetValue(quota),
            PeakRatio = given.GetValue(peak),
            OthersRatio = given.GetValue(others),
            Cgroup = given.GetValue(cgroup),
            Checkout = new Checkout(given.GetValue(checkout)!),
            Only = given.GetValue(only),
        }));
        return command;
    }
}
