using ShardConsole.Shared.Contracts;

namespace ShardConsole.Shared.Startup;

/// <summary>Finds which problems have begun or ended, so that each is logged once. Not thread-safe.</summary>
public sealed class ProblemChanges
{
    private HashSet<string> known = [];

    /// <summary>Compares the current problems with those of the previous call, by title.</summary>
    public (IReadOnlyList<NodeProblem> Raised, IReadOnlyList<string> Resolved) Update(IReadOnlyList<NodeProblem> current)
    {
        var before = known;
        known = [.. current.Select(problem => problem.Title)];
        return ([.. current.Where(problem => !before.Contains(problem.Title))], [.. before.Except(known)]);
    }
}
