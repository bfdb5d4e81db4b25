using ShardConsole.ControlPlane.Administration.Settings;
using ShardConsole.ControlPlane.Contracts;
using ShardConsole.ControlPlane.Core.Planning;
using ShardConsole.Shared.Plans;

namespace ShardConsole.ControlPlane.Sharding.Approval;

/// <summary>Adds the making, keeping and approving of plans.</summary>
internal static class ApprovalRegistration
{
    /// <summary>Adds <see cref="IPlanDesk"/> and the job that plans after each forecast.</summary>
    public static IServiceCollection AddApproval(this IServiceCollection services, ApprovalOptions options, PlanningOptions planning) => services
        .AddSingleton(options).AddSingleton(planning).AddSingleton<PlanStore>().AddSingleton<PlanMaker>().AddSingleton<ReplacementPlans>().AddSingleton<MembershipPlans>().AddSingleton<PlanCheck>().AddSingleton<ICourseDesk, CourseDesk>()
        .AddSingleton<PastLoadCache>().AddSingleton<EpisodeMonitor>().AddSingleton<PlanningInputs>().AddSingleton<PromiseMonitor>().AddSingleton<IPromises>(p => p.GetRequiredService<PromiseMonitor>())
        .AddSingleton<PlanDesk>().AddSingleton<IPlanDesk>(p => p.GetRequiredService<PlanDesk>()).AddSingleton<IPlanBench>(p => p.GetRequiredService<PlanDesk>())
        .AddSingleton<ISettingsDesk, SettingsDesk>()
        .AddSingleton<Func<CancellationToken, Task<(Plan, PlanEta)?>>>(p => async stop =>
            await p.GetRequiredService<PlanStore>().NewestOpenAsync(stop) is { } plan ? (plan.Plan, p.GetRequiredService<CurrentFindings>().EtaOf(plan)) : null)
        .AddSingleton<PlanGates>().AddSingleton<CurrentFindings>().AddSingleton<IPlanTimelines, PlanTimelines>().AddSingleton<SteeringDesk>().AddHostedService<PlanJob>().AddHostedService<MembershipJob>();
}
