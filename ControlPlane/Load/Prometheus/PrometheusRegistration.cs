using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Load.Prometheus;

/// <summary>Adds the import from Prometheus.</summary>
internal static class PrometheusRegistration
{
    public static IServiceCollection AddPrometheusImport(this IServiceCollection services) => services
        .AddSingleton<EstimateStore>().AddSingleton<PrometheusImport>().AddSingleton<IHistoryLoader, HistoryLoader>()
        .AddSingleton<EstimateWorker>().AddHostedService(provider => provider.GetRequiredService<EstimateWorker>());
}
