namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

/// <summary>The rows of the manual's table "When a move may start", and a plan's own time.</summary>
internal enum Obstacle
{
    Advice,
    Pause,
    Freeze,
    MaintenanceWindow,
    PolicyWindow,
    StartTime,
    ApprovedAsAdvice,
    PolicyWithdrawn,
    OnePerson,
}

/// <summary>The flags of the control plane. Each allows what those before it do.</summary>
internal enum Mode
{
    Watching,
    Moves,
    Scaling,
}

/// <param name="Kinds">Empty for all.</param>
/// <param name="Window">Empty for any time.</param>
internal sealed record Policy(string Name, bool IsEnabled, int MaxMoves, IReadOnlyList<string> Kinds, string Window);

/// <summary>What the operator has put in force, and what the manual concludes from it. It uses no code of the product.</summary>
internal sealed record Rules(Mode Mode)
{
    public bool IsPaused { get; init; }

    public bool AllowsPolicies { get; init; } = true;

    public bool BalancesLeaders { get; init; }

    public bool NeedsTwoPeople { get; init; }

    public IReadOnlyList<Window> Windows { get; init; } = [];

    public IReadOnlyList<Policy> Policies { get; init; } = [];

    public IReadOnlyList<Constraint> Constraints { get; init; } = [];

    public bool IsFrozen(DateTimeOffset at) => Windows.Any(window => window.IsFreeze && window.IsOpen(at));

    public bool IsInMaintenance(DateTimeOffset at) => Windows.Any(window => !window.IsFreeze && window.IsOpen(at));

    public bool MaintenanceOpensAt(DateTimeOffset at) => Windows.Any(window => !window.IsFreeze && window.OpensAt(at));

    public IEnumerable<DateTimeOffset> EdgesAfter(DateTimeOffset at) => Windows.SelectMany(window => window.EdgesAfter(at)).Order();

    public Constraint? Forbidding(Start start, OpenMoves open) => Constraints.FirstOrDefault(constraint => constraint.Forbids(start, open));

    /// <summary>Everything that keeps work from starting at a time.</summary>
    /// <param name="approval">Null for work that belongs to no plan.</param>
    public List<Obstacle> Obstacles(Approval? approval, DateTimeOffset at)
    {
        var policy = Policies.FirstOrDefault(policy => policy.Name == approval?.Policy);
        (Obstacle Obstacle, bool Applies)[] table =
        [
            (Obstacle.Advice, Mode == Mode.Watching),
            (Obstacle.Pause, IsPaused),
            (Obstacle.Freeze, IsFrozen(at)),
            (Obstacle.MaintenanceWindow, approval?.Binding == WindowBinding.Bound && !IsInMaintenance(at)),
            (Obstacle.PolicyWindow, policy is { Window.Length: > 0 } && !Windows.Any(w => w.Name == policy.Window && w.IsOpen(at))),
            (Obstacle.StartTime, at < approval?.NotBefore),
            (Obstacle.ApprovedAsAdvice, approval is { IsAdvice: true } && Mode != Mode.Watching),
            (Obstacle.PolicyWithdrawn, approval?.Policy is not null && !Covers(policy, approval)),
            (Obstacle.OnePerson, NeedsTwoPeople && approval is { SatisfiesTwoPersonRule: false }),
        ];
        return [.. table.Where(row => row.Applies).Select(row => row.Obstacle)];
    }

    /// <summary>The first time at which the windows and its own time let a plan start; null if that is not within eight days.</summary>
    public DateTimeOffset? EarliestStart(Approval? approval, DateTimeOffset now)
    {
        var from = approval?.NotBefore > now ? approval.NotBefore.Value : now;
        return EdgesAfter(from).Prepend(from).Cast<DateTimeOffset?>().FirstOrDefault(at =>
            !Obstacles(approval, at!.Value).Exists(o => o is Obstacle.Freeze or Obstacle.MaintenanceWindow or Obstacle.PolicyWindow));
    }

    private bool Covers(Policy? policy, Approval approval)
    {
        if (!AllowsPolicies)
        {
            return false;
        }

        if (approval.Kind == Approval.LeaderBalancing)
        {
            return BalancesLeaders;
        }

        return policy is { IsEnabled: true } && approval.Actions <= policy.MaxMoves
            && (policy.Kinds.Count == 0 || policy.Kinds.Contains(approval.Kind));
    }
}
