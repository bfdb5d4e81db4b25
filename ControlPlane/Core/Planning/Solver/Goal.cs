namespace ShardConsole.ControlPlane.Core.Planning.Solver;

/// <summary>The load that each node should have in one column of the demand, and the harm of missing it.</summary>
/// <param name="Targets">Per node; 0 if the node has no target.</param>
/// <param name="Tolerance">The deviation that does no harm, as a ratio of the target.</param>
internal sealed record Goal(int Column, double[] Targets, double Tolerance)
{
    // Beyond this, harm grows only linearly. Otherwise a key that no move can divide would outweigh every other goal.
    private const double QuadraticRange = 0.1;

    /// <summary>As a ratio of the node's target; negative below it.</summary>
    public double Deviation(int node, double load) => Targets[node] > 0 ? (load / Targets[node]) - 1 : 0;

    public double Harm(int node, double load)
    {
        var excess = Math.Max(0, Math.Abs(Deviation(node, load)) - Tolerance);
        return excess < QuadraticRange ? excess * excess / (2 * QuadraticRange) : excess - (QuadraticRange / 2);
    }
}
