using ShardConsole.ControlPlane.Contracts.Fleet;

namespace ShardConsole.ControlPlane.Administration.Settings;

/// <summary>Adds the settings that may be changed while the program runs.</summary>
internal static class SettingsRegistration
{
    /// <summary>Adds <see cref="SettingsStore"/>. Needs the options of scoring, planning, approval and rollout.</summary>
    public static IServiceCollection AddSettings(this IServiceCollection services) => services
        .AddSingleton<SettingsStart>().AddSingleton<SettingsStore>().AddHostedService<ConstraintBinder>()
        .AddSingleton<Func<FleetState>>(provider => () => provider.GetRequiredService<IFleet>().State);
}
