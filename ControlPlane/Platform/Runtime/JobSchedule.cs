namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>Ids of the recurring jobs.</summary>
internal static class JobSchedule
{
    /// <summary>The forecast's id: triggering it makes one outside its turn, in the background.</summary>
    public const string ForecastId = "forecast";

    /// <summary>Returns why the job could not be queued, or null.</summary>
    public static string? TryTrigger(Hangfire.IRecurringJobManager jobs, string id)
    {
        try
        {
            jobs.Trigger(id);
            return null;
        }
#pragma warning disable CA1031 // Hangfire reports a lost database by several exceptions that have no common base.
        catch (Exception e)
        {
            return e.GetBaseException().Message;
        }
#pragma warning restore CA1031
    }
}
