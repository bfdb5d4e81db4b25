namespace ShardConsole.ControlPlane.Core.Patterns;

/// <summary>So many occasions, on each of which a pattern would occur with this probability by chance.</summary>
internal readonly record struct Chance(double Trials, double Probability)
{
    public double Expected => Trials * Probability;

    /// <summary>
    /// Whether a count is far above it. That is judged by the odds: a pattern that is most of the traffic cannot be three times as
    /// frequent as chance.
    /// </summary>
    public bool IsExceededBy(double count, PatternOptions options) =>
        count >= options.LeastCount && count > Expected && Probability < 1
        && count * (1 - Probability) >= options.LeastLift * Probability * (Trials - count)
        && Deviance(count) >= options.LeastDeviations * options.LeastDeviations;

    private static double Term(double seen, double expected) => seen > 0 ? seen * Math.Log(seen / expected) : 0;

    // Its root counts standard deviations. Unlike the normal approximation, it holds for the small counts of a million pairs.
    private double Deviance(double count) => 2 * (Term(count, Expected) + Term(Trials - count, Trials - Expected));
}
