using System.CommandLine;

namespace ShardConsole.Bench;

/// <summary>The parameters of <see cref="OrdinaryBench"/>.</summary>
/// <param name="Only">Names of phases or of their two groups; empty for all.</param>
/// <param name="Output">The folder for the journal, the time series and the logs.</param>
internal sealed record OrdinarySettings(
    int Seed, int HistoryDays, string[] Only, int QuotaMillicores, string? Cgroup, Checkout Checkout, string Output)
{
    private const string Routine = "routine", Trouble = "trouble";

    private static readonly Phase[] All = [.. Routines.All, .. Troubles.All, .. PassingLoads.All];

    public bool OnNodes { get; init; }

    /// <summary>The core of the servers and the load generator. Runs with consecutive seeds take different ones.</summary>
    public int Core => Seed % Math.Min(64, Environment.ProcessorCount);

    /// <param name="run">Runs it and returns the exit code.</param>
    public static Command Command(Func<OrdinarySettings, Task<int>> run)
    {
        var seed = Given.Whole("--seed", 1, "Draws the hot keys, and the order, lengths and sizes of the phases", least: 0);
        var days = Given.Whole("--days", 3, "Days of imported history; 0 for a user's first day", least: 0);
        var only = new Option<string[]>("--only") { Description = "Run these phases only", AllowMultipleArgumentsPerToken = true }
            .AcceptOnlyFromAmong([Routine, Trouble, .. All.Select(phase => phase.Name)]);
        var engine = Given.Text("--engine", "valkey", "The servers").AcceptOnlyFromAmong("valkey", "nodes");
        var quota = Given.Whole("--quota", 60, "CPU quota of each server, millicores", least: 20);

        // Each of our nodes also stores and replicates the writes of the two others.
        quota.DefaultValueFactory = given => given.GetValue(engine) == "nodes" ? 220 : 60;
        var cgroup = new Option<string?>("--cgroup") { Description = "The cgroup folder in which to create the quotas; default: our own" };
        var port = Given.Whole("--base-port", 0, "The first of about 20 ports; 0 for a random one", least: 0);
        var checkout = Checkout.Option();
        var output = new Option<string?>("--output") { Description = "The folder for logs and time series; default: in artifacts/bench" };
        var command = new Command("ordinary", "An ordinary cache's routine and troubles: what the control plane moves, reports and blames.")
        {
            seed, days, only, engine, quota, cgroup, port, checkout, output,
        };
        command.SetAction((given, _) =>
        {
            if (given.GetValue(port) > 0)
            {
                Peer.UsePortsFrom(given.GetValue(port));
            }

            var folder = given.GetValue(output)
                ?? Path.Combine(Checkout.Own.Root, "artifacts", "bench", $"ordinary-{given.GetValue(seed)}-{Environment.ProcessId}");
            return run(new OrdinarySettings(
                given.GetValue(seed), given.GetValue(days), given.GetValue(only) ?? [], given.GetValue(quota), given.GetValue(cgroup),
                new Checkout(given.GetValue(checkout)!), Directory.CreateDirectory(folder).FullName)
            {
                OnNodes = given.GetValue(engine) == "nodes",
            });
        });
        return command;
    }

    /// <summary>The chosen phases in order. Each has a seed of its own, so it is the same when it runs alone.</summary>
    public IEnumerable<(Phase Phase, int Seed)> Phases()
    {
        bool IsInGroup(Phase phase) => Only.Length == 0 || Only.Contains(phase.Stage == PhaseStage.Routine ? Routine : Trouble);
        bool IsChosen(Phase phase) => Only.Contains(phase.Name) || (phase.Stage != PhaseStage.OnRequest && IsInGroup(phase));
        var random = new Random(Seed);
        return Array.ConvertAll(All, phase => (Phase: phase, Seed: random.Next()))
            .Where(drawn => IsChosen(drawn.Phase) && !(OnNodes && drawn.Phase.NeedsValkey))
            .OrderBy(drawn => (drawn.Phase.Stage, drawn.Seed));
    }
}
