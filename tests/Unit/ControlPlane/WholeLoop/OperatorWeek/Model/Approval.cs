namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

internal enum WindowBinding
{
    None,

    Bound,

    /// <summary>The manual does not say, as for a time that the product chose and at which a window happens to open.</summary>
    Unknown,
}

/// <summary>What the operator knows of a plan's approval.</summary>
/// <param name="Kind">The plan's kind, as policies name it.</param>
/// <param name="Actions">The plan's size, as policies count it.</param>
/// <param name="IsAdvice">It was given while plans were advice.</param>
internal sealed record Approval(DateTimeOffset At, string Kind, int Actions, bool IsAdvice)
{
    /// <summary>The name under which leader balancing approves, and the kind of its plans.</summary>
    public const string LeaderBalancing = "steering";

    /// <summary>Null if a person gave it.</summary>
    public string? Policy { get; init; }

    /// <summary>The time that a person typed.</summary>
    public DateTimeOffset? NotBefore { get; init; }

    public WindowBinding Binding { get; init; }

    /// <summary>Two people took part, or it is a person's plan that was running before two were required.</summary>
    public bool SatisfiesTwoPersonRule { get; init; }
}
