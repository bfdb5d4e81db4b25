namespace ShardConsole.ControlPlane.Contracts;

/// <summary>Actions of a plan that start together.</summary>
/// <param name="End">When they will have run.</param>
/// <param name="CountsFrom">The steps of the forecast that start at or after this time include their effect.</param>
internal sealed record PlanStage(IReadOnlyList<int> Numbers, DateTimeOffset End, DateTimeOffset CountsFrom);

/// <summary>When an open plan's remaining actions will run. Every figure of its effect rests on this. Times are model time.</summary>
/// <param name="Start">When the next action starts; null if that is unknown, as in a pause, or if none is left.</param>
/// <param name="Stages">In order. An action whose time is unknown is in none, and so has no effect.</param>
/// <param name="End">When all will have run; null if that is unknown.</param>
internal sealed record PlanEta(DateTimeOffset? Start, IReadOnlyList<PlanStage> Stages, DateTimeOffset? End)
{
    /// <summary>Why the start is unknown, or later than was chosen; otherwise null.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The start of an overload that the plan would relieve, but that comes before it has run; otherwise null.</summary>
    public DateTimeOffset? LateFor { get; init; }

    /// <summary>Counts actions in every step, as for the question what a plan that has ended would do.</summary>
    public static PlanEta Immediate(IEnumerable<int> numbers, DateTimeOffset now) =>
        new(now, [new PlanStage([.. numbers], now, DateTimeOffset.MinValue)], now);

    /// <summary>The number of stages that count in the step that starts at a time.</summary>
    public int StagesAt(DateTimeOffset step) => Stages.TakeWhile(stage => stage.CountsFrom <= step).Count();

    /// <summary>A value for each step, computed once for each set of actions that have run by then.</summary>
    public T[] PerStep<T>(IEnumerable<DateTimeOffset> steps, Func<IReadOnlySet<int>, T> compute)
    {
        var counts = steps.Select(StagesAt).ToList();
        var values = counts.Distinct().ToDictionary(count => count, count => compute(NumbersOf(count)));
        return [.. counts.Select(count => values[count])];
    }

    /// <summary>The actions of the first stages.</summary>
    public IReadOnlySet<int> NumbersOf(int stages) => Stages.Take(stages).SelectMany(stage => stage.Numbers).ToHashSet();
}

/// <summary>What a choice of start would mean. Exactly one of the two is set.</summary>
internal sealed record StartPreview(PlanEta? Eta, Outcome? Refusal = null);
