namespace ShardConsole.ControlPlane.Core.Forecasting.Events;

/// <summary>
/// What an event multiplies the load by: what was announced, corrected by what its past occurrences did, the more the better these can be told from the load's own unrest.
/// </summary>
internal static class FactorLearning
{
    /// <summary>What is left of an occurrence's weight when another has followed it.</summary>
    private const double Keep = 0.5;

    /// <summary>How far an announcement is usually off, in logarithms: a quarter.</summary>
    private const double AnnouncedError = 0.25;

    /// <summary>How far the factor of an event of which nothing is known is from 1: three times.</summary>
    private const double UnknownSpread = 1.1;

    /// <summary>From which ratio on two factors are clearly different ones: less is neither seen in a forecast nor told from chance.</summary>
    private const double Clear = 1.2;

    /// <summary>Whether a factor, or the ratio of two, is clearly not 1.</summary>
    public static bool IsClear(double ratio) => Math.Abs(Math.Log(ratio)) > Math.Log(Clear);

    /// <summary>Whether what an event is announced to do has happened at its times before: then the history holds it, and it is no new one.</summary>
    /// <param name="announced">Above 0; null: none was announced.</param>
    /// <param name="past">What happened at its times before.</param>
    public static bool IsHabit(double? announced, double past) => IsClear(past) && (announced is null || (past > 1) == (announced > 1));

    /// <summary>The factor in force.</summary>
    /// <param name="announced">Above 0; null: none was announced.</param>
    /// <param name="observed">Ratios of load to what it would have been without the event, one per past occurrence, oldest first; not above 0: unknown.</param>
    /// <param name="noise">Standard deviation, in logarithms, that such a ratio has where there is no event; 0: none.</param>
    /// <returns>The factor, between 1 / <see cref="CalendarEvent.MaxFactor"/> and that; null where nothing was announced and nothing observed.</returns>
    public static double? InForce(double? announced, IEnumerable<double> observed, double noise = 0)
    {
        double sum = 0, total = 0;
        foreach (var ratio in observed)
        {
            if (ratio > 0 && double.IsFinite(ratio))
            {
                sum = (Keep * sum) + Math.Log(ratio);
                total = (Keep * total) + 1;
            }
        }

        if (announced is null && total == 0)
        {
            return null;
        }

        // Both are weighed by their precision. An announcement is worth a quarter of an occurrence at least.
        var error = announced is null ? UnknownSpread : AnnouncedError;
        var weight = Math.Max(announced is null ? 0 : 0.25, noise * noise / (error * error));
        return Math.Clamp(Math.Exp((sum + (weight * Math.Log(announced ?? 1))) / (total + weight)), 1 / CalendarEvent.MaxFactor, CalendarEvent.MaxFactor);
    }
}
