namespace ShardConsole.ControlPlane.Platform.Runtime;

/// <summary>Ids of the recurring jobs.</summary>
internal static class JobSchedule
{
    /// <summary>The forecast's id: triggering it makes one outside its turn, in the background.</summary>
    public const string ForecastId = "forecast";
}
