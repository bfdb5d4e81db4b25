namespace ShardConsole.ControlPlane.Core.Scoring;

/// <summary>Load of the next minutes, mcore, as parts that add up over segments; see <see cref="Nowcast"/>.</summary>
/// <param name="Measured">What it is now.</param>
/// <param name="Rise">By how much the forecast has it grow; negative where it falls.</param>
/// <param name="Drift">How far it has left its forecast, measured less forecast.</param>
/// <param name="OwnVariance">Variance of the errors that no other segment shares, mcore².</param>
/// <param name="Shared">Loading on the error that all share.</param>
internal readonly record struct NearLoad(double Measured, double Rise = 0, double Drift = 0, double OwnVariance = 0, double Shared = 0)
{
    /// <summary>Part of its drift by which load may drift on.</summary>
    private const double DriftGoesOn = 0.25;

    /// <summary>The most that is expected. A fall does not count: it is no help before it has come.</summary>
    public double Expected => Measured + Math.Max(0, Rise);

    /// <summary>Standard deviation of what comes: the forecast's own error, and more where load has left it, since what has begun unforeseen may go on.</summary>
    public double Sd => Math.Sqrt(Math.Max(0, OwnVariance) + (Shared * Shared) + (DriftGoesOn * DriftGoesOn * Drift * Drift));

    public static NearLoad operator +(NearLoad a, NearLoad b) => new(a.Measured + b.Measured, a.Rise + b.Rise, a.Drift + b.Drift, a.OwnVariance + b.OwnVariance, a.Shared + b.Shared);

    public static NearLoad operator -(NearLoad a, NearLoad b) => new(a.Measured - b.Measured, a.Rise - b.Rise, a.Drift - b.Drift, a.OwnVariance - b.OwnVariance, a.Shared - b.Shared);
}
