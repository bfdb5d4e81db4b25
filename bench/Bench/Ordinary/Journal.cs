using System.Collections.Concurrent;

namespace ShardConsole.Bench;

/// <summary>What happened in one phase and in the pause after it.</summary>
internal sealed class PhaseRecord(string name, bool isRoutine)
{
    public string Name => name;

    public bool IsRoutine => isRoutine;

    public double[] HighestCpu { get; set; } = new double[CacheCluster.Shards];

    /// <summary>The completed moves of each plan that was made.</summary>
    public ConcurrentDictionary<string, int> Plans { get; } = [];

    public ConcurrentQueue<Message> Messages { get; } = [];

    /// <summary>The incident that rightly reported this phase's trouble.</summary>
    public string? Incident { get; set; }

    public int NeedlessPlans { get; set; }

    public double UnrelievedSeconds { get; set; }

    public int Missed { get; set; }

    public int CheckedCauses { get; set; }

    public int WrongCauses { get; set; }

    public int AdviceChanges { get; set; }

    public int ActionItems { get; set; }

    public int ViralKeys { get; set; }
}

/// <summary>Prints a run's events as they happen, keeps them in a file, and sums them up.</summary>
internal sealed class Journal(Timeline timeline, CacheCluster cluster, TextWriter file)
{
    private volatile PhaseRecord[] phases = [new("start", isRoutine: true)];

    public double Now => timeline.Now;

    public PhaseRecord Current => phases[^1];

    public void Begin(string name, bool isRoutine)
    {
        phases = [.. phases, new PhaseRecord(name, isRoutine)];
        Note($"--- {name}");
    }

    public void Note(string text) => Print($"{Now,6:0} s  {cluster.WithNames(text).ReplaceLineEndings(" ")}");

    public void PrintPhase() => Print(
        $"PHASE {Current.Name} {Figures([Current])} plans={Current.Plans.Count} messages={Current.Messages.Count} "
        + $"action_items={Current.ActionItems} advice_changes={Current.AdviceChanges} "
        + $"highest_cpu={string.Join('/', Current.HighestCpu.Select(ratio => $"{100 * ratio:0}"))}");

    public void PrintResult(OrdinarySettings settings, long lost)
    {
        var routine = Array.FindAll(phases, phase => phase.IsRoutine);
        Print(
            $"RESULT ordinary {Figures(phases)} lost={lost} routine_advice_changes={routine.Sum(phase => phase.AdviceChanges)} "
            + $"routine_action_items={routine.Sum(phase => phase.ActionItems)} viral_keys={phases.Sum(phase => phase.ViralKeys)} "
            + $"routine_moves={Moves(routine)} routine_messages={routine.Sum(phase => phase.Messages.Count)} "
            + $"checked_causes={phases.Sum(phase => phase.CheckedCauses)} seed={settings.Seed} history_days={settings.HistoryDays}");
    }

    private static int Moves(PhaseRecord[] of) => of.Sum(phase => phase.Plans.Values.Sum());

    private string Figures(PhaseRecord[] of)
    {
        // A true incident may worsen and end in a later phase.
        bool IsFalse(PhaseRecord during, Message message) =>
            during.IsRoutine || !Array.Exists(phases, phase => phase.Incident == message.Incident);
        return $"needless_plans={of.Sum(phase => phase.NeedlessPlans)} unrelieved_s={of.Sum(phase => phase.UnrelievedSeconds):0} "
            + $"moves={Moves(of)} false_messages={of.Sum(phase => phase.Messages.Count(message => IsFalse(phase, message)))} "
            + $"missed={of.Sum(phase => phase.Missed)} wrong_causes={of.Sum(phase => phase.WrongCauses)}";
    }

    private void Print(string line)
    {
        Console.WriteLine(line);
        file.WriteLine(line);
    }
}
