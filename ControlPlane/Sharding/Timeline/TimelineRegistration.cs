using ShardConsole.ControlPlane.Contracts.Incidents;
using ShardConsole.ControlPlane.Sharding.Incidents;

namespace ShardConsole.ControlPlane.Sharding.Timeline;

internal static class TimelineRegistration
{
    /// <summary>Adds incidents, silences and the servers' history.</summary>
    public static IServiceCollection AddTimeline(this IServiceCollection services) => services
        .AddSingleton<AdvisoryReader>().AddSingleton<ConditionReader>()
        .AddSingleton<IncidentStore>().AddSingleton<ISilences, SilenceStore>()
        .AddSingleton<IncidentMonitor>().AddSingleton<IOpenIncidents>(provider => provider.GetRequiredService<IncidentMonitor>())
        .AddHostedService(provider => provider.GetRequiredService<IncidentMonitor>())
        .AddSingleton<ServerHistoryStore>().AddSingleton<ITimeline, TimelineReader>()
        .AddSingleton<ServerRecorder>().AddHostedService(provider => provider.GetRequiredService<ServerRecorder>());
}
