using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Load.History;

/// <summary>Adds the history and the kept forecasts.</summary>
internal static class HistoryRegistration
{
    /// <summary>Adds the stores and their reading faces.</summary>
    public static IServiceCollection AddHistory(this IServiceCollection services, HistoryOptions options) => services
        .AddSingleton(options)
        .AddSingleton<FrameTable>().AddSingleton<MapStore>()
        .AddSingleton<HistoryStore>().AddSingleton<IHistoryReader, HistoryReader>()
        .AddSingleton<ForecastStore>().AddSingleton<IForecastReader>(p => p.GetRequiredService<ForecastStore>())
        .AddSingleton<IQualityReader, QualityReader>();
}
