namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>Recurring background jobs.</summary>
internal sealed class JobsOptions
{
    /// <summary>Section of appsettings.json.</summary>
    public const string Section = "Jobs";

    /// <summary>Model minutes between forecasts, 1..1440.</summary>
    public double ForecastMinutes { get; set; } = 5;

    /// <summary>Minimum real time between forecasts, which matters with a fast clock, 5..3600.</summary>
    public int ForecastMinSeconds { get; set; } = 15;

    /// <summary>Concurrent jobs, 1..16.</summary>
    public int Workers { get; set; } = 2;

    /// <summary>Real minutes between deletions of data past its retention, 1..1440.</summary>
    public int TrimMinutes { get; set; } = 10;

    /// <summary>All that is wrong with these options, one sentence each.</summary>
    public IEnumerable<string> Problems()
    {
        if (ForecastMinutes is not (>= 1 and <= 1440))
        {
            yield return $"--forecast-minutes {ForecastMinutes} is outside 1..1440.";
        }

        if (ForecastMinSeconds is < 5 or > 3600)
        {
            yield return $"Jobs:ForecastMinSeconds {ForecastMinSeconds} is outside 5..3600.";
        }

        if (Workers is < 1 or > 16)
        {
            yield return $"Jobs:Workers {Workers} is outside 1..16.";
        }

        if (TrimMinutes is < 1 or > 1440)
        {
            yield return $"Jobs:TrimMinutes {TrimMinutes} is outside 1..1440.";
        }
    }
}
