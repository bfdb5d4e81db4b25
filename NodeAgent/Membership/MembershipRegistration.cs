using ShardConsole.NodeAgent.Platform.Primitives;
using ShardConsole.Shared.Startup;

namespace ShardConsole.NodeAgent.Membership;

/// <summary>Adds gossip.</summary>
internal static class MembershipRegistration
{
    /// <summary>
    /// Adds <see cref="IMembership"/>. Needs <see cref="NetworkCounter"/> and the data folder's <see cref="LifeMark"/>. The options are asked for once, when the data folder's identity is known.
    /// </summary>
    public static IServiceCollection AddMembership(this IServiceCollection services, Func<IServiceProvider, GossipOptions> options) => services
        .AddSingleton<GossipOptions>(options)
        .AddSingleton(provider => new SeenMarks(provider.GetRequiredService<GossipOptions>().DataFolder))
        .AddSingleton(provider => new GossipDriver(
            provider.GetRequiredService<GossipOptions>(),
            provider.GetRequiredService<LifeMark>(),
            provider.GetRequiredService<SeenMarks>(),
            provider.GetRequiredService<TimeProvider>(),
            new Random(System.Security.Cryptography.RandomNumberGenerator.GetInt32(int.MaxValue)),
            provider.GetRequiredService<NetworkCounter>(),
            static () => Environment.Exit(StartupException.ExitCode),
            provider.GetRequiredService<ILogger<GossipDriver>>()))
        .AddSingleton<IMembership>(provider => provider.GetRequiredService<GossipDriver>())
        .AddSingleton<IMetricsSource>(provider => provider.GetRequiredService<GossipDriver>())
        .AddSingleton<PayloadAges>().AddHostedService(provider => provider.GetRequiredService<PayloadAges>())
        .AddHostedService(provider => provider.GetRequiredService<GossipDriver>()).AddHostedService<LifeDriver>();
}
