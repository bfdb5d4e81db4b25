using Microsoft.Extensions.DependencyInjection.Extensions;
using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Contracts.Fleet;
using ShardConsole.ControlPlane.Fleets.Provisioning;
using ShardConsole.ControlPlane.Sharding.Capacity;
using ShardConsole.ControlPlane.Sharding.Scaling;

namespace ShardConsole.ControlPlane.Hosting;

/// <summary>Adds the capacity advice and, if it is allowed, scaling.</summary>
internal static class ScalingRegistration
{
    public static IServiceCollection AddScaling(this IServiceCollection services, ScalingOptions options, bool hasOwnNodes)
    {
        services.AddSingleton(options).AddSingleton<DailyTotals>().AddSingleton<EvidenceReader>().AddSingleton<ScalingJournal>()
            .AddSingleton<IScalingStatus>(provider => provider.GetRequiredService<ScalingJournal>())
            .AddSingleton<CapacityAdvisor>().AddSingleton<ICapacityQueries>(provider => provider.GetRequiredService<CapacityAdvisor>())
            .AddHostedService(provider => provider.GetRequiredService<CapacityAdvisor>());
        if (!options.Allow)
        {
            return services;
        }

        services.AddSingleton<ResizeFactsReader>().AddSingleton<ResizeProposer>().AddSingleton<ResizeDriver>()
            .AddHostedService<ScalingJob>();
        if (options.HasOwner)
        {
            services.TryAddSingleton<IClusterOwner, ResizeCommand>();
            return services.AddSingleton<IResizeTrials, OwnerTrials>().AddSingleton<IResizeSteps, OwnerSteps>();
        }

        if (hasOwnNodes && options.StatefulSet.Length > 0)
        {
            services.AddHostedService<NodeSetStarter>();
        }

        if (!hasOwnNodes && options.StatefulSet.Length > 0)
        {
            services.AddHostedService<PodLimitsReader>();
        }

        services.TryAddSingleton<IMembership, NodeMembership>();
        services.TryAddSingleton<IProvisioner>(provider => options.Command.Length > 0
            ? new CommandProvisioner(options, provider.GetRequiredService<TimeProvider>()) : new StatefulSetProvisioner(options));
        return services.AddSingleton<OwnServers>().AddSingleton<ResizePlanner>().AddSingleton<ServerSteps>().AddSingleton<MoveSteps>()
            .AddSingleton<IResizeTrials, ProvisionerTrials>().AddSingleton<IResizeSteps, ProvisionerSteps>();
    }
}
