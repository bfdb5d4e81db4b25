using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Patterns;

namespace ShardConsole.ControlPlane.Load.AccessLog;

/// <summary>Adds the access patterns.</summary>
internal static class PatternRegistration
{
    /// <summary>Adds keeper and driver.</summary>
    public static IServiceCollection AddPatterns(this IServiceCollection services, PatternOptions options) => services
        .AddSingleton(options).AddSingleton<PatternStore>().AddSingleton<PatternKeeper>().AddSingleton<ISeasonQueries, SeasonReader>()
        .AddSingleton<IPatternQueries>(p => p.GetRequiredService<PatternKeeper>()).AddSingleton<IAccessPatterns>(p => p.GetRequiredService<PatternKeeper>())
        .AddSingleton<IImportedKeys>(p => p.GetRequiredService<PatternKeeper>())
        .AddSingleton<IMonitorRunner, MonitorRunner>().AddHostedService<PatternDriver>();
}
