using ShardConsole.ControlPlane.Contracts;

namespace ShardConsole.ControlPlane.Prediction.Backtesting;

/// <summary>Adds backtests of the cluster's own history.</summary>
internal static class BacktestRegistration
{
    /// <summary>Adds desk and store.</summary>
    public static IServiceCollection AddBacktests(this IServiceCollection services) => services
        .AddSingleton<BacktestStore>().AddSingleton<BacktestDesk>().AddSingleton<IBacktestDesk>(p => p.GetRequiredService<BacktestDesk>());
}
