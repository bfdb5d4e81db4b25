namespace ShardConsole.Unit.ControlPlane.WholeLoop.OperatorWeek.Model;

internal enum Restriction
{
    Pin,
    Exclude,
    Apart,
    Together,
}

/// <summary>The segments that the plan of a move has yet to move, or is moving.</summary>
/// <param name="Along">Those that go to the same shard.</param>
internal sealed record OpenMoves(IReadOnlyList<int> Along, IReadOnlyList<int> Elsewhere)
{
    public static readonly OpenMoves None = new([], []);
}

/// <summary>A row of the manual's table "Constraints".</summary>
/// <param name="Members">Segments, or the servers of an exclusion. A server keeps its number under any address.</param>
internal sealed record Constraint(string Name, Restriction Kind, IReadOnlyList<int> Members)
{
    public bool Excludes(int server) => Kind == Restriction.Exclude && Members.Contains(server);

    public bool Forbids(Start start, OpenMoves open)
    {
        if (Kind == Restriction.Exclude)
        {
            return start.Receivers.Any(Excludes);
        }

        return Members.Intersect(start.Segments).Any(segment => Kind switch
        {
            Restriction.Apart => Members.Any(other => other != segment && WillBeAtTarget(other, start.Route!, open)),
            Restriction.Together => Members.Any(other => other != segment && StaysBehind(other, start.Route!, open)),
            _ => true,
        });
    }

    private static bool WillBeAtTarget(int segment, Route route, OpenMoves open) =>
        route.InFlight.GetValueOrDefault(segment, route.Owners[segment]) == route.To && !open.Elsewhere.Contains(segment);

    private static bool StaysBehind(int segment, Route route, OpenMoves open) =>
        route.Owners[segment] == route.From && !route.InFlight.ContainsKey(segment) && !open.Along.Contains(segment);
}
