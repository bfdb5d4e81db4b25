using System.Globalization;

namespace ShardConsole.ControlPlane.Hosting.Jobs;

/// <summary>Turns an interval into a cron expression.</summary>
internal static class JobCron
{
    /// <summary>
    /// Fires <paramref name="offset"/>, rounded up to a second, after each multiple of the interval in UTC. Null if cron cannot keep the
    /// runs evenly apart: "*/45" fires at minutes 0 and 45 of every hour.
    /// </summary>
    public static string? Of(TimeSpan interval, TimeSpan offset)
    {
        var dividesHour = interval.Ticks % TimeSpan.TicksPerMinute == 0 && TimeSpan.TicksPerHour % interval.Ticks == 0;
        var dividesDay = interval.Ticks % TimeSpan.TicksPerHour == 0 && TimeSpan.TicksPerDay % interval.Ticks == 0;
        if (!dividesHour && !dividesDay)
        {
            return null;
        }

        var seconds = interval.TotalSeconds;
        var first = TimeSpan.FromSeconds(((Math.Ceiling(offset.TotalSeconds) % seconds) + seconds) % seconds);
        var minutes = Field(first.Minutes, (int)interval.TotalMinutes, 60);
        var hours = Field(first.Hours, (int)interval.TotalHours, 24);
        return first.Seconds == 0 ? $"{minutes} {hours} * * *" : $"{first.Seconds} {minutes} {hours} * * *";
    }

    private static string Field(int first, int step, int count)
    {
        if (step <= 1)
        {
            return "*";
        }

        if (step >= count)
        {
            return first.ToString(CultureInfo.InvariantCulture);
        }

        return first == 0 ? $"*/{step}" : $"{first}-{count - 1}/{step}";
    }
}
